import Determinism
import Foundation

@testable import OrreryConcurrency

/// The seed reaches every order that Swift allows, and no other.
struct ScheduleTests {
  @Test func `a reentrancy bug is found by many seeds, and each repeats its run`() throws {
    let body: @Sendable () async throws -> Void = {
      if await Account.afterTwoWithdrawals() < 0 { throw Wrong() }
    }
    let failing = failingSeeds(of: 1_000, .random, body)
    #expect((300..<1_000).contains(failing.count))
    let seed = try #require(failing.first)
    let replays = (0..<100).map { _ in run(seed: seed, .random, body) }
    #expect(replays.allSatisfy { $0.failure != nil && $0.digest == replays[0].digest })
  }

  @Test(arguments: [Scheduling.random, .priorities(), .exhaustive])
  func `its fix passes`(scheduling: Scheduling) {
    let runs = if case .exhaustive = scheduling.kind { 100_000 } else { 2_000 }
    #expect(
      results(runs: runs, scheduling) { await Account.afterTwoWithdrawals(checkingAgain: true) }
        == [20])
  }

  @MainActor final class SearchField {
    var shown = ""

    func type(_ query: String) -> Task<Void, Never> {
      Task { shown = await Self.lookUp(query) }
    }

    nonisolated static func lookUp(_ query: String) async -> String {
      await Task.yield()
      return query
    }
  }

  @Test func `a stale result can overwrite a fresh one on the main actor`() {
    let shown = results { @MainActor in
      let field = SearchField()
      for task in [field.type("a"), field.type("ab")] { await task.value }
      return field.shown
    }
    #expect(shown == ["a", "ab"])
  }

  actor Counter {
    var count = 0

    func read() async -> Int { count }

    func increment() async {
      let before = await read()
      // More hops than a task on the pool may make in one job.
      for _ in 0..<150 { _ = await read() }
      count = before + 1
    }
  }

  @Test func `calls within one actor do not suspend`() {
    let counts = results(runs: 200) {
      let counter = Counter()
      await withTaskGroup { group in
        for _ in 0..<3 { group.addTask { await counter.increment() } }
      }
      return await counter.count
    }
    #expect(counts == [3])
  }

  @MainActor final class Model {
    var text = ""

    func read() async -> String { text }
    func add(_ piece: String) async { text = await read() + piece }
  }

  @Test func `tasks for the main actor start in order, and calls within it do not suspend`() {
    let texts = results(runs: 2_000) {
      let model = Model()
      let tasks = ["a", "b", "c"].map { piece in Task { @MainActor in await model.add(piece) } }
      for task in tasks { await task.value }
      return await MainActor.run { MainActor.assumeIsolated { model.text } }
    }
    #expect(texts == ["abc"])
  }

  @Test func `tasks that an actor starts on itself run in order`() {
    @Sendable func start(on log: isolated Log) async -> String {
      let tasks = ["a", "b", "c"].map { piece in Task { log.add(piece) } }
      for task in tasks { await task.value }
      return log.text
    }
    #expect(results(runs: 500) { await start(on: Log()) } == ["abc"])
  }

  @Test func `a new task can overtake the one that started it`() {
    let texts = results {
      let log = Log()
      let task = Task.detached { await log.add("child") }
      await log.add("parent")
      await task.value
      return await log.text
    }
    #expect(texts == ["childparent", "parentchild"])
  }

  @Sendable static func twoTasksOfThreeSteps() async -> String {
    let log = Log()
    async let first: Void = { for _ in 0..<3 { await log.add("a") } }()
    async let second: Void = { for _ in 0..<3 { await log.add("b") } }()
    _ = await (first, second)
    return await log.text
  }

  @Test func `two tasks of three steps have all twenty orders`() {
    #expect(results(runs: 600, .random, of: Self.twoTasksOfThreeSteps).count == 20)
  }

  @Test func `a bound on preemptions bounds the orders`() {
    let orders = [0, 1, 5].map {
      results(.exhaustive(preemptions: $0), of: Self.twoTasksOfThreeSteps)
    }
    #expect(orders[0] == ["aaabbb", "bbbaaa"])
    #expect(orders[0].isStrictSubset(of: orders[1]) && orders[1].count < 20)
    #expect(orders[2].count == 20)
  }

  @Test func `priorities let one task get far ahead, which random picks do not`() {
    let body: @Sendable () async throws -> Void = {
      let log = Log()
      async let slow: Void = log.add("!")
      for _ in 0..<30 { await log.add(".") }
      await slow
      if await log.text.hasSuffix("!") { throw Wrong() }
    }
    #expect(failingSeeds(of: 200, .random, body).isEmpty)
    #expect(failingSeeds(of: 200, .priorities(depth: 1), body).count > 50)
  }

  @Test func `hundreds of tasks that poll do not starve the one for which they wait`() {
    let summary = explore(runs: 6) {
      let isSet = Shared(false)
      await withDiscardingTaskGroup { group in
        for number in 0..<400 {
          group.addTask {
            if number == 300 { isSet.update { $0 = true } }
            while !isSet.value { await Task.yield() }
          }
        }
      }
    }
    #expect(summary.hasPassed)
  }

  @Test func `a lock does not make two awaits atomic`() {
    final class Store: Sendable {
      let state = Shared(0)
      func get() async -> Int { state.value }
      func set(_ value: Int) async { state.update { $0 = value } }
    }
    let counts = results {
      let store = Store()
      async let first: Void = store.set(store.get() + 1)
      async let second: Void = store.set(store.get() + 1)
      _ = await (first, second)
      return await store.get()
    }
    #expect(counts == [1, 2])
  }

  final class Turnstile: @unchecked Sendable {
    private let mutex = NSRecursiveLock()
    private(set) var (inside, most) = (0, 0)

    private func enter() {
      mutex.lock()
      inside += 1
      most = max(most, inside)
    }

    func pass() async {
      enter()
      await withUnsafeContinuation { continuation in
        inside -= 1
        mutex.unlock()
        continuation.resume()
      }
    }
  }

  @Test func `a lock may be held into the body of a continuation`() {
    let most = results(.exhaustive) {
      let turnstile = Turnstile()
      async let first: Void = turnstile.pass()
      async let second: Void = turnstile.pass()
      _ = await (first, second)
      return turnstile.most
    }
    #expect(most == [1])
  }

  @Test func `cancellation races with the work, and streams keep their order`() {
    let received = results(runs: 300) {
      let (stream, continuation) = AsyncStream<Int>.makeStream()
      let producer = Task {
        for number in 1...2 where !Task.isCancelled {
          continuation.yield(number)
          await Task.yield()
        }
        continuation.finish()
      }
      async let _ = producer.cancel()
      return await stream.reduce(into: []) { $0.append($1) }
    }
    #expect(received == [[], [1], [1, 2]])
  }

  @available(macOS 26, *)
  @Test func `an immediate task runs before its caller goes on`() {
    let texts = results {
      let log = Shared("")
      let other = Task { await Task.yield() }
      let task = Task.immediate {
        await withCheckedContinuation { $0.resume() }
        await Self.add("a", to: log)
      }
      log.update { $0 += "b" }
      _ = await (task.value, other.value)
      return log.value
    }
    #expect(texts == ["ab"])
  }

  static func add(_ piece: String, to log: Shared<String>) async { log.update { $0 += piece } }

  @TaskLocal static var request = 0

  @Test func `a detached task inherits no task-local value`() {
    let seen = results {
      await Self.$request.withValue(7) {
        await [Task { Self.request }.value, Task.detached { Self.request }.value]
      }
    }
    #expect(seen == [[7, 0]])
  }
}
