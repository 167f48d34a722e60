import Determinism
import Exploration
import Histories
import ProtocolKit
import SystemKit

/// What is asked about the records that clients wrote and read.
enum LogJudges {
  static let intactLog = System.Judge(
    "log", summary: "Nothing is lost, repeated or out of order in any partition.")
  static let uniqueOffsets = System.Judge(
    "unique-ids", summary: "No offset of a partition is given to two records.")
  static let growingOffsets = System.Judge(
    "monotonic", summary: "A reader of a partition never goes back.")

  static let all = [intactLog, uniqueOffsets, growingOffsets]

  /// The functions that producers and consumers record.
  static let functions: [String] = ["send", "poll", "txn", "assign"]

  /// Those of them that write records.
  static let writes: [String] = ["send", "txn"]

  /// The anomalies by which the checker `log` shows a lost record.
  private static let losses: [String] = ["lost-write", "inconsistent-offsets"]

  /// The settings by which the log may lose or delete a record that was acknowledged.
  static func lossySettings(of workload: LogWorkload, on brokers: BrokerConfiguration) -> [String] {
    let acks = workload.acknowledgement == .all ? nil : workload.lossySetting
    return [acks, brokers.cleaningWaiver, brokers.electionWaiver].compactMap(\.self)
  }

  /// Settings of which any may be the cause; nil for none.
  static func either(_ settings: [String]) -> String? {
    settings.isEmpty ? nil : Sentence.list(settings, with: "or")
  }

  /// The judges; the log promises the first, which implies the others.
  static func judges(of workload: LogWorkload, on brokers: BrokerConfiguration) -> [HistoryJudge] {
    let isolation = workload.seesNothingAborted ? nil : "isolation: \"read-uncommitted\""
    let groupReadsAborted =
      brokers.hasGroup && workload.transactions == .on
      && brokers.consumers.isolation == .uncommitted
    let waiver =
      brokers.lossySetting ?? workload.lossySetting ?? isolation
      ?? (groupReadsAborted ? "consumers.isolation: \"read-uncommitted\"" : nil)
    let isUnacknowledged = workload.acknowledgement == .none
    // Cleaning deletes on purpose, and without acknowledgements nothing is promised to a producer.
    let showsLosses = brokers.cleaning.keepsAll && workload.acknowledgement != .none
    let repeats = workload.repeatingSetting ?? brokers.electionWaiver
    return [
      // Consumers make no final polls here, so the rules look for a lost tail in the brokers' logs.
      HistoryJudge(intactLog, by: "log?unseen=allowed", isPromised: waiver == nil) { history in
        if isUnacknowledged {
          return history.translated { operation, _ in operation.withoutAcknowledgement }
        }
        let origins = history.operations.indices.filter {
          functions.contains(history.operations[$0].invocation.function)
        }.map { OperationID($0) }
        return (history.selecting(origins), origins)
      }.waived(by: waiver ?? "")
        .writing(by: writes)
        .detecting(
          .loss, as: showsLosses ? losses : [],
          allowedBy: either(lossySettings(of: workload, on: brokers))
        )
        .detecting(.duplication, as: ["duplicate"], allowedBy: repeats)
        .detecting(
          .reordering, as: ["nonmonotonic-send", "int-nonmonotonic-send"], allowedBy: repeats,
          unless: losses),
      HistoryJudge(uniqueOffsets, by: "unique-ids", isPromised: false) {
        $0.translated { operation, _ in operation.offsets }
      }.optional,
      HistoryJudge(growingOffsets, by: "monotonic?order=process", isPromised: false) {
        $0.translated { operation, _ in operation.positions }
      }.optional,
    ]
  }
}

extension Operation {
  /// The operation where no broker answers a send.
  ///
  /// Such a send returns while its records are in flight. Taken as `ok`, it would claim that they precede
  /// everything that begins later, and the checker would find cycles that are none.
  fileprivate var withoutAcknowledgement: [Translation] {
    guard LogJudges.functions.contains(invocation.function) else { return [] }
    return [
      Translation(
        invocation.function, by: self, input: invocation.input,
        completion: invocation.function == "send" ? .info : completion)
    ]
  }

  /// The records that were written, by partition and offset.
  fileprivate var offsets: [Translation] {
    guard case .ok(let result) = completion, ["send", "txn"].contains(invocation.function) else {
      return []
    }
    return result.items.map(\.items).compactMap { sent in
      guard sent.count == 3, let offset = sent[2].items.first, offset != .none else { return nil }
      return Translation("generate", by: self, completion: .ok(.list([sent[1], offset])))
    }
  }

  /// How far a reader has come in each partition of which it has read something.
  fileprivate var positions: [Translation] {
    guard case .ok(let result) = completion, invocation.function == "poll" else { return [] }
    return result.items.flatMap { $0.items.last?.items ?? [] }.map(\.items).compactMap { answer in
      guard let partition = answer.first, let last = answer.last?.items.last?.items.first else {
        return nil
      }
      return Translation("read", by: self, key: partition, completion: .ok(last))
    }
  }
}
