import Determinism
import Histories
import ProtocolKit

/// What the application does with records: one after the other, each until it has taken effect.
extension Consumer {
  /// Whether offsets are committed before their records take effect.
  private var commitsFirst: Bool {
    options.commit == .beforeProcessing || options.defects.contains(.commitsBeforeProcessing)
  }

  /// Whether it can take more: who has to speak to the group about a batch needs to be free to do so.
  private var isReady: Bool {
    guard commitsFirst || session != nil else { return true }
    return group.open == nil && session?.isIdle ?? true
  }

  /// Takes some records of one partition.
  mutating func beginBatch(_ effects: inout Effects<Message>) {
    let ready = claims.filter { !$0.value.arrived.isEmpty }.map(\.key)
    guard !ready.isEmpty, isReady else { return }
    let partition = ready[Int(effects.choose().below(UInt64(ready.count)))]
    let items = (claims[partition]?.arrived ?? []).prefix(options.pollRecords)
    claims[partition]?.arrived.removeFirst(items.count)
    batch = Batch(partition: partition, items: items)
    client.invoke("poll", key: .none, input: .list([.list([.keyword("poll")])]), &effects)
    client.complete(.ok(.polled([(partition, Array(items))])), &effects)
    if let first = items.first, let last = items.last {
      effects.note(
        """
        \(group.member) polls \(items.map(\.record).inWords) at \
        \(partition.words(from: first.offset, until: last.offset.advanced(by: 1)))
        """)
      effects.observe(.consumer(.polls(partition, from: first.offset)))
    }
    if handsOff, let last = items.last {
      claims[partition]?.done = last.next(in: partition)
      claims[partition]?.isCommitted = false
    }
    guard commitsFirst, let last = items.last else { return beginRecord(&effects) }
    commit([last.next(in: partition)], &effects)
  }

  /// Works on the next record; back to the poll loop if there is none.
  mutating func beginRecord(_ effects: inout Effects<Message>) {
    guard let item = batch?.items.first else {
      if session != nil { return writeResults(&effects) }
      batch = nil
      return poll(&effects)
    }
    var work = options.work
    if effects.now < options.stallsEnd,
      effects.choose().below(1_000) < options.stallsOf1000
    {
      work = options.stall
      effects.mark("poll-stalled")
      effects.note("\(group.member) stalls while processing record \(intent: item.record.intent)")
    }
    effects.setTimer(Timer.work, after: work)
  }

  /// Asks the sink to let the record take effect.
  mutating func applyRecord(_ effects: inout Effects<Message>) {
    if session != nil { return addResult(&effects) }
    guard let batch, let item = batch.items.first, let sink = configuration.sink else { return }
    let id = requests.next()
    var request = SinkRequest(id: id, intent: item.record.intent)
    switch options.effect {
    case .payments where !options.defects.contains(.noKey):
      let attempt = options.defects.contains(.keyPerAttempt) ? id.number : 0
      request.key = IdempotencyKey(intent: item.record.intent, attempt: attempt)
    case .transaction where !options.defects.contains(.offsetOutside):
      request.place = item.next(in: batch.partition)
    // Nothing by which it could be recognised.
    case .counter, .payments, .transaction, .results: break
    }
    effects.note("\(group.member) asks the sink to \(request.inWords)")
    effect = id
    effects.setTimer(Timer.sink, after: options.timeout)
    effects.send(.apply(request), to: sink)
  }

  /// Asks again, unless that could let the record take effect twice although it must not.
  mutating func missAnswer(_ effects: inout Effects<Message>) {
    effects.mark("effect-unanswered")
    effects.note(
      """
      \(group.member) times out waiting for the sink to apply \
      \((batch?.items.prefix(1) ?? []).map(\.record).inWords)
      """)
    if commitsFirst, options.effect == .counter { return finishRecord(&effects) }
    applyRecord(&effects)
  }

  /// Goes on to the next record.
  mutating func finishRecord(_ effects: inout Effects<Message>) {
    effect = nil
    effects.cancelTimer(Timer.sink)
    guard let partition = batch?.partition, let item = batch?.items.popFirst() else { return }
    if session != nil {
      batch?.done = item.next(in: partition)
    } else if !commitsFirst, !handsOff {
      claims[partition]?.done = item.next(in: partition)
      claims[partition]?.isCommitted = false
    }
    beginRecord(&effects)
  }
}

extension PartitionReader.Item {
  /// The place behind the record.
  func next(in partition: PartitionID) -> GroupOffset {
    GroupOffset(partition, next: offset.advanced(by: 1), epoch: epoch)
  }
}
