import Checking
import Determinism
import Exploration
import Histories
import SystemKit

/// What each workload's history is checked for, and which settings promise it.
struct TransactionJudges {
  /// Elle's levels, weakest first.
  private enum Level: String, CaseIterable {
    case readUncommitted = "read-uncommitted"
    case readCommitted = "read-committed"
    case snapshotIsolation = "snapshot-isolation"
    case strongSnapshotIsolation = "strong-snapshot-isolation"
    case serializable
    case strictSerializable = "strict-serializable"

    var judge: System.Judge {
      let summary =
        switch self {
        case .readUncommitted: "No write cycle (G0)."
        case .readCommitted: "No aborted read, intermediate read or circular information flow (G1)."
        case .snapshotIsolation: "Every dependency cycle has two adjacent antidependencies."
        case .strongSnapshotIsolation: "Snapshot isolation, and snapshots respect real time."
        case .serializable: "The dependency graph has no cycle."
        case .strictSerializable: "The dependency graph has no cycle, even with real-time edges."
        }
      return System.Judge(rawValue, summary: summary)
    }

    func implies(_ other: Level) -> Bool {
      let order = Self.allCases
      return order.firstIndex(of: other) ?? 0 <= order.firstIndex(of: self) ?? 0
        && (self, other) != (.serializable, .strongSnapshotIsolation)
    }
  }

  private static let noLostUpdate: System.Judge = System.Judge(
    "no-lost-update", summary: "No two committed increments of a counter return the same value.")
  private static let noReadSkew: System.Judge = System.Judge(
    "no-read-skew", summary: "The balances that an audit reads add up to the total.")
  private static let noWriteSkew: System.Judge = System.Judge(
    "no-write-skew", summary: "Every shift has a doctor on call.")
  private static let noPhantom: System.Judge = System.Judge(
    "no-phantom", summary: "No room has two bookings.")

  static let declarations: [System.Judge] =
    Level.allCases.map(\.judge) + [noLostUpdate, noReadSkew, noWriteSkew, noPhantom]

  let workload: TransactionWorkload
  let concurrency: ConcurrencyControl
  let hasReplicas: Bool

  /// A replica's snapshots are stale, and under SSI its reads take no part in conflict detection.
  private var level: Level? {
    switch concurrency {
    case .none: nil
    case .readCommitted: .readCommitted
    case .snapshot: hasReplicas ? .snapshotIsolation : .strongSnapshotIsolation
    case .ssi: hasReplicas ? .snapshotIsolation : .strictSerializable
    case .twoPhaseLocking, .serial, .optimistic: hasReplicas ? .serializable : .strictSerializable
    }
  }

  private var setting: String { "concurrency: \"\(concurrency.rawValue)\"" }

  /// The judges, with anomalies that lead a story to the statements of their transactions.
  var all: [HistoryJudge] {
    judges.map { judge in
      judge.amending { assessment, history in
        guard let operations = assessment.anomalies.first?.operations else { return }
        assessment.anomalies[0].subjects += operations.map(history.transaction(at:))
      }
    }
  }

  private var judges: [HistoryJudge] {
    let (protection, isSerializable) = (workload.protection, concurrency.isSerializable)
    let hasSnapshots = isSerializable || concurrency == .snapshot
    let hasLocks = concurrency != .none
    let judge: HistoryJudge
    switch workload.kind {
    case .listAppend, .rwRegister: return Level.allCases.map(elleJudge)
    case .mixed, .schedule: return [graphJudge]
    case .counter:
      let isSafe = hasSnapshots || protection == .forUpdate && hasLocks
      judge = HistoryJudge(
        Self.noLostUpdate.name,
        isPromised: isSafe || [.atomic, .compareAndSet].contains(protection)
      ) { ApplicationChecks.lostUpdates(in: $0) }
    case .bank:
      let total = Int64(workload.keys) * TransactionWorkload.balance
      judge = HistoryJudge(
        Self.noReadSkew, by: "bank?total=\(total)&negative-balances=allowed",
        isPromised: hasSnapshots
      ).amending(ApplicationChecks.addTransfers)
    case .onCall:
      judge = HistoryJudge(
        Self.noWriteSkew.name, isPromised: isSerializable || hasLocks && protection != .none
      ) { ApplicationChecks.emptyShifts(in: $0) }
    case .booking:
      judge = HistoryJudge(
        Self.noPhantom.name, isPromised: isSerializable || hasLocks && protection == .materialized
      ) { ApplicationChecks.doubleBookings(in: $0) }
    }
    return [judge.waived(by: setting)]
  }

  private var waiver: String { setting + (hasReplicas ? " with a replica" : "") }

  private var graphJudge: HistoryJudge {
    HistoryJudge(Level.serializable.rawValue, isPromised: level?.implies(.serializable) == true) {
      [concurrency, kind = workload.kind] history in
      guard concurrency != .none else {
        return Assessment(.unknown(advice: "without concurrency control there is no commit order"))
      }
      let assessment = SerializationGraph(history).assessment
      guard kind == .schedule, assessment.outcome != .invalid else { return assessment }
      // A schedule asks about one outcome, which is serializable also if its transactions are independent.
      let isWhole = history.operations.allSatisfy { $0.completion != .info }
      return Assessment(
        isWhole ? .valid : .unknown(advice: "a transaction of the schedule did not end"))
    }.waived(by: waiver)
  }

  /// Only the strongest promised level is checked by default, since it implies the weaker ones.
  private func elleJudge(_ asked: Level) -> HistoryJudge {
    let judge = HistoryJudge(
      asked.judge, by: "\(workload.kind.rawValue)?consistency=\(asked.rawValue)",
      isPromised: asked == level)
    return asked != level && level?.implies(asked) == true
      ? judge.optional : judge.waived(by: waiver)
  }
}

extension History {
  /// The name that notes have for the transaction of an operation; a schedule brings its own.
  func transaction(at id: OperationID) -> Subject {
    guard case .keyword(let name) = operations[id.position].invocation.input else {
      return TransactionID.subject(ofOperation: id.position)
    }
    return Subject("transaction", name: name)
  }
}
