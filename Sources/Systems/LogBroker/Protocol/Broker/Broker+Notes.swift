import Determinism
import ProtocolKit

/// What a broker did and saw, for stories; none of this runs unless the run is narrated.
extension Broker {
  func note(ofRecovering replica: Replica) -> Sentence {
    """
    \(id) recovers \(replica.partition) from disk: log end offset \(replica.log.end), \
    high watermark \(replica.highWatermark)\(about: end(of: replica))
    """
  }

  private func end(of replica: Replica) -> Subject {
    replica.partition.subject(endingAt: replica.log.end, on: id)
  }

  func note(ofLeading place: Int) -> Sentence {
    let replica = replicas[place]
    let count = replica.log.producers.count
    return """
      \(id) becomes leader of \(replica.partition) in epoch \(replica.state.epoch): ISR \
      \(replica.state.inSync.asSet), log end offset \(replica.log.end), high watermark \
      \(replica.highWatermark), sequence numbers of \
      \(count, of: "producer")\(about: end(of: replica))\
      \(about: Subject.taking(office: replica.partition))
      """
  }

  /// Call it before the log is truncated.
  func note(ofTruncationTo end: Offset, at place: Int) -> Sentence {
    let (log, partition) = (replicas[place].log, replicas[place].partition)
    let kept = min(end, log.batches(from: end, to: log.end, atMost: 1).first?.base ?? end)
    return """
      \(id) truncates its log to offset \(kept), with its high watermark at \
      \(replicas[place].highWatermark), and drops \
      \(log.words(from: kept, until: log.end, of: partition))
      """
  }

  func note(ofInSyncIn state: PartitionState) -> Sentence {
    let others: [NodeID] = state.replicas.filter { !state.inSync.contains($0) }
    return others.isEmpty
      ? "ISR \(state.inSync.asSet)" : "ISR \(state.inSync.asSet), out of sync \(others.asSet)"
  }

  func note(of proposal: InSyncProposal, at place: Int) -> Sentence {
    let replica = replicas[place]
    let (old, new) = (replica.state.inSync, proposal.members.map(\.node))
    let change: Sentence = "the ISR of \(replica.partition) from \(old.asSet) to \(new.asSet)"
    guard let added = proposal.members.first(where: { !old.contains($0.node) }) else {
      return "\(id) asks the controller to shrink \(change)"
    }
    let end = replica.leadership?.followers[added.node]?.end ?? .zero
    return """
      \(id) asks the controller to expand \(change): \(added.node) fetched from offset \
      \(end) with broker epoch \(added.epoch.number)
      """
  }

  /// Call it before the batch is appended, while the producer's state is what the leader judged by.
  func note(ofAppending batch: RecordBatch, at place: Int) -> Sentence {
    let (log, partition) = (replicas[place].log, replicas[place].partition)
    let offsets = partition.words(from: batch.base, until: batch.end)
    if let end = batch.marker, let producer = batch.producer?.id {
      let records = log.openRecords(of: producer)
      return """
        \(id) writes the \(end.outcome.markerName) marker of \
        \(producer.transaction(in: end.epoch)) at \(offsets); it covers \(records.inWords)
        """
    }
    if case .transaction? = batch.records[0].value {
      return batch.records.dropFirst().reduce(
        "transaction coordinator \(id) logs that \(state(in: batch.records[0]))"
      ) { "\($0); \(state(in: $1))" }
    }
    let appends: Sentence = "\(id) appends \(batch.records.inWords) at \(offsets)"
    guard let stamp = batch.producer else { return appends }
    let source: Sentence =
      stamp.transactional == nil
      ? "from \(stamp.id.description)" : "in \(stamp.id.transaction(in: stamp.epoch))"
    return """
      \(appends), \(source), sequence \
      \(stamp.sequence)\(surprise(in: stamp, for: log.producers))
      """
  }

  /// A transaction that the coordinator aborts, about its records as far as this broker has them.
  func note(ofTimeoutIn state: TransactionState) -> Sentence {
    let producer = state.producer.producer
    let records: [Record] = replicas.flatMap { $0.log.openRecords(of: producer) }
    let name = producer.transaction(in: state.last?.epoch ?? state.epoch)
    return "\(name) times out at coordinator \(id)" + Sentence("", about: records.inWords.subjects)
  }

  private func state(in record: Record) -> Sentence {
    if case .transaction(let state) = record.value { state.inWords } else { "" }
  }

  /// What the leader knew of the producer, unless the batch simply continues from there.
  private func surprise(in stamp: ProducerStamp, for producers: ProducerTable) -> Sentence {
    let epoch = producers.epoch(of: stamp.id)
    guard let next = producers.nextSequence(of: stamp.id), epoch >= stamp.epoch else {
      return stamp.sequence == 0 ? "" : "; it has no sequence number for that producer epoch"
    }
    if epoch > stamp.epoch { return "; it has already seen epoch \(epoch.number) of \(stamp.id)" }
    return next == stamp.sequence ? "" : "; the next in order is sequence \(next)"
  }

  /// The comparison of leader epochs behind a fetch; nil if the fetcher's log is a prefix of this one.
  func note(ofDiverging request: FetchRequest, from reader: NodeID, at place: Int) -> Sentence? {
    guard replicas[place].leadership != nil,
      let common = replicas[place].log.divergence(of: request.offset, after: request.lastEpoch)
    else { return nil }
    let answer = divergence(of: request, at: place).map {
      "answers that epoch \($0.epoch) has end offset \($0.end)"
    }
    let next = request.partition.subject(at: request.offset)
    return """
      \(reader) fetches \(request.partition) from offset \(request.offset)\(about: next), \
      after a record of leader epoch \(request.lastEpoch); in the log of \(id), the latest \
      epoch up to that is \(common.epoch.number), with end offset \(common.end). \(id) \
      \(answer ?? "reports no divergence")
      """
  }

  func note(ofReturning offsets: Range<Offset>, for fetch: ParkedFetch, at place: Int) -> Sentence {
    let replica = replicas[place]
    let records = replica.log.words(
      from: offsets.lowerBound, until: offsets.upperBound, of: replica.partition)
    let stable = replica.log.transactions.stableEnd(below: replica.highWatermark)
    let isPlain = stable == replica.highWatermark && fetch.request.isolation == .uncommitted
    let isolation =
      isPlain ? "" : ", last stable offset \(stable), \(fetch.request.isolation.level)"
    let aborted =
      fetch.request.isolation == .committed
      ? replica.log.transactions.aborted(from: fetch.request.offset) : []
    let batches = replica.log.batches(from: offsets.lowerBound, to: offsets.upperBound)
    let hidden: [Record] = batches.filter { batch in
      guard batch.marker == nil, let stamp = batch.producer else { return false }
      return aborted.contains { $0.id == stamp.id && $0.epoch == stamp.epoch }
    }.flatMap(\.records)
    let remark: Sentence = hidden.isEmpty ? "" : ", and flags \(hidden.inWords) as aborted"
    return """
      \(id) returns \(records) to \(fetch.reader) (high watermark \
      \(replica.highWatermark)\(isolation))\(remark)
      """
  }
}
