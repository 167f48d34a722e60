import Determinism
import ProtocolKit

/// How producers, consumers and followers are served.
extension Broker {
  /// Writes what a producer sends, in its turn and once.
  mutating func receive(
    _ request: ProduceRequest, from client: NodeID, _ effects: inout Effects<Message>
  ) {
    let state: PartitionState? = cluster.partitions[request.partition]
    // Kafka's producer sends nothing before its metadata names a leader; this one could not learn that it must wait.
    if request.acknowledgement == .none, incarnation == 0, state?.epoch ?? .zero == .zero {
      return early.append((request, client))
    }
    let leader = state?.leader
    guard let place = place(of: request.partition), replicas[place].leadership != nil else {
      let hint = leader == id ? nil : leader
      return refuse(.notLeader(hint: hint), to: request, of: client, &effects)
    }
    let inSync = replicas[place].state.inSync.count
    if request.acknowledgement == .all, inSync < configuration.leastInSync {
      return refuse(.tooFewInSync, to: request, of: client, &effects)
    }
    let stamp = request.batch.producer
    guard admits(stamp, of: .produce(request), from: client, at: place, &effects) else { return }
    accept(request, from: client, at: place, &effects)
  }

  /// Writes a batch unless it is here, and tells its producer as soon as enough replicas have it.
  mutating func accept(
    _ request: ProduceRequest, from client: NodeID, at place: Int, _ effects: inout Effects<Message>
  ) {
    let base: Offset
    switch verdict(on: request.batch, at: place) {
    case .next:
      base = write(request.batch, to: place, &effects)
      if configuration.connections == .ordered {
        effects.observe(.produce(.appended(request.id, request.partition, client: client)))
      }
    case .repeated(let known):
      effects.mark("batch-repeated")
      effects.note(
        """
        \(id) recognises a retry of \(request.batch.records.inWords), already at \
        \(request.partition.words(from: known, until: known.advanced(by: request.batch.records.count)))
        """)
      base = known
    case .outOfOrder: return refuse(.outOfOrder, to: request, of: client, &effects)
    case .fenced: return refuse(.fenced, to: request, of: client, &effects)
    }
    let answer = Message.produced(ProduceReply(id: request.id, outcome: .written(base)))
    let end = base.advanced(by: request.batch.records.count)
    switch request.acknowledgement {
    case .none: break
    case .leader: promise(answer, to: client, &effects)
    case .all where defects.contains(.leaderAcknowledges):
      acknowledge(end, with: answer, to: client, at: place, &effects)
    case .all: self.answer(answer, to: client, onceCounted: end, at: place)
    }
    advance(place, &effects)
  }

  private func verdict(on batch: RecordBatch, at place: Int) -> ProducerTable.Verdict {
    guard let stamp = batch.producer, !defects.contains(.ignoredSequence) else { return .next }
    let verdict = replicas[place].log.producers.judge(stamp)
    return verdict == .fenced && defects.contains(.unfencedProducer) ? .next : verdict
  }

  /// Writes a batch as the leader of a partition, and returns the offset of its first record.
  mutating func write(
    _ batch: RecordBatch, to place: Int, _ effects: inout Effects<Message>
  ) -> Offset {
    assert(replicas[place].leadership != nil, "only the leader of an epoch gives out its offsets")
    var batch = batch
    batch.base = replicas[place].log.end
    batch.epoch = replicas[place].state.epoch
    batch.written = effects.wallClock
    effects.note(note(ofAppending: batch, at: place))
    append(batch, to: place, &effects)
    return batch.base
  }

  func refuse(
    _ outcome: ProduceReply.Outcome, to request: ProduceRequest, of client: NodeID,
    _ effects: inout Effects<Message>
  ) {
    guard request.acknowledgement != .none else {
      return effects.note(
        "\(id) drops \(request.batch.records.inWords) (\(outcome)), and with acks=none tells nobody"
      )
    }
    effects.send(.produced(ProduceReply(id: request.id, outcome: outcome)), to: client)
  }
}

/// Fetches, which are answered when there is something new.
extension Broker {
  mutating func receive(
    _ request: FetchRequest, from reader: NodeID, _ effects: inout Effects<Message>
  ) {
    guard let place = place(of: request.partition), serves(request, at: place),
      isMeant(request, in: replicas[place].state.epoch), !showsReplacement(request, at: place)
    else { return turnAway(request, from: reader, &effects) }
    if effects.isNarrated, let note = note(ofDiverging: request, from: reader, at: place) {
      effects.note(note)
    }
    replicas[place].parked.removeAll { $0.reader == reader }
    replicas[place].parked.append(
      ParkedFetch(request: request, reader: reader, since: effects.now))
    if case .replica(let broker, _) = request.reader,
      divergence(of: request, at: place) == nil
    {
      note(request, of: reader, in: broker, at: place, &effects)
    }
    serve(place, &effects)
  }

  /// Whether a fetch is for this replica: a follower may show consumers what it knows to count (KIP-392).
  private func serves(_ request: FetchRequest, at place: Int) -> Bool {
    if replicas[place].leadership != nil { return true }
    guard configuration.reads == .anyReplica, case .consumer = request.reader else { return false }
    return replicas[place].state.leader != nil
  }

  /// Whether a follower and this leader are of the same leader epoch, and a consumer of no later one: it
  /// would be told that its log is another one by somebody who was replaced without knowing (KIP-320).
  private func isMeant(_ request: FetchRequest, in current: LeaderEpoch) -> Bool {
    guard case .replica(_, let epoch) = request.reader else { return request.lastEpoch <= current }
    return epoch == current
  }

  /// Whether a consumer's position proves that this leader has been replaced.
  ///
  /// A consumer has seen only committed records, and a cleanly elected leader has all those of earlier epochs.
  /// So one that it lacks was committed by a later leader, even if an earlier one wrote it.
  private func showsReplacement(_ request: FetchRequest, at place: Int) -> Bool {
    guard case .consumer = request.reader, configuration.electionWaiver == nil,
      replicas[place].leadership != nil, !replicas[place].hasSeenUncleanElection,
      let common = divergence(of: request, at: place)
    else { return false }
    return common.end >= replicas[place].log.start
  }

  /// Sends somebody elsewhere.
  func turnAway(
    _ request: FetchRequest, from reader: NodeID, _ effects: inout Effects<Message>
  ) {
    let leader = cluster.partitions[request.partition]?.leader
    let content = FetchReply.Content.notLeader(hint: leader == id ? nil : leader)
    let reply = FetchReply(
      id: request.id, partition: request.partition, content: content, start: .zero,
      highWatermark: .zero)
    effects.send(.fetched(reply), to: reader)
  }

  /// Answers every fetch for which there is something new, or that has waited long enough.
  mutating func serve(_ place: Int, _ effects: inout Effects<Message>) {
    var index: Int = 0
    while index < replicas[place].parked.count {
      let fetch = replicas[place].parked[index]
      let isDue = effects.now - fetch.since >= configuration.fetchWait
      guard let content = content(for: fetch.request, at: place) ?? (isDue ? .batches([]) : nil)
      else {
        index += 1
        continue
      }
      replicas[place].parked.remove(at: index)
      answer(fetch, with: content, at: place, &effects)
    }
  }

  private func answer(
    _ fetch: ParkedFetch, with content: FetchReply.Content, at place: Int,
    _ effects: inout Effects<Message>
  ) {
    let partition = replicas[place].partition
    if case .consumer = fetch.request.reader, case .batches(let batches) = content,
      let last = batches.last
    {
      if replicas[place].leadership == nil { effects.mark("follower-read") }
      // A system that embeds the log tells what its records mean when it reads them.
      if effects.isNarrated, !last.isOpaque {
        effects.note(note(ofReturning: batches[0].base..<last.end, for: fetch, at: place))
      }
      effects.observe(.shown(partition, until: last.end, fetch.request.isolation))
    }
    let reply = FetchReply(
      id: fetch.request.id, partition: partition, content: content,
      start: replicas[place].log.start, highWatermark: replicas[place].highWatermark,
      aborted: fetch.request.isolation == .committed
        ? replicas[place].log.transactions.aborted(from: fetch.request.offset) : [])
    effects.send(.fetched(reply), to: fetch.reader)
  }

  /// What a fetch gets; nil as long as there is nothing new.
  private func content(for request: FetchRequest, at place: Int) -> FetchReply.Content? {
    // A consumer that has seen more than this follower has to wait for it; its log may still end earlier.
    let isBehind = request.offset > replicas[place].highWatermark
    if isBehind, replicas[place].leadership == nil { return nil }
    let common = divergence(of: request, at: place)
    let start = replicas[place].log.start
    if request.offset < start || common.map({ $0.end < start }) ?? false {
      if case .consumer = request.reader { return .outOfRange }
      return .beginning(replicas[place].log.beginning)
    }
    if let common { return .diverging(common) }
    var bound = replicas[place].log.end
    if case .consumer = request.reader, !defects.contains(.readPastWatermark) {
      bound = replicas[place].highWatermark
      if request.isolation == .committed, !defects.contains(.readPastStable) {
        bound = replicas[place].log.transactions.stableEnd(below: bound)
      }
    }
    guard request.offset < bound else { return nil }
    let batches = replicas[place].log.batches(
      from: request.offset, to: bound, atMost: max(configuration.fetchSize, request.wanted))
    return batches.isEmpty ? nil : .batches(batches)
  }

  func divergence(of request: FetchRequest, at place: Int) -> EpochEnd? {
    let common = replicas[place].log.divergence(of: request.offset, after: request.lastEpoch)
    guard let common, defects.contains(.endWithoutEpoch) else { return common }
    // As if it were the end of the epoch that was asked about.
    return common.end < request.offset
      ? EpochEnd(epoch: request.lastEpoch, end: common.end) : nil
  }
}
