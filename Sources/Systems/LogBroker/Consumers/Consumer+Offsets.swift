import Determinism
import Histories
import ProtocolKit

/// Auto-commit, seeks, and the errors of `reset: "none"`.
extension Consumer {
  /// Whether records go to a worker while the poll loop goes on committing: a known bug.
  var handsOff: Bool { options.commit == .auto && options.defects.contains(.autoCommitHandoff) }

  /// The offsets that have changed since the coordinator last acknowledged them.
  var uncommitted: [GroupOffset] { claims.values.filter { !$0.isCommitted }.compactMap(\.done) }

  /// Commits what earlier polls have returned, once per interval; it neither waits nor retries.
  mutating func autoCommit(_ effects: inout Effects<Message>) {
    guard effects.now - autoCommittedAt >= options.autoCommitInterval else { return }
    autoCommittedAt = effects.now
    let offsets = withRevoked(uncommitted)
    guard !offsets.isEmpty else { return }
    effects.mark("offsets-auto-committed")
    effects.note(
      "\(group.member) auto-commits \(words(forCommitOf: offsets))"
    )
    group.autoCommit(offsets, as: requests.next(), &effects)
  }

  /// The offsets of a commit, with what the consumer owns and has yet to process.
  func words(forCommitOf offsets: [GroupOffset]) -> Sentence {
    let commit: Sentence = "\(offsets.inWords) in \(group.generation)"
    let owned: Sentence =
      offsets.allSatisfy { claims[$0.partition] != nil }
      ? "" : ", while it owns \(Array(claims.keys).inWords)"
    guard let items = batch?.items, !items.isEmpty else { return commit + owned }
    return "\(commit + owned), with \(items.map(\.record).inWords) polled and not yet processed"
  }

  /// Adds the offsets of partitions that it has given up; it keeps these only under a known bug.
  func withRevoked(_ offsets: [GroupOffset]) -> [GroupOffset] {
    offsets.isEmpty ? [] : offsets + revoked.values.filter { claims[$0.partition] == nil }
  }

  /// Takes note that the coordinator has stored offsets.
  mutating func acknowledge(_ offsets: [GroupOffset], _ effects: inout Effects<Message>) {
    effects.observe(.consumer(.committed(offsets, as: group.member)))
    for offset in offsets where claims[offset.partition]?.done == offset {
      let earlier = claims[offset.partition]?.stored
      claims[offset.partition]?.isCommitted = true
      claims[offset.partition]?.stored = offset
      guard options.rewindsOf1000 > 0, effects.now < options.stallsEnd, let earlier,
        earlier.next < offset.next, effects.choose().below(1_000) < options.rewindsOf1000
      else { continue }
      rewind(to: earlier, &effects)
    }
  }

  /// Seeks back to an earlier commit in order to replay, and commits that offset again.
  private mutating func rewind(to offset: GroupOffset, _ effects: inout Effects<Message>) {
    effects.note("\(group.member) seeks back to \(offset.inWords)")
    // The history has no seek: assigning the partition anew lets its position start afresh.
    recordAssignment(claims.keys.filter { $0 != offset.partition }, &effects)
    recordAssignment(Array(claims.keys), &effects)
    claims[offset.partition] = Claim(
      reader: reader(of: offset.partition, from: offset), done: offset, isCommitted: false)
  }

  /// Takes in a fetch response; without a reset policy, an invalid position is an error.
  mutating func take(_ reply: FetchReply, _ effects: inout Effects<Message>) {
    let partition = reply.partition
    guard let position = claims[partition]?.reader.position,
      let items = claims[partition]?.reader.hear(reply, among: configuration.brokers, &effects)
    else { return }
    claims[partition]?.arrived += items
    guard reset == .error else { return }
    switch reply.content {
    case .outOfRange:
      effects.mark("offset-out-of-range")
      effects.observe(.consumer(.misses(partition, from: position, until: reply.start)))
      failPoll(
        because: "offset \(position) of \(partition) is out of range", seeking: reply.start,
        &effects)
    case .diverging(let common):
      failPoll(
        because: "\(partition) was truncated", seeking: min(position, common.end), &effects)
    case .batches, .beginning, .notLeader: return
    }
  }

  /// Raises an error to the application, which handles it with an explicit seek.
  mutating func failPoll(
    because reason: @autoclosure () -> Sentence, seeking offset: Offset,
    _ effects: inout Effects<Message>
  ) {
    effects.mark("poll-failed")
    effects.note(
      "a poll of \(group.member) fails: \(reason()); the application seeks to offset \(offset)")
    client.invoke("poll", key: .none, input: .list([.list([.keyword("poll")])]), &effects)
    client.complete(.fail, &effects)
  }
}
