import Foundation
import OrreryConcurrency

/// Prints jobs per CPU second, and the cost of a run relative to the stock runtime; see `scripts/measure/async-speed`.
@Suite(.serialized)
struct ThroughputTests {
  actor Counter {
    var count = 0
    func add() { count += 1 }
  }

  private static var seconds: Double { Double(clock()) / Double(CLOCKS_PER_SEC) }

  private func measure(
    _ name: String, runs: Int, _ body: @escaping @Sendable () async throws -> Void
  ) async throws {
    let start = Self.seconds
    let summary = explore(runs: runs, body)
    let simulated = Self.seconds - start
    #expect(summary.runs == runs)
    for _ in 0..<runs / 10 { try await body() }
    let stock = 10 * (Self.seconds - start - simulated)
    let ratio = String(format: "%.2f", simulated / stock)
    print(
      "bench \(name) \(Int(Double(summary.jobs) / simulated)) \(Int(Double(runs) / simulated)) \(ratio)"
    )
  }

  @Test func actorHops() async throws {
    try await measure("actor-hops", runs: 300) {
      // The optimiser would merge the hops to a single actor.
      let counters = [Counter(), Counter(), Counter()]
      await withDiscardingTaskGroup { group in
        for _ in 0..<4 { group.addTask { for hop in 0..<500 { await counters[hop % 3].add() } } }
      }
    }
  }

  @Test func manyTasks() async throws {
    try await measure("many-tasks", runs: 10) {
      let counter = Counter()
      let tasks = (0..<20_000).map { _ in Task { await counter.add() } }
      for task in tasks { await task.value }
    }
  }

  @Test func sleeps() async throws {
    try await measure("sleeps", runs: 300) {
      try await withThrowingDiscardingTaskGroup { group in
        for _ in 0..<4 {
          group.addTask { for _ in 0..<100 { try await Task.sleep(for: .milliseconds(1)) } }
        }
      }
    }
  }

  @Test func smallRuns() async throws {
    try await measure("small-runs", runs: 30_000) {
      let counter = Counter()
      async let first: Void = counter.add()
      async let second: Void = counter.add()
      _ = await (first, second)
      #expect(await counter.count == 2)
    }
  }
}
