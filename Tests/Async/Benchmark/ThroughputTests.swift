import Foundation
import OrreryConcurrency

/// Prints jobs per CPU second; `scripts/bench-async` runs it and compares with the goals.
@Suite(.serialized, .enabled(if: ProcessInfo.processInfo.environment["ORRERY_BENCH"] != nil))
struct ThroughputTests {
  actor Counter {
    var count = 0
    func add() { count += 1 }
  }

  private func measure(
    _ name: String, runs: Int, _ body: @escaping @Sendable () async throws -> Void
  ) {
    let start = clock()
    let summary = explore(runs: runs, body)
    let seconds = Double(clock() - start) / Double(CLOCKS_PER_SEC)
    #expect(summary.runs == runs)
    print("bench \(name) \(Int(Double(summary.jobs) / seconds)) \(Int(Double(runs) / seconds))")
  }

  @Test func actorHops() {
    measure("actor-hops", runs: 100) {
      let counter = Counter()
      await withDiscardingTaskGroup { group in
        for _ in 0..<4 { group.addTask { for _ in 0..<500 { await counter.add() } } }
      }
    }
  }

  @Test func sleeps() {
    measure("sleeps", runs: 100) {
      try await withThrowingDiscardingTaskGroup { group in
        for _ in 0..<4 {
          group.addTask { for _ in 0..<100 { try await Task.sleep(for: .milliseconds(1)) } }
        }
      }
    }
  }

  @Test func smallRuns() {
    measure("small-runs", runs: 10_000) {
      let counter = Counter()
      async let first: Void = counter.add()
      async let second: Void = counter.add()
      _ = await (first, second)
      #expect(await counter.count == 2)
    }
  }
}
