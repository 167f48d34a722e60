import Terminal
import Checking
import Determinism
import Histories
import PropertyCheckers

/// Which isolation checker a command line or a stored test asks for, and at which levels.
struct IsolationChoice {
  /// The names of levels.
  static var names: [String] {
    IsolationLevel.allCases.map(\.rawValue) + IsolationLevel.aliases.map(\.name)
  }

  /// The values of `--consistency`.
  static var values: [String] { ["all"] + names }

  private static let checkers: [String] = ["list-append", "rw-register", "rw-sessions"]

  /// The checker with all its options, once for each level that has to hold.
  private(set) var checkers: [String] = []
  /// Where the levels come from, if not from the command line.
  private(set) var notices: [String] = []

  /// Nil if the history is to be judged otherwise.
  ///
  /// Without `--consistency` or `--checker`, that is a history that is not one of transactions.
  init?(for file: HistoryFile, arguments: ParsedArguments) throws(CommandFailure) {
    let (named, asked) = (CriterionNames(arguments), arguments[.consistency])
    let bare = named.checker.map { String($0.prefix { $0 != "?" }) }
    guard named.model == nil, bare.map(Self.checkers.contains) != false else {
      guard asked != nil else { return nil }
      throw Self.failure(
        "--consistency is for the checkers \(Sentence.list(Self.checkers)), which take no model",
        fix: "leave out \(arguments[.model] == nil ? "--checker" : "--model")")
    }
    guard let name = bare ?? file.transactionWorkload ?? asked.map({ _ in "rw-register" }) else {
      return nil
    }
    let given: [String] =
      named.checker?.drop { $0 != "?" }.dropFirst().split(separator: "&").map(String.init) ?? []
    let hasLevel = given.contains { $0.hasPrefix("consistency=") }
    if asked != nil, hasLevel {
      throw Self.failure("the level is given twice", fix: "leave consistency= out of --checker")
    }
    var levels: [IsolationLevel] = []
    if let words = asked?.split(separator: ",").map(String.init) {
      if !words.contains("all") { levels = words.compactMap(IsolationLevel.init(named:)) }
    } else if !hasLevel, name != "rw-sessions" {
      levels = levelsOfTest(in: file)
    }
    var settings: [[String]] = levels.isEmpty ? [[]] : []
    for level in Self.strongest(of: levels) {
      settings.append(["consistency=\(try Self.available(level, to: name, in: file).rawValue)"])
    }
    let order = !file.hasRealTimeOrder && name != "rw-sessions" ? ["real-time=unknown"] : []
    checkers = settings.map { level in
      let all = given + level + order
      return name + (all.isEmpty ? "" : "?") + all.joined(separator: "&")
    }
  }

  /// None where the test asks for the strongest level: a survey has that verdict, and tells more.
  private mutating func levelsOfTest(in file: HistoryFile) -> [IsolationLevel] {
    if let unknown = file.testLevels.first(where: { IsolationLevel(named: $0) == nil }) {
      notices.append(
        "test.jepsen names the unknown level \(unknown); choose one with --consistency")
      return []
    }
    let levels = file.testLevels.compactMap(IsolationLevel.init(named:))
    guard !levels.isEmpty, !levels.contains(.strictSerializable) else { return [] }
    notices.append(
      "test.jepsen asks for \(Sentence.list(file.testLevels)); --consistency chooses another "
        + "level, or all")
    return levels
  }

  /// The levels that no other of them implies, each once.
  private static func strongest(of levels: [IsolationLevel]) -> [IsolationLevel] {
    IsolationLevel.allCases.filter { level in
      levels.contains(level)
        && !levels.contains { $0 != level && IsolationDefinitions.adya.level($0, implies: level) }
    }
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
