import Determinism
import OrreryCapture
import ProtocolKit
import Reporting

/// Finds how the consumers of a Kafka topic lost a record, or stored it twice.
///
/// It goes by the order of fetches, writes and offset commits; the quotes show their offsets.
struct ConsumerConduct: Mechanism {
  private typealias Stored = (write: ConsumedRecord.Write, moment: Moment)

  let story: ServerStory

  var links: [Story.Link] {
    guard let record = story.consumedRecord,
      story.named.isEmpty || story.named.contains(where: { story.strikesConsumer($0) })
    else { return [] }
    let stored: [Stored] = record.effectiveWrites
    guard !stored.isEmpty else { return [earlyCommit(of: record)].compactMap(\.self) }
    let byDelivery: [Stored] = stored.grouped(by: \.write.delivery.sent.serial).map { $0[0] }
      .sorted { $0.write.delivery.sent < $1.write.delivery.sent }
    guard byDelivery.count > 1 else { return [] }
    let (first, second): (Stored, Stored) = (byDelivery[0], byDelivery[1])
    return [
      zombie(first, beside: second, of: record) ?? redelivery(first, then: second, of: record)
    ]
  }

  /// The observation that a consumer committed its offset for a record that nobody then stored or fetched.
  private func earlyCommit(of record: ConsumedRecord) -> Story.Link? {
    guard let delivery = record.deliveries.last else { return nil }
    let attempt: CapturedMessage? = record.writes.first { $0.delivery === delivery }?.request
    let death: Moment? = run.capture.states.first {
      $0.node == delivery.recipient && $0.state == .down && delivery.sent < $0.moment
    }?.moment
    let commits: [CapturedMessage] = offsetCommits(of: delivery.recipient, after: delivery.sent)
      .filter { $0.sent < death ?? story.end }
    // Earlier commits may be for earlier records of the same fetch.
    let limit: Moment? = attempt?.sent ?? death
    guard let commit = commits.last(where: { $0.sent < limit ?? .boot }) ?? commits.first else {
      return nil
    }
    let resumption: CapturedMessage? = run.capture.messages.first {
      $0.operation == "OffsetFetch" && $0.isRequest && commit.sent < $0.sent && $0.sent < story.end
    }
    let failed: [Step] = [attempt].compactMap {
      $0.map { ($0.sent, "\(story.words(for: $0)); that write is never committed") }
    }
    return link(
      "\(NodeID(commit.sender)) commits its offset before it has stored \(record.name), and no consumer fetches "
        + "that record again",
      events: [step(delivery, of: record), step(commit)] + failed
        + [resumption].compactMap { $0.map(step) })
  }

  /// The observation that a consumer stored a record after a rebalance had given its partition to another.
  private func zombie(_ old: Stored, beside new: Stored, of record: ConsumedRecord) -> Story.Link? {
    let (former, owner): (Int, Int) = (old.write.request.sender, new.write.request.sender)
    guard former != owner, new.write.delivery.sent < old.moment,
      let rebalance = run.requests[owner].last(where: {
        ["SyncGroup", "ConsumerGroupHeartbeat"].contains($0.operation ?? "")
          && $0.reply?.isError == false
          && old.write.delivery.sent < $0.sent && $0.sent < new.write.delivery.sent
      })
    else { return nil }
    return link(
      "\(NodeID(former)) is a zombie: a rebalance has given its partition to \(NodeID(owner)), but nothing fences "
        + "its write, so both store \(record.name)",
      events: steps(of: old, with: record) + [step(rebalance)] + steps(of: new, with: record))
  }

  /// The observation that a record was delivered again, and stored again.
  private func redelivery(_ first: Stored, then second: Stored, of record: ConsumedRecord)
    -> Story.Link
  {
    let consumer: Int = first.write.request.sender
    let isCommitted: Bool = offsetCommits(of: consumer, after: first.moment).contains {
      $0.sent < second.write.delivery.sent
    }
    let reason: String = isCommitted ? "" : " before Kafka has accepted a later offset commit"
    return link(
      "\(NodeID(consumer)) stores \(record.name), which is delivered again\(reason). The write is not idempotent, "
        + "so \(NodeID(second.write.request.sender)) stores it a second time",
      events: steps(of: first, with: record) + steps(of: second, with: record))
  }

  /// The offset commits of a consumer that a broker has accepted.
  private func offsetCommits(of consumer: Int, after start: Moment) -> [CapturedMessage] {
    run.requests[consumer].filter {
      $0.operation == "OffsetCommit" && start < $0.sent && $0.reply?.isError == false
    }
  }

  private func step(_ request: CapturedMessage) -> Step {
    (request.sent, story.words(for: request))
  }

  private func step(_ delivery: CapturedMessage, of record: ConsumedRecord) -> Step {
    (
      delivery.received ?? delivery.sent,
      "\(NodeID(delivery.recipient)) fetches \(record.name): \(delivery.quoted(to: QuoteLength.inSentence))"
    )
  }

  private func steps(of stored: Stored, with record: ConsumedRecord) -> [Step] {
    let write: ConsumedRecord.Write = stored.write
    let commit: CapturedMessage? = write.completion === write.request ? nil : write.completion
    return [step(write.delivery, of: record), step(write.request)]
      + [commit].compactMap { $0.map(step) }
  }
}

extension ServerStory {
  /// Whether a fault affected the consumer of the record that the failure is about, while that had it.
  func strikesConsumer(_ impact: Impact) -> Bool {
    guard let (node, period) = consumedRecord?.exposure(until: end) else { return false }
    return impact.period.overlaps(period) && impact.meets(node, in: run)
  }
}
