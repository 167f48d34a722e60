import Determinism
import ProtocolKit

/// Results that go back to the log, in one transaction with the offsets of what they were made of (KIP-98, KIP-447).
///
/// The group takes the offsets only from the owner of the partition. So a consumer that has lost it commits neither.
extension Consumer {
  /// Whether offsets are committed beside the transaction: a known bug.
  private var commitsOutside: Bool { options.defects.contains(.offsetOutside) }

  /// Keeps what was made of a record until all of its batch is done.
  mutating func addResult(_ effects: inout Effects<Message>) {
    guard let (record, next) = batch?.items.first else { return }
    batch?.results.append((PartitionID(.results, place: next.partition.place), record))
    finishRecord(&effects)
  }

  /// Writes what was made of a batch.
  mutating func writeResults(_ effects: inout Effects<Message>) {
    session?.write(batch?.results ?? [], &effects)
    waitForBrokers(&effects)
  }

  private func waitForBrokers(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.transaction, after: options.timeout)
  }

  /// Takes its name over from its last life.
  mutating func openSession(_ effects: inout Effects<Message>) {
    session?.open(&effects)
    waitForBrokers(&effects)
  }

  /// Ends the transaction of the batch, or of one that it has given up.
  mutating func end(_ outcome: TransactionOutcome, _ effects: inout Effects<Message>) {
    session?.end(outcome, &effects)
    waitForBrokers(&effects)
  }

  /// Learns what brokers say of its transaction.
  mutating func hear(_ news: TransactionSession.News, _ effects: inout Effects<Message>) {
    switch news {
    case .wait:
      effects.setTimer(
        Timer.transaction, after: configuration.backoff.afterRefusal(by: effects.choose()))
    case .written:
      guard let batch, !batch.results.isEmpty else { return end(.aborted, &effects) }
      if commitsOutside { return end(.committed, &effects) }
      guard let stamp = session?.stamp else { return }
      effects.note(
        """
        \(group.member) adds \(batch.ends.inWords) to its transaction for \
        \(batch.results.map(\.record).inWords), in \(group.generation)
        """)
      ask(.add(group.generation, batch.ends, to: stamp), &effects)
    case .ready(let outcome, _):
      effects.cancelTimer(Timer.transaction)
      guard outcome == .committed, let batch else { return }
      let isCommitted = !commitsOutside
      effects.note(
        """
        \(group.member) has committed the results of \(batch.results.map(\.record).inWords); \
        their input offset is \(isCommitted ? "committed too" : "not committed yet")
        """)
      for end in batch.ends { advance(to: end, isCommitted: isCommitted) }
      self.batch = nil
    case .fenced:
      effects.mark("producer-fenced")
      effects.note("\(group.member) is fenced as a producer, and drops its partitions")
      // Only the group knows how far it is.
      forgetClaims(&effects)
      group.rejoin()
      openSession(&effects)
    }
  }
}
