package import Checking
import Determinism
package import Exploration
package import Histories
import PropertyCheckers
import ProtocolKit
package import SystemKit

extension System.Judge {
  fileprivate static let echo: Self = Self("echo", summary: "every echo is answered with its text")
  fileprivate static let uniqueIDs: Self = Self("unique-ids", summary: "no ID is returned twice")
  fileprivate static let set: Self = Self(
    "set-full", summary: "every acknowledged element appears in the last reads, and no other")
  fileprivate static let counter: Self = Self(
    "counter", summary: "final reads return the sum of the acknowledged and of some unknown adds")
  fileprivate static let linearizable: Self = Self(
    "linearizable", summary: "each key behaves as one compare-and-set register")
  fileprivate static let log: Self = Self(
    "log", summary: "offsets are unique and in order, and every acknowledged message is polled")
  fileprivate static let isolation: Self = Self(
    "isolation", summary: "the transactions satisfy every level in consistency_models")
  fileprivate static let stats: Self = Self(
    "stats", summary: "every kind of operation succeeds at least once")
  fileprivate static let okFraction: Self = Self(
    "ok-fraction", summary: "at least the share availability of all operations succeeds")

  /// The properties of all workloads.
  package static let maelstrom: [Self] = [
    .echo, .uniqueIDs, .set, .counter, .linearizable, .log, .isolation, .stats, .okFraction,
  ]
}

/// The checkers behind Maelstrom's verdict.
extension WorkloadOptions {
  /// Drivers see to their final reads themselves, so they need no judge of those.
  package func judges(
    ofFinalReads amend: (@Sendable (inout Assessment, History) -> Void)? = nil
  ) -> [HistoryJudge] {
    let reader = workload.hasFinalPhase && workload != .kafka ? amend : nil
    let judge = reader.map { workloadJudge.amending($0) } ?? workloadJudge
    return [judge, stats] + (availability.map { [okFraction(atLeast: $0)] } ?? [])
      + (workload == .queue ? [.queueDuplicates] : []) + (workload == .jobs ? [.jobDuplicates] : [])
  }

  private var workloadJudge: HistoryJudge {
    switch workload {
    case .echo where isOfDrivers: HistoryJudge(.echo, by: "echo")
    case .echo: HistoryJudge(.echo, by: "echo").amending(Self.demandAnswers)
    case .uniqueIDs: HistoryJudge(.uniqueIDs, by: "unique-ids")
    case .watch: .watch
    case .queue: .queue
    case .topic: .topic(.log, under: self)
    case .jobs: .jobs(under: self)
    case .bank: HistoryJudge(.bank, by: "bank?total=0&negative-balances=allowed")
    case .lock: HistoryJudge(.lock, by: "monotonic")
    case .durableSet: durableSet
    case .broadcast, .growOnlySet:
      HistoryJudge(.set, by: "set-full", needsWholeRun: true, of: History.worstFinalReadLast)
        .detectingLoss(as: ["lost"])
    case .growOnlyCounter, .counter: Self.counter
    case .register:
      HistoryJudge(System.Judge.linearizable.name, isPrefixClosed: true) {
        (history) throws(SpecificationError) in
        Assessment(try LinearizabilityChecker(RegisterSpecification()).check(history))
      }
    case .kafka:
      // After recovery the clients poll every key to its end, so a message that nobody saw is gone.
      HistoryJudge(.log, by: "log?unseen=lost", needsWholeRun: true).amending(Self.allowWriteCycles)
        .amending(Self.demandSends).detectingLoss(as: ["lost-write", "unseen"])
        .detecting(.duplication, as: ["duplicate"]).writing(by: ["send"])
    case .listAppend: isolation(by: "list-append")
    case .readWriteRegister: isolation(by: "rw-register")
    }
  }

  private var durableSet: HistoryJudge {
    var judge: HistoryJudge = HistoryJudge(
      .set, by: "set-full?linearizable=\(isLinearizable ? "yes" : "no")", needsWholeRun: true)
    judge.staleReadWaiver = "clients.linearizable: false"
    return judge.amending { $0.demandWholeFinalReads(in: $1) }.detectingLoss(as: ["lost"])
      .writing(by: ["add"])
  }

  private static func checker(_ name: String) -> Checker {
    guard let checker = Checkers.named(name) else { preconditionFailure("no checker \(name)") }
    return checker
  }

  private static var counter: HistoryJudge {
    HistoryJudge(System.Judge.counter.name, needsWholeRun: true) {
      (history) throws(SpecificationError) in
      guard history.operations.contains(where: { $0.invocation.function == "add" }) else {
        return Assessment(.unknown(advice: "nothing was added"))
      }
      let first = history.operations.first { $0.invocation.input == Request.finalMark }
      let event = first?.invokedAt ?? history.eventCount
      return try checker("convergence?agreement=optional&from=\(event)").check(history)
    }
  }

  /// The first level that is violated, or else the first that is undecided.
  private func isolation(by name: String) -> HistoryJudge {
    let checkers = consistencyModels.map { Self.checker("\(name)?consistency=\($0.rawValue)") }
    return HistoryJudge(System.Judge.isolation.name) { (history) throws(SpecificationError) in
      var all: [Assessment] = []
      for checker in checkers { all.append(try checker.check(history)) }
      return all.first { $0.outcome == .invalid } ?? all.first { $0.outcome != .valid } ?? all[0]
    }
  }

  @Sendable private static func demandAnswers(of assessment: inout Assessment, in history: History)
  {
    let place = history.operations.firstIndex { $0.completedAt != nil && !$0.hasSucceeded }
    guard let place else { return }
    let text = "the echo of \(history.operations[place].invocation.input) timed out or failed"
    assessment.outcome = .invalid
    assessment.anomalies.append(Anomaly("no-echo", operations: [OperationID(place)], text: text))
  }

  /// Maelstrom does not ask that offsets follow the order of sends in real time.
  @Sendable private static func allowWriteCycles(
    in assessment: inout Assessment, of history: History
  ) {
    guard assessment.outcome == .invalid else { return }
    assessment.anomalies.removeAll { $0.name.hasPrefix("G0") }
    if assessment.anomalies.isEmpty { assessment.outcome = .valid }
  }

  @Sendable private static func demandSends(of assessment: inout Assessment, in history: History) {
    // The final `assign` succeeds without a node, so it proves nothing.
    let hasSent = history.operations.contains {
      $0.hasSucceeded && $0.invocation.function == "send"
    }
    if assessment.outcome == .valid, !hasSent {
      assessment.outcome = .unknown(advice: "no message was sent")
    }
  }

  /// A few tries may all fail at a correct node, above all those of `cas`; that leaves the run undecided.
  private var stats: HistoryJudge {
    let advice: String = isOfDrivers ? "; if the server has none, set clients.cas to false" : ""
    return HistoryJudge(System.Judge.stats.name, needsWholeRun: true) { history in
      var kinds: SortedMap<String, (tries: Int, hasSucceeded: Bool)> = SortedMap()
      // Only one client drains, and its server may be gone; `total-queue` is undecided then.
      for operation in history.operations
      where operation.asksNodes && operation.invocation.function != "drain" {
        let old = kinds[operation.invocation.function] ?? (0, false)
        kinds[operation.invocation.function] = (
          old.tries + 1, old.hasSucceeded || operation.hasSucceeded
        )
      }
      let never = kinds.filter { !$0.value.hasSucceeded }
      guard !never.isEmpty else { return Assessment(.valid) }
      let tries: Int = never.reduce(0) { $0 + $1.value.tries }
      let text: String = "no \(Sentence.list(never.map(\.key), with: "or")) succeeded"
      guard
        never.count == kinds.count && tries >= 10
          || never.contains(where: { $0.value.tries >= ($0.key == "cas" ? 30 : 10) })
      else { return Assessment(.unknown(advice: text)) }
      let first: Int? = history.operations.firstIndex { $0.invocation.function == never[0].key }
      let anomaly = Anomaly(
        "never-succeeds", operations: first.map { [OperationID($0)] } ?? [],
        text: "\(text) in \(tries) tries" + (never.map(\.key) == ["cas"] ? advice : ""))
      return Assessment(.invalid, anomalies: [anomaly])
    }
  }

  private func okFraction(atLeast share: Ratio) -> HistoryJudge {
    let hasSweep: Bool = isOfDrivers && workload.hasSweep
    return HistoryJudge(System.Judge.okFraction.name, needsWholeRun: true) { history in
      // The many reads at the end are repeated until they succeed, and would raise the share.
      let sweep: Int =
        hasSweep ? history.operations.reversed().prefix(while: \.isSuccessfulRead).count : 0
      let all = history.operations.dropLast(sweep).enumerated().filter { $1.asksNodes }
      let others = all.filter { !$1.hasSucceeded }
      let count = all.count - others.count
      guard
        UInt128(count) * UInt128(share.denominator) < UInt128(all.count) * UInt128(share.numerator)
      else { return Assessment(.valid) }
      let text = "only \(count) of \(all.count) operations succeeded"
      let first = others.prefix(1).map { OperationID($0.offset) }
      return Assessment(
        .invalid, anomalies: [Anomaly("unavailable", operations: first, text: text)])
    }
  }
}

extension Operation {
  package var hasSucceeded: Bool { if case .ok = completion { true } else { false } }

  fileprivate var isSuccessfulRead: Bool {
    hasSucceeded
      && (invocation.function == "read"
        || invocation.function == "txn" && invocation.input.writtenKeys.isEmpty)
  }

  /// False for a consumer's own restart, and for what the workers of jobs report.
  fileprivate var asksNodes: Bool {
    invocation.function != "crash" && JobEvent(rawValue: invocation.function) == nil
  }
}
