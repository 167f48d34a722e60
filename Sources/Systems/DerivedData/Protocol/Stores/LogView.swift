import Determinism
import LogBroker
import ProtocolKit

/// A derived store that materializes the change topic.
///
/// Its checkpoint lags what it has served, and a deposed broker reports an old high watermark. So after a restart
/// it writes a barrier to every partition, and serves only once it has read them all.
struct LogView: StateMachine {
  typealias Message = PipelineMessage
  typealias Configuration = PipelineConfiguration

  enum Timer: UInt64, Sendable {
    case poll = 1
    case checkpoint
    case rebuild
  }

  /// A fold of the topic with its own readers.
  private struct Replica: Sendable {
    var state: Materialization
    var readers: TopicReaders
  }

  private let id: NodeID
  private let configuration: Configuration
  private let recovery: Recovery
  private var blue: Replica
  /// A rebuild from the first offset, which replaces `blue` once it has caught up.
  private var green: Replica?
  private var rebuilds: Int = 0
  private(set) var checkpoint: Checkpoint<Materialization.Image>
  private var writer: Writer
  /// The partitions whose barrier it has not read yet.
  private var restoring: [Int]
  private var server: QueryServer

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration, self.recovery) = (id, configuration, recovery)
    checkpoint = try Checkpoint(initially: .init(of: configuration), recovery: recovery)
    blue = Self.replica(of: checkpoint.written, lane: 0, for: (id, configuration, recovery))
    writer = configuration.writer(of: id, recovery: recovery)
    let waits = recovery.incarnation > 0 && !configuration.defects.contains(.servesBeforeCatchUp)
    restoring = waits ? Array(0..<configuration.log.partitionCount) : []
    server = QueryServer(defects: configuration.defects)
  }

  private static func replica(
    of image: Materialization.Image, lane: Int, for host: (NodeID, Configuration, Recovery)
  ) -> Replica {
    let (id, configuration, recovery) = host
    return Replica(
      state: Materialization(image, as: configuration.kind(of: id), defects: configuration.defects),
      readers: TopicReaders(
        id: id, log: configuration.log, from: image.partitions.map(\.position), lane: lane,
        recovery: recovery))
  }

  /// The fold that it serves, or will once it has caught up.
  var state: Materialization { blue.state }

  var isServing: Bool { restoring.isEmpty && blue.state.isComplete }

  /// What readers get; nil while it serves nothing.
  var served: Projection? { isServing ? blue.state.projection : nil }

  private var name: Sentence { "the \(blue.state.projection.kind.rawValue) \(id)" }

  private var barrier: ChangeEvent {
    let row = RowVersion(UInt64(id.denseIndex), version: UInt64(recovery.incarnation), value: nil)
    return ChangeEvent(kind: .barrier, epoch: 0, row: row)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.poll, after: configuration.tick)
    effects.setTimer(Timer.checkpoint, after: configuration.views.checkpointInterval)
    if configuration.views.rebuildInterval > .zero {
      effects.setTimer(Timer.rebuild, after: configuration.views.rebuildInterval)
    }
    guard recovery.incarnation > 0 else { return }
    if recovery.records.isEmpty { effects.mark("view-replayed") }
    effects.note(
      """
      \(name) restarts from its checkpoint and \
      \(restoring.isEmpty ? "serves it at once" : "catches up before it serves")
      """)
    for row in checkpoint.written.rows { effects.note("\(name) recovers \(row.words)") }
    let barriers = restoring.map(barrier.record)
    if !barriers.isEmpty { writer.act(&effects) { _ = $0.write(barriers, &$1) } }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if case .store(let message) = message { server.receive(message, from: sender) }
    if writer.inner.isBusy { try writer.receive(message, from: sender, &effects) }
    for item in blue.readers.receive(message, from: sender, &effects) {
      let event = ChangeEvent(item.record)
      if event == barrier { restoring.removeAll { $0 == item.record.partition } }
      let earlier = effects.isNarrated ? blue.state : nil
      let changed = blue.state.apply(item, as: event)
      if let earlier { note(changed, of: item.record.partition, since: earlier, &effects) }
    }
    for item in green?.readers.receive(message, from: sender, &effects) ?? [] {
      _ = green?.state.apply(item, as: ChangeEvent(item.record))
    }
    swapIfCaughtUp(&effects)
    guard let served else { return }
    server.serve(served, as: id, row: { [state = blue.state] in state[$0] }, &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .poll:
      effects.setTimer(timer, after: configuration.tick)
      if writer.inner.isBusy { writer.act(&effects) { $0.retry(&$1) } }
      blue.readers.poll(&effects)
      green?.readers.poll(&effects)
    case .checkpoint:
      effects.setTimer(timer, after: configuration.views.checkpointInterval)
      checkpoint.store(blue.state.image, &effects)
    case .rebuild:
      effects.setTimer(timer, after: configuration.views.rebuildInterval)
      // A rebuild that overtook the barriers would hide them from `blue`.
      guard green == nil, served != nil else { return }
      rebuilds += 1
      effects.note("\(name) begins to rebuild its view from the first offset")
      green = Self.replica(
        of: .init(of: configuration), lane: rebuilds, for: (id, configuration, recovery))
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    checkpoint.synced(position, &effects)
  }

  /// Tells what a record has changed, and at the end of a snapshot which rows that did not have.
  private func note(
    _ changed: [RowVersion], of partition: Int, since earlier: Materialization,
    _ effects: inout Effects<Message>
  ) {
    let projection = blue.state.projection
    for row in changed {
      let old = earlier.projection[row.key]
      effects.note(
        """
        \(name) applies \(row.words) (version \(row.version)) over \(old.words) (version \
        \(old.version))\(projection.postings(after: old))
        """)
    }
    guard let staged = earlier.partitions[partition].staged,
      blue.state.partitions[partition].staged == nil
    else { return }
    for row in projection.rows.values
    where row.value != nil && configuration.partition(of: row.key) == partition {
      guard !staged.contains(where: { $0.key == row.key }) else { continue }
      effects.note("\(name) completes a snapshot that lacks key \(row.key), and keeps \(row.words)")
    }
  }

  private mutating func swapIfCaughtUp(_ effects: inout Effects<Message>) {
    guard let green, green.state.isComplete,
      green.state.hasReached(blue.state) || configuration.defects.contains(.swapBeforeCatchUp)
    else { return }
    effects.mark("view-swapped")
    effects.note(
      """
      \(name) swaps in the rebuilt view, which is at offsets \
      \(green.state.partitions.map(\.position.offset)); the old one was at \
      \(blue.state.partitions.map(\.position.offset))
      """)
    for key in blue.state.projection.rows.keys where green.state[key].value != blue.state[key].value
    {
      effects.note(
        "the rebuilt view has \(green.state[key].words) in place of \(blue.state[key].words)")
    }
    (blue, self.green) = (green, nil)
  }
}
