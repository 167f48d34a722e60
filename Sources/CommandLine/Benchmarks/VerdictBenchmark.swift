import CheckerAudit
import Checking
import Histories
import OrreryPlatform
import PropertyCheckers

/// A verdict that is known, to measure checkers by.
package struct VerdictBenchmark: Sendable {
  /// Judges once more; false if the verdict is not the known one.
  package typealias Task = () throws -> Bool

  /// What is judged, and how.
  package let name: String
  /// The time that must not be reached, in millions of events of the bare loop.
  package let bar: Double
  /// Makes what is judged, which does not count.
  package let prepare: @Sendable () throws -> Task

  private init(_ name: String, bar: Double, prepare: @escaping @Sendable () throws -> Task) {
    self.name = name
    self.bar = bar
    self.prepare = prepare
  }
}

/// Histories made for the purpose, all of them valid.
extension VerdictBenchmark {
  /// Registers by the generic search, long histories by monitors, and files of transactions.
  package static var generated: [VerdictBenchmark] {
    [
      search(100_000, concurrency: 5, bar: 3.5), search(10_000, concurrency: 10, bar: 1),
      search(1_000, concurrency: 20, bar: 1),
      monitor("register", bar: 20, LargeHistories.register),
      monitor("queue", bar: 20, LargeHistories.queue),
      monitor("stack", bar: 40, LargeHistories.stack),
      monitor("priority-queue", bar: 60, LargeHistories.priorityQueue),
      listAppend,
    ] + ["read-committed", "read-atomic", "causal"].map(sessions)
  }

  /// A million transactions from the bytes of their file, as `orrery check` reads them.
  private static var listAppend: VerdictBenchmark {
    VerdictBenchmark("text, list-append, strict-serializable, 1000000", bar: 100) {
      let bytes = LargeTransactionFiles.listAppend(transactions: 1_000_000, seed: 1).bytes
      let check = Checkers.named("list-append?consistency=strict-serializable").flatMap(
        IsolationCheck.init)
      return {
        HistoryReader.readPacked(bytes, takesWrites: false).flatMap { check?.assess(packed: $0) }?
          .outcome
          == .valid
      }
    }
  }

  /// A million reads and writes of fifty sessions from the bytes of their file, by way of a `History`.
  private static func sessions(at level: String) -> VerdictBenchmark {
    VerdictBenchmark("text, rw-sessions, \(level), 1000000", bar: 40) {
      let bytes = LargeTransactionFiles.sessions(operations: 1_000_000, sessions: 50, seed: 1)
      let checker = Checkers.named("rw-sessions?consistency=\(level)")
      return { try checker?.check(HistoryReader.read(bytes)).outcome == .valid }
    }
  }

  /// A register of unique writes by the generic search, without its monitor.
  private static func search(
    _ operations: Int, concurrency: Int, bar: Double
  ) -> VerdictBenchmark {
    VerdictBenchmark("search, register, \(operations) at \(concurrency)", bar: bar) {
      let history = LargeHistories.register(
        operations: operations, concurrency: concurrency, seed: 1)
      let checker = LinearizabilityChecker(RegisterSpecification())
      return { if case .valid = try checker.check(history) { true } else { false } }
    }
  }

  /// A million operations by a model with its monitor.
  private static func monitor(
    _ model: String, bar: Double,
    _ history:
      @escaping @Sendable (_ operations: Int, _ concurrency: Int, _ seed: UInt64) ->
      History
  ) -> VerdictBenchmark {
    VerdictBenchmark("monitor, \(model), 1000000", bar: bar) {
      let history = history(1_000_000, 10, 1)
      guard let model = Models.named(model) else { return { false } }
      return { if case .valid = try model.check(history) { true } else { false } }
    }
  }
}

/// Files of Porcupine, from the first byte to the verdict.
extension VerdictBenchmark {
  /// Those in a folder of Porcupine's test data.
  package static func recorded(in folder: String) throws -> [VerdictBenchmark] {
    [
      try etcdLogs(in: "\(folder)/jepsen"),
      file("\(folder)/kv/c50-ok.txt", bar: 0.8) {
        LinearizabilityChecker(TextStoreSpecification())
      },
      file("\(folder)/kv/c10-ok.txt", of: "all keys together", bar: 3.5) {
        LinearizabilityChecker(ProductSpecification(TextStoreSpecification()))
      },
    ]
  }

  /// The logs of etcd in a folder, one after the other.
  package static func etcdLogs(in folder: String) throws -> VerdictBenchmark {
    let names = try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    let logs = names.filter { $0.hasSuffix(".log") }.map { "\(folder)/\($0)" }
    return VerdictBenchmark("files, \(logs.count) etcd logs", bar: 0.6) {
      let register = LinearizabilityChecker(RegisterSpecification())
      return {
        for log in logs { _ = try register.check(read(log)) }
        return true
      }
    }
  }

  private static func file(
    _ path: String, of what: String = "key by key", bar: Double,
    by checker: @escaping @Sendable () -> LinearizabilityChecker
  ) -> VerdictBenchmark {
    let name = URL(filePath: path).deletingPathExtension().lastPathComponent
    return VerdictBenchmark("file, kv/\(name), \(what)", bar: bar) {
      let checker = checker()
      return { if case .valid = try checker.check(read(path)) { true } else { false } }
    }
  }

  private static func read(_ path: String) throws -> History {
    try HistoryReader.read([UInt8](Data(contentsOf: URL(filePath: path))))
  }
}
