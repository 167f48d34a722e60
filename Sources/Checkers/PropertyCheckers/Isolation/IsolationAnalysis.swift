import Checking
import Histories

/// Decides isolation levels for one history, and keeps what it learns for the next level.
struct IsolationAnalysis {
  enum Verdict { case holds, violated, undecided }

  /// An anomaly that needed a graph, with the weakest levels that it violates.
  struct Finding {
    let anomaly: Anomaly
    let violates: [IsolationLevel]
  }

  let definitions: IsolationDefinitions
  private(set) var observed: Observations
  private(set) var findings: [Finding] = []
  private(set) var verdicts: [IsolationLevel: Verdict] = [:]
  /// Whether a search for a version order has reached its limits.
  private(set) var isExhausted: Bool = false
  /// Whether any two committed transactions depend on each other's data.
  private(set) var hasDependencies: Bool = false
  private let limits: SearchLimits
  private let assumed: [VersionAssumptions.Pair]
  private var inferred: SerializationGraph?
  private var searchedCycles: [(mildest: CycleClass, order: TransactionOrder)] = []
  private var saturated: [Visibility] = []
  private var searches: [(Execution, TransactionOrder, VersionOrderSearch.Result)] = []

  init(
    _ table: consuming TransactionTable, definitions: IsolationDefinitions,
    assumptions: VersionAssumptions, limits: SearchLimits
  ) {
    (self.definitions, self.limits) = (definitions, limits)
    var observed = Observations(table, assuming: assumptions)
    assumed = assumptions.pairs(in: &observed)
    self.observed = observed
  }

  var wording: AnomalyWording { AnomalyWording(table: observed.table) }

  /// Whether a level forbids what violates some weakest levels.
  func level(_ level: IsolationLevel, forbids weakest: [IsolationLevel]) -> Bool {
    weakest.contains { definitions.level(level, implies: $0) }
  }

  /// The kinds of flaws that the history has and a level forbids.
  func flaws(forbiddenAt level: IsolationLevel) -> [Flaw.Kind] {
    Flaw.Kind.allCases.filter {
      observed.flaws.count(of: $0) > 0
        && self.level(level, forbids: definitions.weakestLevels(forbidding: $0))
    }
  }

  /// Whether something that is known already violates a level.
  func isRefuted(_ level: IsolationLevel) -> Bool {
    !flaws(forbiddenAt: level).isEmpty
      || findings.contains { self.level(level, forbids: $0.violates) }
  }

  @discardableResult
  mutating func decide(_ level: IsolationLevel) -> Verdict {
    if let known = verdicts[level] { return known }
    let isImplied = definitions.levels.contains {
      verdicts[$0] == .holds && definitions.level($0, implies: level)
    }
    let verdict = isImplied ? .holds : examine(level)
    verdicts[level] = verdict
    return verdict
  }

  private mutating func examine(_ level: IsolationLevel) -> Verdict {
    let procedure = definitions.procedure(for: level)
    // With sessions, cycles only explain what the weaker levels do not.
    if definitions == .adya { findCycles(for: procedure) }
    if let visibility = procedure.visibility, !isRefuted(level) { saturate(visibility) }
    if !isRefuted(level) { findCycles(for: procedure) }
    if procedure.execution == .prefix, !isRefuted(level) { findPrefixCycle(procedure.order) }
    guard !isRefuted(level) else { return .violated }
    guard procedure.isComplete else { return interpolate(level) }
    guard let execution = procedure.execution else { return .holds }
    let result = search(among: execution, order: procedure.order)
    if case .found = result { return .holds }
    // A weaker level that fails names the anomaly better, and may fail where this search gave up.
    decideLevels(below: level)
    guard !isRefuted(level) else { return .violated }
    guard case .refuted(let cycle) = result else { return .undecided }
    add(refutation: cycle, of: level)
    return .violated
  }

  private mutating func decideLevels(below level: IsolationLevel) {
    for weaker in definitions.levels.reversed()
    where weaker != level && definitions.level(level, implies: weaker)
      && definitions.decides(weaker)
    {
      if !isRefuted(level) { decide(weaker) }
    }
  }

  /// A level without a procedure fails if a weaker one does, and holds if a stronger one does.
  private mutating func interpolate(_ level: IsolationLevel) -> Verdict {
    decideLevels(below: level)
    for stronger in definitions.levels
    where definitions.level(stronger, implies: level) && definitions.decides(stronger)
      && stronger.order == .data && !isRefuted(level)
    {
      if decide(stronger) == .holds { return .holds }
    }
    return isRefuted(level) ? .violated : .undecided
  }

  // MARK: Graphs

  /// The inferred dependencies, with the edges of an order among them.
  private mutating func graph(with order: TransactionOrder) -> SerializationGraph {
    if inferred == nil {
      inferred = SerializationGraph(observed, assumed: assumed)
      hasDependencies = inferred?.graph.edges.isEmpty == false
    }
    inferred?.include(order, of: observed.table)
    return inferred ?? SerializationGraph(transactionCount: 0)
  }

  private mutating func findCycles(for procedure: IsolationDefinitions.Procedure) {
    guard let mildest = procedure.cycles,
      !searchedCycles.contains(where: { $0.mildest >= mildest && $0.order >= procedure.order })
    else { return }
    let order = procedure.order
    searchedCycles.append((mildest, order))
    var search = CycleFinder(graph(with: order).graph, mildest: mildest, order: order)
    // Real time includes process order, whose own edges only tell the two kinds of anomaly apart.
    if search != nil, order == .realtime {
      search = CycleFinder(graph(with: .process).graph, mildest: mildest, order: order)
    }
    for cycle in search?.cycles(upTo: mildest, order: order) ?? [] { add(cycle) }
  }

  private mutating func findPrefixCycle(_ order: TransactionOrder) {
    let search = CycleFinder(graph(with: order).graph, mildest: .g2, order: order)
    guard let cycle = search?.shortest(CyclePattern(shape: .prefix, order: order)) else { return }
    add(cycle, alsoViolating: [.prefix])
  }

  /// Keeps one cycle of each name: the one that violates more.
  private mutating func add(_ cycle: Cycle, alsoViolating others: [IsolationLevel] = []) {
    if !others.isEmpty { findings.removeAll { $0.anomaly.name == cycle.name } }
    guard !findings.contains(where: { $0.anomaly.name == cycle.name }) else { return }
    let levels = definitions.weakestLevels(forbidding: cycle.kind, order: cycle.order)
    findings.append(Finding(anomaly: wording.anomaly(cycle), violates: levels + others))
  }

  /// The reads of registers and, where they count, the sessions.
  private func causality(hasSessions: Bool) -> SerializationGraph {
    let (transactions, steps) = (observed.table.transactions.count, observed.table.steps.count)
    var graph = SerializationGraph(
      transactionCount: transactions, expectedEdges: 3 * (transactions + steps))
    graph.addReads(of: observed.table)
    if hasSessions { graph.include(.process, of: observed.table) }
    return graph
  }

  /// What remains of a saturated graph, so that only one such graph is held at a time.
  private mutating func contradictions(
    of visibility: Visibility, order: TransactionOrder
  ) -> (cycles: CycleFinder?, missed: (writer: Int32, read: Int32)?) {
    let hasSessions = definitions == .sessions
    let known = hasSessions ? causality(hasSessions: true) : graph(with: .data)
    let result = Saturation(
      observed, known: consume known, visibility: visibility, hasSessions: hasSessions)
    return (CycleFinder(result.graph.graph, mildest: .g1c, order: order), result.missed)
  }

  private mutating func saturate(_ visibility: Visibility) {
    guard !saturated.contains(visibility) else { return }
    saturated.append(visibility)
    let hasSessions = definitions == .sessions
    let order: TransactionOrder = hasSessions ? .process : .data
    let (search, missed) = contradictions(of: visibility, order: order)
    guard search != nil || missed != nil else { return }
    let level = definitions.weakestLevel(demanding: visibility)
    for cycle in search?.cycles(upTo: .g1c, order: order) ?? [] { add(cycle) }
    if let weaker = Visibility(rawValue: visibility.rawValue - 1), !isRefuted(level) {
      saturate(weaker)
    }
    guard !isRefuted(level) else { return }
    let past = causality(hasSessions: hasSessions && visibility != .monotonic).graph
    let cycle =
      missed.map { wording.cycle(of: $0.writer, missedBy: $0.read, in: past) }
      ?? search?.shortest(CyclePattern(shape: .implied, order: order))
    guard let cycle else { preconditionFailure("a cycle has an implied edge or is G1c") }
    let anomaly = wording.anomaly(cycle, lacking: visibility, past: past)
    findings.append(Finding(anomaly: anomaly, violates: [level]))
  }

  // MARK: Version orders

  private mutating func search(
    among execution: Execution, order: TransactionOrder
  ) -> VersionOrderSearch.Result {
    if let known = searches.first(where: { ($0.0, $0.1) == (execution, order) }) { return known.2 }
    let known = graph(with: order)
    // Appends that nobody read fit into any order, unless they must not overlap.
    guard !known.unordered.isEmpty, observed.table.datatype == .register || execution == .snapshot
    else { return .found }
    var search = VersionOrderSearch(observed, known: known, execution: execution, order: order)
    let result = search.run(within: limits)
    if case .exhausted = result { isExhausted = true }
    searches.append((execution, order, result))
    return result
  }

  /// The cycle is one of several, so it lends its name only if that says no more than is known.
  private mutating func add(refutation cycle: Cycle, of level: IsolationLevel) {
    let named = definitions.weakestLevels(forbidding: cycle.kind, order: cycle.order)
    let isFitting = !definitions.levels.contains {
      self.level($0, forbids: named) && verdicts[$0] == .holds
    }
    let name = isFitting ? cycle.name : "\(level.rawValue)-cycle-exists"
    let anomaly = wording.anomaly(cycle, named: name, refuting: level)
    findings.append(Finding(anomaly: anomaly, violates: [level]))
  }
}
