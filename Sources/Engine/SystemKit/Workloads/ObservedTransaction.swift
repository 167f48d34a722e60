import Checking
public import Determinism
import Histories
import PropertyCheckers

/// A committed transaction with the versions that it read and wrote, as a system's invariants observed them.
///
/// It lets the isolation checker judge a system whose clients cannot see versions.
public struct ObservedTransaction: Sendable {
  /// A version of a key, by a number that no other version of that key has.
  public typealias Version = (key: UInt64, number: UInt64)

  /// What the isolation checker says about some transactions.
  public enum Verdict: Sendable {
    /// The level holds.
    case holds
    /// Nothing depends on anything, or the search gave up.
    case undecided
    /// The most severe anomaly, by its name and in words.
    case violated(name: String, detail: Sentence)
  }

  /// The name of the transaction in the system's notes and in descriptions of anomalies.
  public let name: Subject
  /// The versions that it read; the number 0 stands for the initial state.
  public var reads: [Version] = []
  /// The versions that it installed.
  public var writes: [Version] = []

  /// Creates a transaction that has done nothing.
  public init(_ name: Subject) { self.name = name }
}

extension [ObservedTransaction] {
  /// Judges the transactions at one of Elle's levels that knows neither sessions nor real time.
  public func isolation(at level: String) -> ObservedTransaction.Verdict {
    guard let checker = Checkers.named("rw-register?consistency=\(level)") else {
      preconditionFailure("no isolation level \(level)")
    }
    var history = History()
    for (number, transaction) in enumerated() {
      let steps = Value.list(
        transaction.reads.map { Self.step("r", on: $0) }
          + transaction.writes.map { Self.step("w", on: $0) })
      let call = Invocation(process: ProcessID(Int64(number)), function: "txn", input: steps)
      history.complete(history.invoke(call), as: .ok(steps))
    }
    do throws(SpecificationError) {
      let assessment = try checker.check(history, limits: .forOneRun)
      guard let anomaly = assessment.anomalies.first else {
        return assessment.outcome == .valid ? .holds : .undecided
      }
      return .violated(name: anomaly.name, detail: detail(of: anomaly))
    } catch {
      let name = self[Int(error.operation.invocation.process.number)].name
      return .violated(
        name: "duplicate-version", detail: "transaction \(name) installed a version that exists")
    }
  }

  private static func step(_ name: String, on version: ObservedTransaction.Version) -> Value {
    let value: Value =
      version.number == 0 ? .none : .integer(Int64(truncatingIfNeeded: version.number))
    return .list([.keyword(name), .integer(Int64(truncatingIfNeeded: version.key)), value])
  }

  /// Describes an anomaly with the system's own names for the transactions, and with each value called a version.
  private func detail(of anomaly: Anomaly) -> Sentence {
    let text: String = anomaly.structuredText.text { reference in
      switch reference {
      case .transaction(let operation): self[operation.position].name.description
      case .keyValue(let number): "version \(number)"
      case .event, .events, .process, .finalRead: nil
      }
    }
    return Sentence(
      "\(anomaly.name): \(text)",
      about: anomaly.operations.map { self[$0.position].name }
        + anomaly.subjects.filter { $0.kind == "key" })
  }
}
