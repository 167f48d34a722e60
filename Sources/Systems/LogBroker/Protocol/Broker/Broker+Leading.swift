import Determinism
import ProtocolKit

/// How a leader decides what counts, and who is in sync.
extension Broker {
  /// Begins to lead a partition.
  mutating func lead(_ place: Int, _ effects: inout Effects<Message>) {
    let (state, partition) = (replicas[place].state, replicas[place].partition)
    let end = replicas[place].log.end
    effects.mark("leader-elected")
    effects.observe(.leads(partition, state.epoch, replicas[place].log.producers))
    replicas[place].leadership = Leadership(start: end)
    knowFollowers(place, at: effects.now)
    if defects.contains(.lostProducerState) { replicas[place].log.forgetProducers() }
    effects.note(note(ofLeading: place))
    if partition == .groups { takeOverGroups(at: place, &effects) }
    if partition == .transactions { takeOverTransactions(at: place, &effects) }
    advance(place, &effects)
  }

  /// Keeps an eye on the followers that have copies by now, and on no others.
  mutating func knowFollowers(_ place: Int, at now: LocalTime) {
    guard var leadership = replicas[place].leadership else { return }
    let (others, end) = (
      replicas[place].state.replicas.filter { $0 != id }, replicas[place].log.end
    )
    for node in leadership.followers.keys where !others.contains(node) {
      leadership.followers[node] = nil
    }
    for node in others where leadership.followers[node] == nil {
      leadership.followers[node] = Follower(caughtUpAt: now, asked: (now, end))
    }
    replicas[place].leadership = leadership
  }

  /// Leads no longer: what waits may still come to count, which its sender has to find out.
  mutating func stepDown(_ place: Int, _ effects: inout Effects<Message>) {
    effects.mark("leader-stepped-down")
    effects.note(
      """
      \(id) steps down as leader of \(replicas[place].partition)\
      \(about: Subject.leaving(office: replicas[place].partition))
      """)
    let parked = replicas[place].parked
    (replicas[place].leadership, replicas[place].parked) = (nil, [])
    if replicas[place].partition == .groups { coordinator = nil }
    if replicas[place].partition == .transactions { transactions = nil }
    for fetch in parked { turnAway(fetch.request, from: fetch.reader, &effects) }
  }

  /// Counts what every replica in sync has, and those that soon may be (KIP-497), if they are enough (KIP-966).
  mutating func advance(_ place: Int, _ effects: inout Effects<Message>) {
    guard replicas[place].leadership != nil else { return }
    let inSync = replicas[place].state.inSync
    if inSync.count >= configuration.leastInSync {
      let proposed = replicas[place].withLeadership { $0.proposal?.content.members } ?? []
      var reached = replicas[place].log.end
      for node in inSync { reached = min(reached, end(of: node, at: place)) }
      for member in proposed { reached = min(reached, end(of: member.node, at: place)) }
      count(upTo: reached, at: place, &effects)
    }
    tellWriters(place, &effects)
    serve(place, &effects)
  }

  /// Up to where a replica has the log of this leader, for all it knows.
  private func end(of node: NodeID, at place: Int) -> Offset {
    guard node == id else { return replicas[place].leadership?.followers[node]?.end ?? .zero }
    return configuration.flush == .beforeAnswer ? replicas[place].flushed : replicas[place].log.end
  }

  /// Tells somebody something once all records before an offset count.
  mutating func answer(
    _ message: Message, to recipient: NodeID, onceCounted end: Offset, at place: Int
  ) {
    replicas[place].leadership?.answers.append((end, message, recipient))
  }

  /// Answers everyone whose records count by now.
  private mutating func tellWriters(_ place: Int, _ effects: inout Effects<Message>) {
    let watermark = replicas[place].highWatermark
    guard let answers = replicas[place].withLeadership({ $0.answers }),
      answers.contains(where: { $0.until <= watermark })
    else { return }
    replicas[place].leadership?.answers = answers.filter { $0.until > watermark }
    for answer in answers where answer.until <= watermark {
      acknowledge(answer.until, with: answer.message, to: answer.recipient, at: place, &effects)
    }
  }

  /// Who has all records before an offset, for all this leader knows.
  private func holders(of end: Offset, at place: Int) -> [NodeID] {
    replicas[place].state.replicas.filter { node in
      node == id || replicas[place].leadership?.followers[node].map { $0.end >= end } ?? false
    }
  }

  func acknowledge(
    _ end: Offset, with message: Message, to recipient: NodeID, at place: Int,
    _ effects: inout Effects<Message>
  ) {
    let (partition, state) = (replicas[place].partition, replicas[place].state)
    // What coordinators answer says enough.
    if case .produced(let reply) = message, case .written(let base) = reply.outcome {
      effects.note(
        """
        \(id) acknowledges \
        \(replicas[place].log.words(from: base, until: end, of: partition)) to \(recipient) \
        (acks=all): on \(holders(of: end, at: place).asSet), \(note(ofInSyncIn: state)), high \
        watermark \(replicas[place].highWatermark)
        """)
    }
    effects.observe(.acknowledged(partition, until: end, in: state.epoch))
    effects.send(message, to: recipient)
  }

  /// Takes note of what a follower has.
  mutating func note(
    _ request: FetchRequest, of node: NodeID, in epoch: BrokerEpoch, at place: Int,
    _ effects: inout Effects<Message>
  ) {
    guard var follower = replicas[place].withLeadership({ $0.followers[node] }) else { return }
    let logEnd = replicas[place].log.end
    // It is caught up as of when our log ended where its log ends now.
    if request.offset >= logEnd {
      follower.caughtUpAt = effects.now
    } else if request.offset >= follower.asked.end {
      follower.caughtUpAt = max(follower.caughtUpAt, follower.asked.at)
    }
    (follower.broker, follower.end) = (epoch, request.offset)
    follower.asked = (effects.now, logEnd)
    replicas[place].leadership?.followers[node] = follower
    let isInSync = replicas[place].state.inSync.contains(node)
    if !isInSync, isComplete(request.offset, at: place), cluster.isActive(node) {
      propose(replicas[place].state.inSync + [node], at: place, &effects)
    }
    advance(place, &effects)
  }

  /// Whether a log that ends here has everything that counts.
  ///
  /// The watermark of a new leader may lag: all that it began with may have counted.
  private func isComplete(_ end: Offset, at place: Int) -> Bool {
    guard let leadership = replicas[place].leadership else { return false }
    return end >= max(replicas[place].highWatermark, leadership.start)
  }

  /// Does without replicas that are behind for too long, and asks again for what was not decided.
  mutating func review(_ place: Int, _ effects: inout Effects<Message>) {
    serve(place, &effects)
    if let proposal = replicas[place].withLeadership({ $0.proposal }) {
      guard effects.now - proposal.askedAt > configuration.heartbeat * 2 else { return }
      replicas[place].leadership?.proposal?.askedAt = effects.now
      return askController(for: proposal.content, &effects)
    }
    guard let followers = replicas[place].withLeadership({ $0.followers }) else { return }
    let inSync = replicas[place].state.inSync
    let present = inSync.filter { node in
      guard let follower = followers[node] else { return true }
      return effects.now - follower.caughtUpAt <= configuration.replicaLag
    }
    if present != inSync { propose(present, at: place, &effects) }
  }

  /// Wants others to be in sync; both they and those who are must have whatever comes to count meanwhile.
  private mutating func propose(
    _ members: [NodeID], at place: Int, _ effects: inout Effects<Message>
  ) {
    guard let leadership = replicas[place].leadership, leadership.proposal == nil else { return }
    let state = replicas[place].state
    let proposal = InSyncProposal(
      partition: replicas[place].partition, leader: id, epoch: state.epoch, version: state.version,
      members: members.map { node in
        let own = node == id ? epoch : nil
        let known = leadership.followers[node]?.broker
        return .init(node: node, epoch: own ?? known ?? BrokerEpoch(0))
      })
    replicas[place].leadership?.proposal = (proposal, effects.now)
    effects.mark("in-sync-set-changed")
    effects.note(note(of: proposal, at: place))
    askController(for: proposal, &effects)
  }
}
