import Determinism
import ProtocolKit

/// What all clocks show.
///
/// Time stands still at `zero`. Handlers and rules are also run at `late`, to notice if that matters to them.
enum Moment: ClockReadings {
  case zero, late

  /// A month and some odd nanoseconds.
  private var nanoseconds: Int64 { self == .zero ? 0 : 2_718_281_828_459_045 }

  var instant: Instant { .start + Nanoseconds(nanoseconds) }
  func monotonic(of node: NodeID) -> LocalTime { LocalTime(nanoseconds: nanoseconds) }
  func wall(of node: NodeID) -> LocalTime { LocalTime(nanoseconds: nanoseconds / 7 * 9) }
}

/// What a handler has done.
struct Reaction {
  /// Nil if there is none, since it has refused its journal.
  var machine: ID?
  var sent: [Letter] = []
  var requests: Requests
  /// Its observations, as an array of their type; nil for none.
  var deeds: Any?
  var choices: EnumeratedChoices = EnumeratedChoices()
  var usesFiles: Bool = false
  var violation: InvariantViolation?
}

/// A call of a handler, as rules are shown it.
struct Handling {
  let call: Call
  /// The node as the handler found it, and as it left it.
  let before: LocalState
  let after: LocalState
  let sent: [Letter]
  let journal: ContiguousArray<JournalRequest>
  /// The observations at either moment: they need not be `Equatable`, so only rules can tell them apart.
  let deeds: (zero: Any?, late: Any?)
}

/// The machines, messages and ghosts of a search behind their numbers: all that needs their types.
///
/// The search remembers every answer, so this code runs rarely and need not be specialised.
protocol InternedCluster: AnyObject {
  var rules: [Rule] { get }
  var properties: [PropertyHeading] { get }
  /// For each rule, whether it has had something to decide.
  var isExercised: [Bool] { get }
  /// The first caveats of the rules, with the waivers and losses that came later.
  var caveats: Caveats { get }

  /// Calls a handler, with the choices of a path.
  func react(
    to call: Call, at local: LocalState, path: UInt64, moment: Moment, isNarrated: Bool
  ) -> Reaction

  /// The ghost after a handler; the first ghost has the number zero.
  func ghost(_ ghost: ID, after handling: Handling, moment: Moment) throws(InvariantViolation) -> ID
  func ghost(_ ghost: ID, afterCrashOf local: LocalState) -> ID
  /// Shows a ghost that all faults have healed and the run ends.
  func finish(_ ghost: ID) throws(InvariantViolation)

  /// For each wanted property what is wrong, or nil; `machines` has an entry for each node.
  func complaints(about machines: [ID?], wanted: (PropertyHeading) -> Bool) -> [Sentence?]

  func machine(_ machine: ID) -> any StateMachine
  func words(forMessage message: ID) -> String
  func name(ofTimer timer: UInt64, in machine: ID) -> String
}

final class TypedCluster<Machine: StateMachine & Hashable>: InternedCluster
where Machine.Message: Hashable, Machine.Rules: Hashable {
  private typealias Deeds = ContiguousArray<Machine.Message.Observation>

  let rules: [Rule] = Machine.Rules.rules
  let properties: [PropertyHeading]
  private(set) var isExercised: [Bool]
  private(set) var caveats: Caveats

  private let configuration: Machine.Configuration
  private let checks: [ClusterProperty<Machine>]
  private var machines: Numbering<Machine> = Numbering()
  private var messages: Numbering<Machine.Message> = Numbering()
  private var ghosts: Numbering<Machine.Rules> = Numbering()

  init(
    _ configuration: Machine.Configuration, nodeCount: Int, properties: [ClusterProperty<Machine>]
  ) {
    (self.configuration, checks) = (configuration, properties)
    self.properties = properties.map(\.heading)
    let ghost: Machine.Rules = Machine.Rules(configuration: configuration, nodeCount: nodeCount)
    isExercised = rules.map { _ in false }
    caveats = ghost.caveats
    _ = ghosts.number(of: ghost)
  }

  func react(to call: Call, at local: LocalState, path: UInt64, moment: Moment, isNarrated: Bool)
    -> Reaction
  {
    var effects: Effects<Machine.Message> = Effects(isNarrated: isNarrated)
    var reaction: Reaction = Reaction(requests: effects.requests)
    var machine: Machine
    do throws(RecoveryFailure) {
      machine = if let known = local.machine { machines[known] } else { try recover(local) }
    } catch {
      reaction.violation = InvariantViolation(error, at: local.node)
      return reaction
    }
    effects.begin(
      Circumstances(
        node: local.node, now: moment.monotonic(of: local.node),
        wallClock: moment.wall(of: local.node), journalEnd: local.journal.end,
        choiceCount: reaction.choices.choiceCount, operationCount: local.nextOperation,
        randomness: Randomness(seed: path)))
    do { try machine.handle(input: input(call), &effects) } catch { reaction.violation = error }
    reaction.machine = machines.number(of: machine)
    reaction.sent = effects.envelopes.map {
      Letter(sender: local.node, recipient: $0.recipient, message: messages.number(of: $0.message))
    }
    (reaction.requests, reaction.usesFiles) = (effects.requests, effects.holdsFiles)
    if !effects.observations.isEmpty { reaction.deeds = effects.observations }
    if let choices = EnumeratedChoices(choiceCount: effects.choiceCount) {
      reaction.choices = choices
    }
    return reaction
  }

  private func recover(_ local: LocalState) throws(RecoveryFailure) -> Machine {
    let recovery: Recovery = Recovery(
      records: local.journal.survivors, incarnation: local.incarnation)
    return try Machine(id: local.node, configuration: configuration, recovery: recovery)
  }

  private func input(_ call: Call) -> MachineInput<Machine.Message> {
    switch call {
    case .start: .start
    case .message(let letter): .message(messages[letter.message], from: letter.sender)
    case .timer(let timer): .timer(RawTimer(rawValue: timer))
    case .synced(let position): .synced(position)
    }
  }

  func ghost(_ ghost: ID, after handling: Handling, moment: Moment) throws(InvariantViolation) -> ID
  {
    var rules: Machine.Rules = ghosts[ghost]
    let (node, journal) = (handling.before.node, handling.before.journal)
    if Machine.Rules.watchesSteps {
      try rules.observe(
        step: MachineStep(
          input(handling.call), at: node, now: moment.monotonic(of: node),
          wallClock: moment.wall(of: node), instant: moment.instant, journalEnd: journal.end,
          synced: journal.synced))
    }
    if Machine.Rules.watchesJournals {
      try rules.observeJournal(handling.journal, from: journal.end, at: node)
    }
    for letter in handling.sent {
      try rules.observeSend(of: messages[letter.message], from: node, to: letter.recipient)
    }
    let deeds: Any? = moment == .zero ? handling.deeds.zero : handling.deeds.late
    for deed in deeds.flatMap({ $0 as? Deeds }) ?? [] { try rules.observe(deed, by: node) }
    var machine: Machine? = handling.after.machine.map { machines[$0] }
    try machine?.show(to: &rules, at: node, synced: handling.after.journal.synced)
    if Machine.Rules.watchesClocks { try rules.observeClocks(after: node, clocks: moment) }
    if moment == .zero { takeNote(of: rules, since: ghost) }
    return ghosts.number(of: rules)
  }

  func ghost(_ ghost: ID, afterCrashOf local: LocalState) -> ID {
    var rules: Machine.Rules = ghosts[ghost]
    rules.observeCrash(of: local.node, journalEnd: local.journal.end)
    takeNote(of: rules, since: ghost)
    return ghosts.number(of: rules)
  }

  func finish(_ ghost: ID) throws(InvariantViolation) {
    var rules: Machine.Rules = ghosts[ghost]
    rules.observeHeal()
    try rules.observeEnd()
    takeNote(of: rules, since: ghost)
  }

  /// An interned ghost has the counts of the first path to it, so only their growth tells something.
  private func takeNote(of rules: Machine.Rules, since ghost: ID) {
    if isExercised.contains(false) {
      let counts = zip(ghosts[ghost].exercised, rules.exercised)
      for (place, (old, new)) in zip(isExercised.indices, counts) where new > old {
        isExercised[place] = true
      }
    }
    let found: Caveats = rules.caveats
    let isNew: Bool = !found.waivers.allSatisfy(caveats.waivers.contains)
    if isNew || caveats.losses.isEmpty && !found.losses.isEmpty { caveats = caveats + found }
  }

  func complaints(about numbers: [ID?], wanted: (PropertyHeading) -> Bool) -> [Sentence?] {
    let snapshot: ClusterSnapshot<Machine> = ClusterSnapshot(
      nodes: numbers.indices.filter { numbers[$0] != nil }.map { NodeID($0) },
      machines: numbers.compactMap { $0.map { machines[$0] } })
    return checks.map { property in
      guard wanted(property.heading) else { return nil }
      do {
        return try property.check(snapshot) ? nil : Sentence("")
      } catch {
        return (error as? InvariantViolation)?.detail ?? Sentence(String(describing: error))
      }
    }
  }

  func machine(_ machine: ID) -> any StateMachine { machines[machine] }

  func words(forMessage message: ID) -> String { messages[message].description }

  func name(ofTimer timer: UInt64, in machine: ID) -> String {
    Machine.Timer(rawValue: timer).map(machines[machine].name(of:)) ?? "\(timer)"
  }
}
