import Checking
import Determinism
import Exploration
import Histories
import ProtocolKit
import SystemKit

extension HistoryJudge {
  /// The checker `log`, and what only the final reads and the committed offsets of `topic` can show.
  static func topic(_ declaration: System.Judge, under options: WorkloadOptions) -> HistoryJudge {
    HistoryJudge(
      declaration, by: "log?rebalancing=possible", needsWholeRun: true, of: History.recordsOfTopic
    )
    .amending { assessment, history in
      TopicJudge(all: history.topicOperations, options: options).amend(&assessment)
    }
    .detectingLoss(as: ["lost-write"]).detecting(.duplication, as: ["duplicate"])
    .detecting(
      .reordering, as: ["nonmonotonic-send", "int-nonmonotonic-send", "int-nonmonotonic-poll"],
      unless: ["lost-write", "duplicate"]
    )
    .writing(by: [TopicFunction.send.rawValue, TopicFunction.txn.rawValue])
  }
}

/// Finds the first anomaly of each kind that the checker `log` does not know.
private struct TopicJudge {
  /// A final read that has succeeded, and the values in it.
  private typealias Read = (operation: TopicOperation, values: SortedMap<Int64, Bool>)

  let all: [TopicOperation]
  let options: WorkloadOptions

  func amend(_ assessment: inout Assessment) {
    let reads: [Read] = successes(of: .read).map { read in
      (read, read.records.reduce(into: SortedMap()) { $0[$1.value] = true })
    }
    let lost: [Anomaly] = reads.compactMap(lostWrite).prefix(1).map(\.self)
    // A record that no poll has seen is either lost, or was written after the final read had begun.
    let replaced: [String] = ["unseen"] + lost.map(\.name)
    let offsets: CommittedOffsets = CommittedOffsets(in: all, under: options)
    var anomalies: [Anomaly] = reads.compactMap(tornTransaction).prefix(1) + lost
    anomalies += assessment.harmfulAnomalies.filter { !replaced.contains($0.name) }
    anomalies += [offsets.anomaly, skippedRecord].compactMap(\.self)
    assessment.anomalies = anomalies
    assessment.outcome =
      anomalies.isEmpty ? doubt.map { .unknown(advice: $0) } ?? .valid : .invalid
  }

  private func successes(of function: TopicFunction) -> [TopicOperation] {
    all.filter { $0.function == function && $0.hasSucceeded }
  }

  /// Why a history without anomalies is no evidence.
  private var doubt: String? {
    let writes: [TopicOperation] = all.filter { $0.hasSucceeded && !$0.values.isEmpty }
    guard !writes.isEmpty else { return "no record was acknowledged" }
    guard let read = successes(of: .read).last, writes.allSatisfy({ $0.endsBefore(read) }) else {
      return "no final read succeeded after the last write"
    }
    if let missing = options.topic.requiredFunctions.first(where: { name in
      !all.contains { $0.function.rawValue == name && $0.hasSucceeded }
    }) {
      return "no \(missing) succeeded"
    }
    guard options.topic.hasConsumers, !successes(of: .committed).contains(where: \.isFinal) else {
      return nil
    }
    return "no final read of the committed offsets succeeded"
  }

  /// A record that was acknowledged or polled before a final read, which does not return it.
  private func lostWrite(in read: Read) -> Anomaly? {
    for proof in all where proof.hasSucceeded && proof.endsBefore(read.operation) {
      let shown: [Int64] = proof.values + proof.records.map(\.value)
      for value in shown where !read.values.contains(key: value) {
        // The checker has its own anomalies for a poll of what was aborted or never sent.
        guard let writer = all.first(where: { $0.values.contains(value) }),
          writer.completion != .fail
        else { continue }
        let how: String =
          !writer.hasSucceeded ? "polled" : writer.function == .txn ? "committed" : "acknowledged"
        return Anomaly(
          "lost-write", of: [writer] + (writer.hasSucceeded ? [] : [proof]) + [read.operation],
          saying: "record \(Sentence(records: [value])) was \(how) and then lost: "
            + "the final read does not return it")
      }
    }
    return nil
  }

  /// A transaction of which a final read returns only a part, whatever its client was told.
  private func tornTransaction(in read: Read) -> Anomaly? {
    for transaction in all
    where transaction.function == .txn && transaction.endsBefore(read.operation) {
      let present: [Int64] = transaction.values.filter(read.values.contains(key:))
      let absent: [Int64] = transaction.values.filter { !present.contains($0) }
      guard !present.isEmpty, !absent.isEmpty else { continue }
      let (has, lacks): (Sentence, Sentence) = (
        Sentence(records: present), Sentence(records: absent)
      )
      // The record that is named first is the one that a story follows.
      let words: Sentence =
        switch transaction.completion {
        case .ok:
          "a committed transaction is torn: the final read lacks \(lacks), but returns \(has)"
        case .fail:
          "an aborted transaction is torn: the final read returns \(has), but lacks \(lacks)"
        case .info:
          "a transaction with an unknown outcome is torn: the final read lacks \(lacks), but returns \(has)"
        }
      return Anomaly("torn-transaction", of: [transaction, read.operation], saying: words)
    }
    return nil
  }

  /// A record that is in the log, although the group has gone past it without polling it.
  private var skippedRecord: Anomaly? {
    let polls: [(poll: TopicOperation, records: [TopicOperation.Record])] = successes(of: .poll).map
    { ($0, $0.records) }
    var polled: SortedMap<Int64, Bool> = SortedMap()
    for record in polls.flatMap(\.records) { polled[record.value] = true }
    for record in successes(of: .read).last?.records ?? []
    where !polled.contains(key: record.value) {
      let later: TopicOperation? = polls.first {
        $0.records.contains { $0.partition == record.partition && $0.offset > record.offset }
      }?.poll
      guard let later else { continue }
      let words: Sentence = """
        the consumer group skipped record \(Sentence(records: [record.value])) at offset \
        \(record.offset) of partition \(record.partition): it polled a later record, but never this one
        """
      return Anomaly(
        "group-skip", of: all.filter { $0.values.contains(record.value) } + [later], saying: words)
    }
    return nil
  }
}

extension Sentence {
  /// A list of records by their values, which are its subjects.
  fileprivate init(records values: [Int64]) {
    self.init(
      Sentence.list(values.map(String.init)), about: values.map { Subject("value", name: $0) })
  }
}

extension Anomaly {
  init(_ name: String, of operations: [TopicOperation], saying words: Sentence) {
    self.init(name, operations: operations.map(\.id), text: words.text, about: words.subjects)
  }
}
