import Determinism
import Histories
import OrreryBase
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor

/// What becomes of one fault that a test has asked for.
struct Injection {
  private enum Fate: Equatable {
    case struck, armed, skipped
    case missed(String)
  }

  /// The hosts strike in events of their own, which have all happened by then.
  static let settling: Nanoseconds = .microseconds(500)
  /// How long a request waits for a command to end, and one for the heal for a fault to get its chance.
  static let patience: Nanoseconds = .seconds(5)
  /// What shows at once that a fault is in force, although its evidence comes later.
  private static let signs: [FaultEvidence.Effect] = [
    .crashes, .powerLosses, .linksCut, .linksClogged, .pauses,
  ]

  let kind: FaultKind
  let strikesOnce: Bool
  private let begins: Instant
  private let hasLength: Bool
  /// Its places in `FaultPlan.asked`.
  private let ordinals: Range<Int>
  /// How things stood before it.
  private let before: (evidence: FaultEvidence, down: [NodeID], diskErrors: [Int])
  /// Nil once it has its answer.
  var caller: Caller?
  /// Those of its entries that happen.
  private var faults: [Fault] = []
  /// Their indices in the plan.
  private var entries: [Int] = []
  private var fate: Fate?
  /// What it runs, if it is of the kind `command`.
  private var commands: [NodeCommand] = []
  private(set) var hasHit: Bool = false
  private var holdsResponse: Bool = false
  /// Whether it has ended, or is for ever; nothing waits for it then.
  private(set) var isOver: Bool = false

  init(
    _ request: FaultRequest, for caller: Caller, after count: Int, in state: ChaosState,
    among nodes: [HostedNode]
  ) {
    (kind, hasLength, begins, self.caller) = (request.kind, request.hasLength, state.now, caller)
    strikesOnce = request.kind == .command || request.entries.contains(where: \.fault.strikesOnce)
    ordinals = count..<count + request.entries.count
    let down: [NodeID] = nodes.filter { [.stopped, .finished].contains($0.state) }.map(\.id)
    before = (state.evidence, down, nodes.map(\.diskErrorCount))
  }

  /// Whether its request can be answered; a command that runs gets some time to end.
  func isSettled(at now: Instant) -> Bool {
    now >= begins + (commands.contains(where: \.isRunning) ? Self.patience : Self.settling)
  }

  /// Whether it waits for its one chance, or for the end of a delay, which a heal would cut short.
  var isPoised: Bool {
    (strikesOnce && fate == .armed && !hasHit || holdsResponse) && !isOver
  }

  /// Whether only a heal ends it.
  var awaitsHeal: Bool { !isOver && !hasLength && !strikesOnce && kind != .nameMove }

  /// Whether it ends by itself, or soon has had its chance.
  func isUnderWay(at now: Instant) -> Bool {
    !isOver && (hasLength || holdsResponse && strikesOnce)
      || isPoised && now < begins + Self.patience
  }

  mutating func observe(_ state: ChaosState, among nodes: [HostedNode]) {
    guard !isOver else { return observe(state.evidence, among: nodes) }
    let numbers: [Int] = Array(state.plan.asked[ordinals])
    let happening: [Int] = numbers.filter { !state.plan.omitted.contains($0) }
    if fate == nil {
      entries = happening
      faults = happening.map { state.aimed[$0] ?? state.plan.entries[$0].fault }
      fate =
        happening.isEmpty
        ? numbers.contains(where: state.leftOut.contains) ? .skipped : .missed("no node leads")
        : firstFate(given: state.evidence)
      hasHit = fate == .struck && kind.takesDown
      commands = victims.flatMap { nodes[$0.denseIndex].faults.orders }
        .filter { happening.contains($0.entry) }.compactMap(\.command)
    }
    observe(state.evidence, among: nodes)
    holdsResponse =
      kind.layer.picksConnections && kind.has(.hasSequel)
      && victims.contains { nodes[$0.denseIndex].host.holdsResponse }
    isOver =
      kind.isPermanent || state.hasHealed
      || !holdsResponse
        && !happening.contains {
          state.active.contains($0)
            || state.plan.entries[$0].begins >= state.now && faults.count > 1
        }
  }

  /// The same evidence counts as for a fault of the scenario.
  mutating func observe(_ evidence: FaultEvidence, among nodes: [HostedNode]) {
    guard !hasHit, fate == .struck || fate == .armed else { return }
    // A command may outlast its fault.
    guard kind != .command else { return observeCommands() }
    // A name stays where it has moved, and is looked up later.
    guard !isOver || kind == .nameMove else { return }
    if strikesOnce {
      // Evidence is counted for the whole run, and may be that of another fault of its kind.
      return hasHit = nodes.contains { $0.struckEntries.contains(where: entries.contains) }
    }
    let count = { [kind] (evidence: FaultEvidence) -> Int in
      evidence.counts.first { $0.name == kind.evidence }?.count ?? 0
    }
    // The world counts these only when the fault ends.
    let hasFailedCall: Bool =
      kind.layer == .disk && kind.timing == .whenMet
      && victims.contains { nodes[$0.denseIndex].diskErrorCount > before.diskErrors[$0.denseIndex] }
    hasHit = hasFailedCall || count(evidence) > count(before.evidence)
  }

  private mutating func observeCommands() {
    let outcomes: [NodeCommand.Outcome] = commands.compactMap(\.outcome)
    guard outcomes.count == commands.count else { return }
    switch outcomes.first(where: { !$0.isSuccess }) {
    case nil: hasHit = true
    case .ended(let end), .notStarted(let end): fate = .missed("the command \(end)")
    default: fate = .missed("the node was down")
    }
  }

  private var victims: [NodeID] { faults.flatMap(\.victims).withoutRepeats }

  private func firstFate(given evidence: FaultEvidence) -> Fate {
    if faults.count == 1, faults[0].stopsOnlyPrograms, victims.allSatisfy(before.down.contains) {
      return .missed("no program runs there")
    }
    if kind == .bitRot, evidence[.bitsFlipped] == before.evidence[.bitsFlipped] {
      return .missed("the disk holds no data")
    }
    if faults.contains(where: \.isGraceful) || kind == .nameMove { return .struck }
    return Self.signs.contains { evidence[$0] > before.evidence[$0] } ? .struck : .armed
  }

  /// The answer to its request, as things stand.
  var response: HTTPResponse {
    var (outcome, reason): (String, String?) = (hasHit || fate == .struck ? "struck" : "armed", nil)
    if fate == .skipped { outcome = "skipped" }
    if case .missed(let why) = fate { (outcome, reason) = ("missed", why) }
    if outcome == "armed", isOver, kind != .command {
      (outcome, reason) = ("missed", "it ended before it hit")
    }
    let members: [(key: String, value: JSON)] = [
      ("outcome", .text(outcome)),
      ("faults", .list(faults.map(\.description).withoutRepeats.map(JSON.text))),
      ("nodes", .list(victims.map { .text($0.description) })),
    ]
    return HTTPResponse(
      json: JSON.object(members + (reason.map { [("reason", .text($0))] } ?? [])).line)
  }
}
