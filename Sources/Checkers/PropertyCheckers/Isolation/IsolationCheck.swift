public import Checking
public import Histories

/// An isolation checker with its options, for callers that know more than a `Checker` can be told.
public struct IsolationCheck: Sendable {
  /// The values of the option `keys`, one for each `TransactionOrder`.
  static var keyOrders: [String] { ["any", "sequential", "linearizable"] }

  /// The transactions in the order in which the database installed their writes to registers.
  ///
  /// If a database tells this order, the history must fit it, and no search is needed.
  public var commitOrder: [OperationID] {
    get { assumptions.commitOrder }
    set { assumptions.commitOrder = newValue }
  }

  private var assumptions: VersionAssumptions = VersionAssumptions()
  private let datatype: TransactionTable.Datatype
  private let definitions: IsolationDefinitions
  /// Nil for a survey of all levels.
  private let level: IsolationLevel?
  private let hasRealTime: Bool

  init(_ name: String, options: CheckerOptions) {
    datatype = name == "list-append" ? .list : .register
    definitions = name == "rw-sessions" ? .sessions : .adya
    level = IsolationLevel(rawValue: options.word("consistency"))
    hasRealTime = definitions == .adya && options.word("real-time") == "known"
    assumptions.hasRealTime = hasRealTime
    if datatype == .register { assumptions.initial = options.initialValues("initial") }
    if definitions == .adya, let place = Self.keyOrders.firstIndex(of: options.word("keys")) {
      assumptions.keys = min(TransactionOrder.allCases[place], hasRealTime ? .realtime : .process)
    }
  }

  /// The check that a checker makes; nil if it is no isolation checker.
  public init?(_ checker: Checker) {
    guard Checkers.isolationCheckers.contains(where: { $0.name == checker.name }) else {
      return nil
    }
    self.init(checker.name, options: checker.chosen)
  }

  /// Examines a history.
  public func assess(
    _ history: History, limits: SearchLimits = .standard
  ) throws(SpecificationError) -> Assessment {
    assess(try TransactionTable(history, of: datatype), limits: limits)
  }

  /// Examines a packed file; nil if it is malformed, or not of this checker's datatype.
  package func assess(packed file: HistoryFile, limits: SearchLimits = .standard) -> Assessment? {
    guard let table = TransactionTable(packed: file), table.datatype == datatype else { return nil }
    return assess(consume table, limits: limits)
  }

  private func assess(_ table: consuming TransactionTable, limits: SearchLimits) -> Assessment {
    var analysis = IsolationAnalysis(
      table, definitions: definitions, assumptions: assumptions, limits: limits)
    return analysis.assessment(at: level, hasRealTime: hasRealTime)
  }
}
