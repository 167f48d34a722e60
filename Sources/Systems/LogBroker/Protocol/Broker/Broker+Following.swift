import Determinism
import ProtocolKit

/// How a copy follows its leader.
extension Broker {
  /// Begins to follow the current leader; only its log can tell where ours is another one.
  mutating func follow(_ place: Int, _ effects: inout Effects<Message>) {
    let (state, partition) = (replicas[place].state, replicas[place].partition)
    effects.note(
      """
      \(id) becomes a follower of \(partition) (\(state.inWords)); its log end offset is \
      \(replicas[place].log.end), its high watermark \(replicas[place].highWatermark)
      """)
    if defects.contains(.truncatesToWatermark) {
      truncate(place, to: replicas[place].highWatermark, &effects)
    }
    fetch(place, &effects)
  }

  /// Asks for what comes next, and so tells what this copy has.
  mutating func fetch(_ place: Int, _ effects: inout Effects<Message>) {
    guard let epoch, let leader = replicas[place].state.leader, leader != id else { return }
    let request = FetchRequest(
      id: requests.next(), partition: replicas[place].partition,
      reader: .replica(epoch, in: replicas[place].state.epoch), offset: replicas[place].log.end,
      lastEpoch: replicas[place].log.epochs.last)
    replicas[place].fetching = (request.id, effects.now)
    promise(.fetch(request), to: leader, &effects)
  }

  /// Does what the leader says, and asks for more.
  mutating func receive(_ reply: FetchReply, _ effects: inout Effects<Message>) {
    guard let place = place(of: reply.partition), replicas[place].fetching?.id == reply.id
    else { return }
    switch reply.content {
    case .batches(let batches):
      for batch in batches { append(batch, to: place, &effects) }
      // The leader may have been elected with a watermark that lags behind ours.
      count(upTo: min(reply.highWatermark, replicas[place].log.end), at: place, &effects)
      if reply.start > replicas[place].log.start, reply.start <= replicas[place].highWatermark {
        begin(place, at: reply.start, &effects)
      }
      serve(place, &effects)
    case .diverging(let common):
      let own = replicas[place].log.epochs.end(upTo: common.epoch, in: replicas[place].log.end)
      truncate(place, to: min(common.end, own.end), &effects)
    case .beginning(let beginning): restart(place, from: beginning, &effects)
    // One of us has not heard of the latest election; a tick asks again.
    case .notLeader, .outOfRange: return
    }
    fetch(place, &effects)
  }

  /// Writes a batch behind all others.
  mutating func append(
    _ batch: RecordBatch, to place: Int, _ effects: inout Effects<Message>
  ) {
    let partition = replicas[place].partition
    effects.append(BrokerRecord.batch(partition, batch))
    replicas[place].log.append(batch)
    effects.observe(.appended(partition, batch))
    showChange(at: place, &effects)
  }

  /// Tells the rules what a replay of the journal up to its present end has to yield.
  func showChange(at place: Int, _ effects: inout Effects<Message>) {
    effects.observe(
      .changed(replicas[place].partition, to: replicas[place].log.outline, at: effects.journalEnd))
  }

  /// Takes the records before an offset for good; they never cease to be.
  mutating func count(
    upTo offset: Offset, at place: Int, _ effects: inout Effects<Message>
  ) {
    guard offset > replicas[place].highWatermark else { return }
    replicas[place].highWatermark = offset
    effects.observe(
      .counts(replicas[place].partition, upTo: offset, in: replicas[place].state.epoch))
  }

  /// Drops the end of a log.
  private mutating func truncate(
    _ place: Int, to end: Offset, _ effects: inout Effects<Message>
  ) {
    let (partition, last) = (replicas[place].partition, replicas[place].log.end)
    guard end < last else { return }
    effects.mark("log-truncated")
    effects.note(note(ofTruncationTo: end, at: place))
    replicas[place].truncate(to: end)
    let kept = replicas[place].log.end
    effects.append(BrokerRecord.truncated(partition, to: kept))
    effects.observe(.truncated(partition, to: kept))
    showChange(at: place, &effects)
  }
}
