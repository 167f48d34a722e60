import Determinism
import Exploration
import ProtocolKit

/// A breadth-first search of the untimed world of a model.
///
/// A state is a few numbers of interned values, and a move looks up what they become. Every property is checked as soon
/// as a state or a step is first seen, so the first violation lies at the end of a shortest path.
struct Search {
  static let mostLetters: Int = 1_000
  /// After how many expanded states, or how many new states and steps, the caller is asked whether to go on.
  private static let watchInterval: (expanded: Int, new: Int) = (256, 2_048)

  let bounds: ModelBounds
  let nodeCount: Int
  let serverCount: Int
  let properties: [PropertyHeading]
  private let maxDepth: Int?
  /// What every move asks, as plain flags.
  let isOrdered: Bool
  let keepsIgnored: Bool
  let judgesHistory: Bool
  private(set) var isSymmetric: Bool = false

  var table: StepTable
  var histories: HistoryTable?
  var symmetry: Symmetry?
  var nextGhosts: PairTable = PairTable()
  var nextHistories: PairTable = PairTable()
  /// Beside each state stands the offset of the one from which it was first reached.
  private(set) var visited: StateStore = StateStore()
  /// The state whose moves are being made.
  private(set) var current: StateStore.Offset = 0
  /// The lists of machines that the closures have accepted; beside each stands 1 if it is within the constraints.
  private var judged: StateStore = StateStore()
  private var machines: Words = []
  private var finishedGhosts: Set<ID> = []

  private(set) var progress: ModelProgress = ModelProgress()
  private(set) var statesAtRest: Int = 0
  private(set) var statesOutside: Int = 0
  /// For each property whether it was true in some state.
  private(set) var isReached: [Bool]
  private var needsClosures: Bool
  private let hasConstraints: Bool
  var hasWithheldTimers: Bool = false

  init(of model: ClusterModel, in instance: ModelInstance, maxDepth: Int?) throws(ModelError) {
    (bounds, self.maxDepth) = (model.bounds, maxDepth)
    (isOrdered, keepsIgnored) = (bounds.network == .ordered, bounds.hidesRest)
    judgesHistory = model.history != nil
    (nodeCount, serverCount) = (model.servers + model.clients, model.servers)
    table = StepTable(of: model.makeCluster(instance), nodeCount: nodeCount)
    properties = table.cluster.properties
    (isReached, needsClosures) = (properties.map { _ in false }, !properties.isEmpty)
    hasConstraints = properties.contains { $0.kind == .within }
    if let name = model.history { histories = try HistoryTable(judgedBy: name) }
    symmetry = try Symmetry(
      groups: model.symmetry.map { $0.nodes(instance) }, nodeCount: nodeCount,
      serverCount: serverCount)
    isSymmetric = symmetry != nil
    let needsRest: Bool =
      properties.contains { $0.kind == .eventually } || histories?.judge.needsWholeRun == true
    if needsRest, bounds.hidesRest {
      throw ModelError(
        "a property of states at rest needs messages to leave the network: "
          + "bound the duplicates, and do not keep ignored messages")
    }
  }

  /// The state before any node has started.
  var origin: Words { [0, 0, 0] + (0..<ID(nodeCount)) }

  /// Visits every state, or returns why not.
  mutating func run(watch: (ModelProgress) -> String?) -> Halt? {
    defer { progress.bytes = visited.bytes + judged.bytes }
    var (state, next, moves): (Words, Words, ContiguousArray<Move>) = (origin, [], [])
    _ = visited.insert(state, beside: 0)
    var (cursor, levelEnd): (StateStore.Offset, StateStore.Offset) = (0, visited.end)
    var (depth, expanded, watchedSize): (Int, Int, Int) = (-nodeCount, 0, 0)
    while cursor < visited.end {
      if cursor >= levelEnd { (depth, levelEnd) = (depth + 1, visited.end) }
      let size: Int = visited.count + table.steps.count
      if expanded >= Self.watchInterval.expanded || size - watchedSize >= Self.watchInterval.new {
        (expanded, watchedSize) = (0, size)
        (progress.bytes, progress.imminentBytes) = (
          visited.bytes + judged.bytes, visited.imminentBytes
        )
        if let reason = watch(progress) { return .inconclusive(reason) }
      }
      current = visited.record(from: cursor)
      cursor = visited.read(at: current, into: &state)
      expanded += 1
      do { try expand(state, at: depth, moves: &moves, next: &next) } catch { return error }
      if depth >= 0 { progress.queued -= 1 }
    }
    return nil
  }

  private mutating func expand(
    _ state: Words, at depth: Int, moves: inout ContiguousArray<Move>, next: inout Words
  ) throws(Halt) {
    if hasConstraints, depth >= 0, try !isWithinConstraints(state) { return statesOutside += 1 }
    list(movesOf: state, into: &moves)
    for move in moves {
      for step in try steps(of: move, in: state) {
        guard try make(move, step: step, from: state, into: &next) else { continue }
        if depth >= 0 { progress.transitions += 1 }
        canonicalize(&next)
        if depth == maxDepth, visited.number(beside: next) == nil {
          throw .inconclusive("it reached the depth limit of \(depth) move\(depth == 1 ? "" : "s")")
        }
        guard visited.insert(next, beside: current), depth >= -1 else { continue }
        (progress.states, progress.queued) = (progress.states + 1, progress.queued + 1)
        progress.depth = depth + 1
        if isAtRest(next) { statesAtRest += 1 }
        try check(next)
      }
    }
  }

  /// Throws what is wrong with a state in which all nodes have started.
  mutating func check(_ state: Words) throws(Halt) {
    if needsClosures { _ = try isWithinConstraints(state) }
    guard isAtRest(state) else { return }
    try finish(ghost: state[Layout.ghost], history: state[Layout.history])
    for renaming in symmetry?.renamings ?? 0..<0 {
      let image: Words = image(of: state, under: renaming)
      do { try finish(ghost: image[Layout.ghost], history: image[Layout.history]) } catch {
        throw Symmetry.refusal(because: "the verdict on a state at rest")
      }
    }
  }

  private mutating func finish(ghost: ID, history: ID) throws(Halt) {
    if histories?.judge.needsWholeRun == true { try histories?.examine(history) }
    guard !finishedGhosts.contains(ghost) else { return }
    do { try table.cluster.finish(ghost) } catch { throw .violation(error, isAtRest: true) }
    finishedGhosts.insert(ghost)
  }

  /// Runs the closures, unless they have seen the same machines before, in the state and in each of its images.
  private mutating func isWithinConstraints(_ state: Words) throws(Halt) -> Bool {
    let isAtRest: Bool = isAtRest(state)
    machines.removeAll(keepingCapacity: true)
    machines.append(isAtRest ? 1 : 0)
    for place in Layout.locals..<firstLetter {
      let local: ID = state[place]
      let view: ID? =
        isSymmetric ? symmetry?.view(of: local, in: table) : table.machines[Int(local)]
      machines.append(view.map { $0 + 1 } ?? 0)
    }
    if let known = judged.number(beside: machines) { return known == 1 }
    let found: [Sentence?] = complaints(about: state, isAtRest: isAtRest)
    for (property, complaint) in zip(properties, found) {
      if let complaint, let violation = property.violation(complaint) { throw violation }
    }
    for renaming in symmetry?.renamings.dropFirst() ?? 0..<0 {
      let others = complaints(about: image(of: state, under: renaming), isAtRest: isAtRest)
      if let place = found.indices.first(where: { (found[$0] == nil) != (others[$0] == nil) }) {
        throw Symmetry.refusal(because: "the property \"\(properties[place].name)\"")
      }
    }
    for place in found.indices where found[place] == nil { isReached[place] = true }
    needsClosures = zip(properties, isReached).contains { $0.kind != .sometimes || !$1 }
    let isWithin: Bool = !zip(properties, found).contains { $0.kind == .within && $1 != nil }
    _ = judged.insert(machines, beside: isWithin ? 1 : 0)
    return isWithin
  }

  private func complaints(about state: Words, isAtRest: Bool) -> [Sentence?] {
    table.cluster.complaints(
      about: state[Layout.locals..<firstLetter].map { table.machines[Int($0)] }
    ) {
      $0.kind != .eventually || isAtRest
    }
  }
}

extension PropertyHeading {
  /// What it means that the closure is false; nil if that is no violation.
  fileprivate func violation(_ complaint: Sentence) -> Halt? {
    guard kind == .always || kind == .eventually else { return nil }
    let plain: String =
      kind == .always
      ? "the invariant \"\(name)\" is false"
      : "\"\(name)\" is false when the cluster has come to rest"
    let violation: InvariantViolation = InvariantViolation(
      property: name, kind: "the closure does not hold",
      detail: complaint.text.isEmpty ? Sentence(plain) : complaint)
    return .violation(violation, isAtRest: kind == .eventually)
  }

  var rationale: String {
    kind == .always
      ? "The invariant must hold in every state."
      : "The condition must hold once all nodes are up and no message, timer or sync is pending."
  }
}
