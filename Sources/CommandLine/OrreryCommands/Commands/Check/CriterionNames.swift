import Checking
import PropertyCheckers

/// The model and the checker that a command line names.
struct CriterionNames {
  let model: String?
  let checker: String?

  /// A `--model` that only a checker is called by names that checker, as it does for elle-cli.
  init(_ arguments: ParsedArguments) {
    let bare = arguments[.model].map { String($0.prefix { $0 != "?" }) }
    if let bare, arguments[.checker] == nil, Models.named(bare) == nil, Checkers.named(bare) != nil
    {
      (model, checker) = (nil, arguments[.model])
    } else {
      (model, checker) = (arguments[.model], arguments[.checker])
    }
  }
}
