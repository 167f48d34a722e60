import PropertyCheckers
import Checking
import Determinism
import Histories
import Text
import Terminal

/// What a history is held against: a property, and a model of the object if the property needs one.
struct Criterion: Sendable {
  private enum Kind {
    case property(ModelProperty, Model)
    case checker(Checker)
  }

  /// The property's name.
  let checker: String
  /// How the property was chosen, if the command line did not say it all.
  private(set) var notices: [String] = []
  private let kind: Kind
  /// The isolation checker whose survey of all levels goes with the verdict of a model.
  private var survey: Checker?
  /// The isolation checker at other levels that have to hold too.
  private var furtherLevels: [Checker] = []
  /// A read that returned a set where the order of elements is judged.
  private var unorderedRead: OperationID?

  /// The model's name.
  var model: String? { if case .property(_, let model) = kind { model.name } else { nil } }

  /// Finds the criterion that the command line names, or that the history's functions suggest.
  init(for file: HistoryFile, ofTest test: String?, arguments: ParsedArguments)
    throws(CommandFailure)
  {
    let named = CriterionNames(arguments)
    var name = named.checker ?? ModelProperty.linearizable.rawValue
    if named.checker == nil, named.model == nil, file.suggestedModel == nil,
      let workload = file.maelstromWorkload(ofTest: test)
    {
      name = workload.checker
      notices.append(
        "the checker is chosen as Maelstrom does for its workload \(workload.name); "
          + "--checker or --model chooses another")
    }
    if let isolation = try IsolationChoice(for: file, arguments: arguments) {
      // Registers that a model can judge keep its verdict, which also takes repeated values.
      let isOpen = named.checker == nil && arguments[.consistency] == nil
      if isOpen, isolation.checkers == ["rw-register"], (try? Self.model(nil, for: file)) != nil {
        survey = Checkers.named("rw-register")
        notices += isolation.notices
      } else if !isOpen || notices.isEmpty {
        (name, notices) = (isolation.checkers[0], isolation.notices)
        furtherLevels = isolation.checkers.dropFirst().compactMap { Checkers.named($0) }
      }
    }
    if let event = file.firstFinalEvent, name.prefix(while: { $0 != "?" }) == "convergence",
      !name.contains("from="), !name.contains("quiet="), Checkers.named(name) != nil
    {
      name += "\(name.contains("?") ? "&" : "?")from=\(event)"
      notices.append("reads count from the first one that is marked :final?")
    }
    checker = name
    kind = try Self.kind(named: name, model: named.model, for: file)
    let bare = (model ?? name).prefix { $0 != "?" }
    if ["list-append", "append-list"].contains(bare) { unorderedRead = file.firstReadOfSet }
  }

  private static func kind(
    named name: String, model given: String?, for file: HistoryFile
  ) throws(CommandFailure) -> Kind {
    guard let property = ModelProperty(rawValue: name) else {
      guard given == nil else {
        throw CommandFailure(
          "\(Program.name) check: --checker \(name) takes no model\n  leave --model out\n",
          code: .usage)
      }
      return .checker(try Self.checker(name))
    }
    let model = try Self.model(given, for: file)
    if property == .linearizable, !file.hasRealTimeOrder {
      throw CommandFailure(
        "\(Program.name) check: this history (\(file.format.rawValue)) has no real-time order, "
          + "which linearizability requires\n  choose another property with --checker, or, for "
          + "completions alone, add\n  --lone-completions instantaneous\n", code: .usage)
    }
    return .property(property, model)
  }

  /// Judges a history within limits; `interim` gets a verdict that stands if the rest is cut short.
  func judge(
    _ history: History, within limits: SearchLimits, interim: (Assessment) -> Void
  ) throws(SpecificationError) -> Assessment {
    if let unorderedRead {
      throw SpecificationError(
        history.operations[unorderedRead.position],
        message: "a read returned a set, which has no order, but the order of a list is judged",
        fix: "record reads as vectors, in the order in which the database returned them")
    }
    switch kind {
    case .property(let property, let model):
      guard let levels = try? survey?.check(history, limits: limits),
        levels.outcome == .valid || levels.outcome == .invalid
      else { return try property.judge(history, model: model, limits: limits) }
      // The verdict is known; the model adds its order or its explanation if it finds one soon.
      interim(levels)
      let other = try property.judge(history, model: model, limits: .forOneRun)
      if other.outcome != levels.outcome, [.valid, .invalid].contains(other.outcome) {
        return other
      }
      var both = levels
      (both.linearization, both.explanation) = (other.linearization, other.explanation)
      return both
    case .checker(let checker):
      // The first level that is violated, or else the first that is undecided.
      var verdict = try checker.check(history, limits: limits)
      var levels = [verdict.isolation?.level].compactMap(\.self)
      for other in furtherLevels where verdict.outcome != .invalid {
        let next = try other.check(history, limits: limits)
        if next.outcome == .invalid || verdict.outcome == .valid { verdict = next }
        levels += [next.isolation?.level].compactMap(\.self)
      }
      if verdict.outcome == .valid, levels.count > 1 {
        verdict.isolation?.strongest = levels
        verdict.isolation?.notes.append(
          "each of these levels holds: \(levels.joined(separator: ", "))")
      }
      return verdict.supported(byReadsOf: history)
    }
  }

  /// Judges a packed file; nil if it has to be read whole.
  func judge(packed file: HistoryFile, within limits: SearchLimits) -> Assessment? {
    guard case .checker(let checker) = kind, furtherLevels.isEmpty else { return nil }
    return IsolationCheck(checker)?.assess(packed: file, limits: limits)
  }

  /// Adds to the assessment of an invalid history the smallest part that shows why.
  func explain(
    _ assessment: Assessment, in history: History
  ) throws(SpecificationError) -> Assessment {
    guard case .property(let property, let model) = kind,
      assessment.isolation == nil || assessment.explanation != nil
    else { return assessment }
    let explained = try property.explain(assessment, history: history, model: model)
    guard assessment.isolation != nil else { return explained }
    var both = assessment
    both.explanation = explained.explanation
    return both
  }

  private static func checker(_ name: String) throws(CommandFailure) -> Checker {
    if let checker = Checkers.named(name) { return checker }
    let known =
      ModelProperty.allCases.map { ($0.rawValue, []) } + Checkers.all.map { ($0.name, $0.options) }
    throw unknown("checker", name: name, among: known)
  }

  private static func model(_ name: String?, for file: HistoryFile) throws(CommandFailure) -> Model
  {
    if let name {
      if let model = Models.named(name) { return model }
      throw unknown("model", name: name, among: Models.all.map { ($0.name, $0.options) })
    }
    let suggestion = file.suggestedModel ?? Models.suggested(for: file.history)
    if let name = suggestion, let model = Models.named(name) { return model }
    let candidates = Models.all.filter { $0.understands(file.history) }
    if candidates.count == 1 { return candidates[0] }
    throw CommandFailure(choices(candidates.map(\.name), for: file.history), code: .usage)
  }

  /// Which models there are to choose from for a history that does not decide it.
  private static func choices(_ candidates: [String], for history: History) -> String {
    guard candidates.isEmpty else {
      return "\(Program.name) check: the history's functions fit several models\n"
        + "  choose one with --model: \(candidates.joined(separator: ", "))\n"
    }
    guard !history.pairsKeysWithTransactions else {
      return "\(Program.name) check: the values of this history are [key transaction]\n"
        + "  --key independent takes each key for a separate store\n"
    }
    var functions: [String] = []
    for operation in history.operations where functions.count < 10 {
      let name = "\(PrintableText(operation.invocation.function))"
      if !functions.contains(name) { functions.append(name) }
    }
    return "\(Program.name) check: no model has all the functions of this history: "
      + "\(functions.joined(separator: ", "))\n"
      + "  rename them with --rename old=new (\(Program.name) list models shows "
      + "all), or choose a property with --checker\n"
  }

  /// The complaint about a name that is unknown, or whose options are.
  private static func unknown(
    _ kind: String, name: String, among known: [(name: String, options: [CheckerOption])]
  ) -> CommandFailure {
    let bare = name.split(separator: "?", maxSplits: 1).first.map(String.init) ?? name
    if bare != name, let match = known.first(where: { $0.name == bare }) {
      let options = match.options.map(\.usage).joined(separator: "\n    ")
      return CommandFailure(
        "\(Program.name) check: the \(kind) \(bare) does not understand \"\(name)\"\n  "
          + (options.isEmpty ? "it has no options" : "its options:\n    \(options)") + "\n",
        code: .usage)
    }
    let hint = Suggestion.hint(for: name, among: known.map(\.name))
    return CommandFailure(
      "\(Program.name) check: unknown \(kind) \"\(name)\"\n  "
        + (hint ?? "\(Program.name) list \(kind)s shows all") + "\n", code: .usage)
  }
}
