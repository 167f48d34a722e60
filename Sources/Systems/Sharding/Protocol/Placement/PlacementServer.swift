import Consensus
import Determinism
import ProtocolKit

/// A replica of the placement service; its leader computes maps and hands them to the groups.
struct PlacementServer: EmbeddingHost {
  typealias Message = ShardingMessage
  typealias Rules = EmbeddedRules<Self>
  typealias Timer = NestedTimer<Alarm, Raft<MapHistory>.Timer>

  @Boxed private var configuration: ShardingConfiguration
  var embedded: Embedded<PlacementLink>
  /// The latest epoch that each group has reported.
  private var reported: [Int]
  /// The slots that were reported to hold rows.
  private var filled: SlotSet = SlotSet()
  private var announced: Int = 0

  init(id: NodeID, configuration: ShardingConfiguration, recovery: Recovery) throws(RecoveryFailure)
  {
    _configuration = Boxed(wrappedValue: configuration)
    reported = configuration.groups.map { _ in 0 }
    embedded = Embedded(
      try Raft(
        id: id, configuration: configuration.raft, recovery: recovery,
        from: MapHistory(configuration)))
  }

  static func groups(in configuration: ShardingConfiguration) -> [RaftConfiguration] {
    [configuration.raft]
  }

  var isLeading: Bool { embedded.inner.isLeading }
  private var maps: [ShardMap] { embedded.inner.application.maps }
  private var latest: ShardMap { embedded.inner.application.latest }

  mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try embedded.start(&effects)
    Alarm.tick.set(after: configuration.reportInterval, &effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch message {
    case .placement:
      try embedded.receive(message, from: sender, &effects)
      announce(&effects)
    case .fetchMap(let epoch):
      // Maps never change, so any replica may answer.
      if latest.epoch > epoch { effects.send(.map(latest), to: sender) }
    case .report(let group, let epoch, let slots):
      reported[group] = max(reported[group], epoch)
      filled = filled | slots
      // A report from before the retained maps is outdated: its group has moved on since.
      guard isLeading, let next = maps.first(where: { $0.epoch == epoch + 1 }) else { return }
      let skips = configuration.defects.contains(.configSkip)
      effects.send(.nextMap(skips ? latest : next), to: sender)
    case .group, .map, .nextMap, .request, .reply: break
    }
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if case .inner(let timer) = timer { return try embedded.timerFired(.inner(timer), &effects) }
    Alarm.tick.set(after: configuration.reportInterval, &effects)
    guard isLeading, let map = plan(&effects) else { return }
    embedded.act(&effects) { raft, sink in raft.propose(map, &sink) }
  }

  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try embedded.journalSynced(position, &effects)
    announce(&effects)
  }

  /// The next map: a step of the script, else a split, else perhaps a random change of members.
  private func plan(_ effects: inout Effects<Message>) -> ShardMap? {
    guard reported.allSatisfy({ latest.epoch < $0 + configuration.maxPendingMaps }) else {
      return nil
    }
    if let step = configuration.script.dropFirst(latest.steps).first, step.time <= effects.now {
      let members = latest.members.filter { !step.remove.contains($0) } + step.add
      var next = configuration.map(after: latest, for: members)
      next.steps += 1
      return next
    }
    guard effects.now < configuration.changesEnd else { return nil }
    if let next = configuration.map(splitting: latest, filled: filled) { return next }
    let interval = configuration.rebalanceInterval
    guard interval > .zero, effects.now < configuration.chaosEnd,
      effects.choose().between(.zero, interval) <= configuration.reportInterval
    else { return nil }
    let candidates = configuration.groups.indices.filter { [$0] != latest.members }
    guard let group = effects.choose().element(of: candidates) else {
      preconditionFailure("rebalance_every is refused with a single group")
    }
    let others = latest.members.filter { $0 != group }
    return configuration.map(
      after: latest, for: others == latest.members ? others + [group] : others)
  }

  private mutating func announce(_ effects: inout Effects<Message>) {
    guard latest.epoch > announced else { return }
    announced = latest.epoch
    guard isLeading else { return }
    effects.mark("map-published")
    let hasSplit = latest.partitions.count > maps[maps.count - 2].partitions.count
    if hasSplit, configuration.layout.partitioning == .range { effects.mark("range-split") }
  }
}

extension PlacementServer: StateViewProvider {
  var stateView: StateView {
    var view = embedded.inner.stateView
    view.facts.append(("map", "\(latest.epoch)"))
    for (group, share) in latest.shares(among: reported.count).enumerated() {
      let name = Subject.group(group).name
      view.facts += [
        ("slots of \(name)", "\(share.count)"), ("map at \(name)", "\(reported[group])"),
      ]
    }
    return view
  }
}
