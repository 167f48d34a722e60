import Determinism
import Foundation

@testable import OrreryConcurrency

/// Time, randomness and hash order belong to the run.
struct TimeTests {
  @Test func `the injected clock wakes sleepers in order, and cancellation ends a sleep`() {
    let ends = results {
      let (clock, log) = (VirtualClock(), Log())
      let endless = Task { try await clock.sleep(for: .seconds(Int64.max)) }
      try await withThrowingDiscardingTaskGroup { group in
        for hours in [3, 1, 2] {
          group.addTask {
            try await clock.sleep(for: .seconds(3_600 * hours))
            await log.add("\(hours)")
          }
        }
      }
      endless.cancel()
      await #expect(throws: CancellationError.self) { try await endless.value }
      return "\(await log.text) \(clock.now.offset.components.seconds)"
    }
    #expect(ends == ["123 10800"])
  }

  @Test func `the injected generator follows the seed, whatever the schedule`() {
    let draws = [Scheduling.random, .priorities()].map { scheduling in
      results(runs: 20, scheduling) {
        async let first = SimulatedGenerator().next()
        async let second = SimulatedGenerator().next()
        return await [first, second]
      }
    }
    #expect(draws[0] == draws[1] && Set(draws[0].joined()).count == 40)
  }

  @Test(arguments: [true, false])
  func `a loop that polls sees a sleep end`(yields: Bool) {
    let summary = explore(runs: 4) {
      let log = Log()
      Task {
        try await VirtualClock().sleep(for: yields ? .seconds(1) : .milliseconds(10))
        await log.add("done")
      }
      while await log.text.isEmpty { if yields { await Task.yield() } }
    }
    #expect(summary.runs == 4)
  }

  @Test func `finite work does not lose against a long timeout`() {
    let spans = results(runs: 2) {
      let timeout = Task { try await VirtualClock().sleep(for: .seconds(60)) }
      defer { timeout.cancel() }
      for _ in 0..<20_000 { await Task.yield() }
      return VirtualClock().now.offset
    }
    #expect(spans.allSatisfy { $0 < .seconds(1) } && !spans.isEmpty)
  }

  #if os(Linux)
    actor Sleeper {
      func sleep(_ way: Int) async throws { try await TimeTests.sleepForAnHour(way) }
    }

    static func sleepForAnHour(_ way: Int, isolation: isolated (any Actor)? = #isolation)
      async throws
    {
      switch way {
      case 0: try await Task.sleep(for: .seconds(3_600))
      case 1: try await Task.sleep(nanoseconds: 3_600_000_000_000)
      case 2: try await SuspendingClock().sleep(for: .seconds(3_600))
      default: try await Task.sleep(until: .now + .seconds(3_600))
      }
    }

    @Test(arguments: 0..<4)
    func `an hour's sleep is virtual, from an actor, the main actor and a detached task`(way: Int) {
      let spans = results(runs: 10) {
        let (start, date) = (ContinuousClock.now, Date())
        try await Sleeper().sleep(way)
        try await Task { @MainActor in try await Self.sleepForAnHour(way) }.value
        try await Task.detached { try await Self.sleepForAnHour(way) }.value
        let cancelled = Task { try await Self.sleepForAnHour(way) }
        try await Task.sleep(for: .seconds(1))
        cancelled.cancel()
        _ = await cancelled.result
        return [(.now - start) / .seconds(1), Date().timeIntervalSince(date)]
      }
      #expect(spans == [[10_801, 10_801]])
    }

    /// A digest of sleeps, dates, random numbers and the order of a set.
    static func digest(seed: UInt64) -> UInt64 {
      run(seed: seed) {
        await withTaskGroup { group in
          for name in Set(0..<8) {
            group.addTask {
              try? await Task.sleep(for: .milliseconds(Int.random(in: 0..<3)))
              return "\(name) \(Date().timeIntervalSince1970) \(UUID()) \([1, 2, 3].shuffled())"
            }
          }
          for await line in group { Scheduler.required.digest.absorb(line) }
        }
      }.digest.value
    }

    @Test func `parallel runs of a seed have one digest, also in another process`() async {
      let digests = await withTaskGroup { group in
        for _ in 0..<6 { group.addTask { (0..<20).map { _ in Self.digest(seed: 5) } } }
        return await group.reduce(into: Set<UInt64>()) { $0.formUnion($1) }
      }
      let digest: UInt64 = Self.digest(seed: 5)
      #expect(digests == [digest] && Self.digest(seed: 6) != digest)
      await #expect(processExitsWith: .success) { [digest = digest as UInt64] in
        #expect(TimeTests.digest(seed: 5) == digest)
      }
    }
  #endif

  @Test func `ordinary code beside a simulation has real time, randomness and a real main actor`()
    async throws
  {
    let (hasBegun, isDone) = (Shared(false), Shared(false))
    let simulation = Thread {
      _ = run(seed: 1) {
        try await VirtualClock().sleep(for: .seconds(86_400))
        hasBegun.update { $0 = true }
        while !isDone.value { usleep(1_000) }
      }
    }
    simulation.start()
    defer { isDone.update { $0 = true } }
    while !hasBegun.value { try await Task.sleep(for: .milliseconds(1)) }
    let (start, date) = (ContinuousClock.now, Date())
    try await Task.sleep(for: .milliseconds(20))
    #expect(.now - start >= .milliseconds(20) && Date().timeIntervalSince(date) >= 0.02)
    #expect(await Task.detached { UUID() }.value != UUID())
    #expect(await MainActor.run { Scheduler.current == nil })
  }
}
