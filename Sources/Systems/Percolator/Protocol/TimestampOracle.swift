import Determinism
import ProtocolKit

/// Gives out timestamps, each higher than all before it.
///
/// Only the end of a range is written down, and nothing of the range is given out before that is on the
/// disk; so a restart leaves a gap, and never goes back. Peng and Dabek, section 2.3.
struct TimestampOracle: StateMachine {
  typealias Message = PercolatorMessage
  typealias Configuration = PercolatorConfiguration

  enum Timer: UInt64, Sendable {
    /// Is there something to forget?
    case collect = 1
  }

  private let configuration: PercolatorConfiguration
  private var last: Timestamp
  /// The highest timestamp that may be given out.
  private var end: Timestamp
  private var gate = PromiseGate<Message>()
  private var compaction = JournalCompaction()
  /// What it gave out last when it last looked for something to forget.
  private var earlier = Timestamp(0)
  /// From when on nothing is forgotten now, and the shards that still have older locks.
  private var horizon = Timestamp(0)
  private var unsettled: [NodeID] = []

  /// Creates an oracle behind the range that it may have used up.
  init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    self.configuration = configuration
    let range = configuration.range
    var end = Timestamp(0)
    try recovery.replay(Timestamp.self) { record, _ in
      end = record
      return nil
    }
    self.end = end
    let begin = end.number > range ? end.number - range : 0
    last = configuration.defects.contains(.oracleGoesBack) ? Timestamp(begin) : end
  }

  var isLeading: Bool { true }

  mutating func start(_ effects: inout Effects<Message>) {
    if end.number > 0 {
      effects.note(
        """
        the timestamp oracle restarts with timestamps up to \(end.description) reserved on disk, \
        and continues at \(Timestamp(last.number + 1))
        """)
    }
    reserve(&effects)
    effects.setTimer(Timer.collect, after: configuration.retention)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .question(let question):
      if last == end { reserve(&effects) }
      last = Timestamp(last.number + 1)
      effects.note("the timestamp oracle issues \(last) to \(sender)")
      gate.promise(.time(question, last), to: sender, &effects)
    case .closed(let time) where time == horizon && unsettled.contains(sender):
      unsettled.removeAll { $0 == sender }
      guard unsettled.isEmpty else { return }
      effects.mark("collected")
      for shard in configuration.shards.nodes { effects.send(.collect(horizon), to: shard) }
    case .closed: return  // It comes late, or twice.
    case .request, .reply, .time, .close, .collect, .transaction:
      preconditionFailure("the oracle is asked for times and told of horizons")
    }
  }

  /// Asks the shards to end what began before it last looked, and then to forget it.
  ///
  /// The order matters: a shard that still has a lock asks the primary how its transaction ended.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    if let clock = configuration.clock { last = clock.earliest(at: effects.wallClock) }
    if unsettled.isEmpty { (horizon, unsettled) = (earlier, configuration.shards.nodes) }
    earlier = last
    for shard in unsettled { effects.send(.close(horizon), to: shard) }
    effects.setTimer(timer, after: configuration.retention)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    gate.open(through: position, &effects)
    compaction.synced(position, &effects)
  }

  private mutating func reserve(_ effects: inout Effects<Message>) {
    let old = effects.journalEnd
    end = Timestamp(last.number + configuration.range)
    effects.observe(.reserved(end, at: effects.append(end)))
    effects.syncJournal()
    compaction.supersede(through: old, &effects)
  }
}
