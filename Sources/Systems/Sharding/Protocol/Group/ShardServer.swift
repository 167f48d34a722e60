import Consensus
import Determinism
import ProtocolKit

/// A replica of a shard group; its leader fetches maps and pushes frozen slots and index updates.
///
/// The leader keeps no progress of its own: a new one finds all open work in the replicated state.
struct ShardServer: EmbeddingHost {
  typealias Message = ShardingMessage
  typealias Rules = EmbeddedRules<Self>
  typealias Timer = NestedTimer<Alarm, Raft<ShardStore>.Timer>

  private let id: NodeID
  private let group: Int
  @Boxed private var configuration: ShardingConfiguration
  var embedded: Embedded<GroupLink>
  private var router: Router
  private var isTicking: Bool = false
  private var seen: (applied: LogIndex, epoch: Int, incoming: Int, outgoing: Int) = (.zero, 0, 0, 0)
  /// What was pushed and acknowledged since the last tick; the entry that says so is on its way.
  private var acknowledged: [Operation] = []

  init(id: NodeID, configuration: ShardingConfiguration, recovery: Recovery) throws(RecoveryFailure)
  {
    self.id = id
    _configuration = Boxed(wrappedValue: configuration)
    group = Self.group(of: id, in: configuration)
    router = Router(id: id, configuration: configuration, incarnation: recovery.incarnation)
    embedded = Embedded(
      try Raft(
        id: id, configuration: configuration.raft(of: configuration.groups[group]),
        recovery: recovery, from: ShardStore(group: group, configuration: configuration)))
  }

  static func groups(in configuration: ShardingConfiguration) -> [RaftConfiguration] {
    configuration.groups.map(configuration.raft(of:))
  }

  static func group(of node: NodeID, in configuration: ShardingConfiguration) -> Int {
    configuration.group(of: node) ?? 0
  }

  var isLeading: Bool { embedded.inner.isLeading }
  private var store: ShardStore { embedded.inner.application }

  mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try embedded.start(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch message {
    case .group(.request(let request)) where refuses(request, from: sender, &effects): break
    case .group(.reply), .map, .request:
      if let result = router.receive(message, from: sender, &effects) {
        acknowledge(result.operation, &effects)
      }
    case .group: try embedded.receive(message, from: sender, &effects)
    case .nextMap(let map):
      if map.epoch > store.ownership.map.epoch, store.ownership.incoming.isEmpty {
        propose(.adopt(map), &effects)
      }
    case .placement, .fetchMap, .report, .reply: break
    }
    finish(&effects)
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch timer {
    case .inner(let timer): try embedded.timerFired(.inner(timer), &effects)
    case .own(.retry): _ = router.retry(&effects)
    case .own:
      isTicking = false
      acknowledged.removeAll()
    }
    finish(&effects)
  }

  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try embedded.journalSynced(position, &effects)
    finish(&effects)
  }

  /// Keeps a misrouted write out of the log; one that passes is checked again when it is applied.
  private func refuses(
    _ request: ServiceRequest<ShardStore>, from sender: NodeID, _ effects: inout Effects<Message>
  ) -> Bool {
    guard isLeading, case .command(_, _, .write(let write)) = request.body else { return false }
    let slots = SlotSet(configuration.layout.slot(ofKey: write.key))
    if store.serves(slots) { return false }
    let reply = ServiceReply<ShardStore>(id: request.id, body: .response(.wrongShard(slots)))
    effects.send(.group(.reply(reply)), to: sender)
    return true
  }

  private mutating func propose(_ command: GroupCommand, _ effects: inout Effects<Message>) {
    embedded.act(&effects) { raft, sink in raft.propose(command, &sink) }
  }

  private mutating func acknowledge(_ operation: Operation, _ effects: inout Effects<Message>) {
    acknowledged.append(operation)
    if case .command(.install(let transfer)) = operation {
      propose(.release(transfer.migration), &effects)
    }
    if case .command(.index(let posting)) = operation { propose(.indexed(posting), &effects) }
  }

  /// Ends a step with the leader's work: at every tick, and whenever entries were applied.
  private mutating func finish(_ effects: inout Effects<Message>) {
    guard embedded.inner.appliedIndex != seen.applied || isLeading && !isTicking else { return }
    let (ownership, before) = (store.ownership, seen)
    seen = (
      embedded.inner.appliedIndex, ownership.map.epoch, ownership.incoming.count,
      ownership.outgoing.count
    )
    guard isLeading else { return }
    if seen.outgoing > before.outgoing { effects.mark("slots-frozen") }
    if seen.incoming < before.incoming { effects.mark("slots-installed") }
    if seen.outgoing < before.outgoing { effects.mark("slots-released") }
    let hasAdvanced = seen.incoming == 0 && (seen.epoch, 0) != (before.epoch, before.incoming)
    if !isTicking || hasAdvanced { report(&effects) }
    if !isTicking { Alarm.tick.set(after: configuration.reportInterval, &effects) }
    isTicking = true
    for transfer in ownership.outgoing { push(.install(transfer), &effects) }
    for posting in store.outbox.values { push(.index(posting), &effects) }
  }

  private func report(_ effects: inout Effects<Message>) {
    let layout = configuration.layout
    let keys = layout.partitioning == .range ? store.rows.keys : []
    let filled = keys.reduce(SlotSet()) { $0 | SlotSet(layout.slot(ofKey: $1)) }
    for node in configuration.placement.nodes {
      effects.send(.report(group: group, epoch: seen.epoch, filled: filled), to: node)
    }
  }

  private mutating func push(_ command: GroupCommand, _ effects: inout Effects<Message>) {
    guard !acknowledged.contains(.command(command)) else { return }
    router.submit(.command(command), for: nil, &effects)
    guard case .install(let transfer) = command else { return }
    effects.note("\(id) sends \(transfer.migration.words)")
    if configuration.defects.contains(.gcBeforeAck) { acknowledge(.command(command), &effects) }
  }
}

extension ShardServer: StateViewProvider {
  var stateView: StateView {
    var view = embedded.inner.stateView
    let ownership = store.ownership
    let awaited = ownership.incoming.reduce(0) { $0 + $1.slots.count }
    let frozen = ownership.outgoing.reduce(0) { $0 + $1.migration.slots.count }
    view.facts += [
      ("group", Subject.group(group).name), ("map", "\(ownership.map.epoch)"),
      ("slots served", "\(ownership.serving.count)"), ("slots awaited", "\(awaited)"),
      ("slots frozen", "\(frozen)"),
    ]
    if store.layout.index == .global {
      view.facts.append(("index backlog", "\(store.outbox.count)"))
    }
    view.rows = store.rows.values.map { ("k\($0.key)", "\($0.value)") }
    return view
  }
}
