import Checking
import Determinism
import Histories
import PropertyCheckers

/// Which isolation checker a command line asks for, and at which level.
enum IsolationChoice {
  /// The values of `--consistency`.
  static var names: [String] {
    IsolationLevel.allCases.map(\.rawValue) + IsolationLevel.aliases.map(\.name)
  }

  private static let checkers: [String] = ["list-append", "rw-register", "rw-sessions"]

  /// The isolation checker with all its options; nil if the history is to be judged otherwise.
  ///
  /// Without `--consistency` or `--checker`, that is a history that is not one of transactions.
  static func checker(
    for file: HistoryFile, arguments: ParsedArguments
  ) throws(CommandFailure) -> String? {
    let (given, asked) = (arguments[.checker], arguments[.consistency])
    let bare = given.map { String($0.prefix { $0 != "?" }) }
    guard arguments[.model] == nil, bare.map(checkers.contains) != false else {
      guard asked != nil else { return nil }
      throw failure(
        "--consistency is for the checkers \(Sentence.list(checkers)), which take no model",
        fix: "leave out \(arguments[.model] == nil ? "--checker" : "--model")")
    }
    let shown = file.transactionWorkload
    guard let name = bare ?? shown ?? asked.map({ _ in "rw-register" }) else { return nil }
    var settings =
      given?.drop { $0 != "?" }.dropFirst().split(separator: "&").map(String.init) ?? []
    if let level = asked.flatMap(IsolationLevel.init(named:)) {
      guard !settings.contains(where: { $0.hasPrefix("consistency=") }) else {
        throw failure("the level is given twice", fix: "leave consistency= out of --checker")
      }
      settings.append("consistency=\(try available(level, to: name, in: file).rawValue)")
    }
    if !file.hasRealTimeOrder, name != "rw-sessions" { settings.append("real-time=unknown") }
    return name + (settings.isEmpty ? "" : "?") + settings.joined(separator: "&")
  }

  private static func available(
    _ level: IsolationLevel, to checker: String, in file: HistoryFile
  ) throws(CommandFailure) -> IsolationLevel {
    guard level.order != .realtime || file.hasRealTimeOrder else {
      throw failure(
        "this history (\(file.format.rawValue)) has no real-time order, which \(level.rawValue) requires",
        fix: "choose a level such as serializable"
          + (checker == "rw-sessions" ? "" : ", or add --lone-completions instantaneous"))
    }
    guard checker == "rw-sessions" else { return level }
    // Its levels respect sessions without saying so.
    let levels = IsolationDefinitions.sessions.levels
    let names = [level.rawValue, String(level.rawValue.trimmingPrefix("strong-session-"))]
    if let same = levels.first(where: { names.contains($0.rawValue) }) { return same }
    throw failure(
      "\(level.rawValue) is not defined for sessions of transactions",
      fix: "one of \(levels.map(\.rawValue).joined(separator: ", "))")
  }

  private static func failure(_ message: String, fix: String) -> CommandFailure {
    CommandFailure("\(Program.name) check: \(message)\n  \(fix)\n", code: .usage)
  }
}
