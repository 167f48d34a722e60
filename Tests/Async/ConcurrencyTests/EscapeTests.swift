import Foundation

@testable import OrreryConcurrency

/// Work that leaves the simulation is neither a bug nor a pass.
@Suite(.quiet) struct EscapeTests {
  private func expectEscape(
    _ how: String, sourceLocation: SourceLocation = #_sourceLocation,
    _ body: @escaping @Sendable () async throws -> Void
  ) {
    var summary: ExplorationSummary?
    let words = issues { summary = explore(body) }.map(\.words)
    #expect(summary?.finding == nil && words.count == 1, sourceLocation: sourceLocation)
    #expect(
      words.allSatisfy { $0.hasPrefix("inconclusive: work escaped") && $0.contains(how) },
      "\(words)", sourceLocation: sourceLocation)
  }

  #if os(Linux)
    @Test func `a Dispatch queue is noticed, even if it wins the race`() {
      expectEscape("Dispatch") {
        await withCheckedContinuation { continuation in
          let done = DispatchSemaphore(value: 0)
          DispatchQueue.global().async {
            continuation.resume()
            done.signal()
          }
          done.wait()
        }
        Issue.record("not to be blamed")
      }
    }

    @Test func `a Dispatch timer and a new thread are noticed`() {
      expectEscape("Dispatch") { DispatchQueue.global().asyncAfter(deadline: .now() + 1) {} }
      expectEscape("a thread was started") { Thread {}.start() }
    }

    @Test func `a blocking wait with a timeout ends`() {
      expectEscape("timeout") { Self.block { Thread.sleep(forTimeInterval: 0.01) } }
      expectEscape("timeout") {
        Self.block { _ = DispatchSemaphore(value: 0).wait(timeout: .now() + 9) }
      }
    }

    static func block(_ work: () -> Void) { work() }

    @Test func `a task from outside keeps real time in an actor that a run holds`() async {
      let outside = Shared<Task<Date, Never>?>(nil)
      @Sendable func hold(_ log: isolated Log) async {
        let task = outsideSimulation {
          Task {
            log.add(""); return Date()
          }
        }
        outside.update { $0 = task }
      }
      expectEscape("shared with a task from outside") { await hold(Log()) }
      let date = await outside.value?.value ?? .distantFuture
      #expect(abs(date.timeIntervalSinceNow) < 3_600)
    }
  #endif

  @Test func `a thread that was there before is not taken for a deadlock`() {
    let waiting = Shared<CheckedContinuation<Void, Never>?>(nil)
    let signal = DispatchSemaphore(value: 0)
    Thread {
      signal.wait()
      waiting.value?.resume()
    }.start()
    expectEscape("resumed by another thread") {
      let scheduler = Scheduler.required
      async let _ = {
        // Whatever the load, the thread has acted before the run ends.
        while waiting.value == nil { await Task.yield() }
        signal.signal()
        while scheduler.escape == nil { usleep(100) }
      }()
      await withCheckedContinuation { continuation in waiting.update { $0 = continuation } }
    }
  }

  final class QueueExecutor: SerialExecutor, TaskExecutor {
    let queue = DispatchQueue(label: "custom")

    func enqueue(_ job: UnownedJob) {
      queue.async { job.runSynchronously(on: self.asUnownedSerialExecutor()) }
    }
  }

  actor Custom {
    static let executor = QueueExecutor()
    nonisolated var unownedExecutor: UnownedSerialExecutor {
      Self.executor.asUnownedSerialExecutor()
    }
    var count = 0
    func add() { count += 1 }
  }

  @globalActor enum Queued {
    static let shared = Custom()
  }

  @Test func `custom executors are noticed`() {
    expectEscape("custom executor") { await Custom().add() }
    for _ in 0..<20 { expectEscape("custom executor") { await Task { @Queued in }.value } }
    expectEscape("executor preference") { Task(executorPreference: QueueExecutor()) {} }
  }

  @Test func `work that nothing depends on may leave`() {
    let queue = DispatchQueue(label: "log")
    let lines = Shared(0)
    explore(runs: 10) { outsideSimulation { queue.async { lines.update { $0 += 1 } } } }
    #expect(queue.sync { lines.value } >= 10)
  }

  @Test func `a deadlock after an escape says that it may be a consequence`() {
    expectEscape("custom executor") { await Custom().add() }
    let words = issues { explore { await waitForever() } }.map(\.words)
    #expect(words.map { $0.contains("confirm it by running this test alone") } == [true])
  }

  static let worker = {
    let (requests, queue) = AsyncStream<CheckedContinuation<Void, Never>>.makeStream()
    Task { for await request in requests { request.resume() } }
    return queue
  }()

  @Test func `the task of a global lives on outside the run that first reads it`() async {
    explore(runs: 2) { _ = Self.worker }
    await withCheckedContinuation { Self.worker.yield($0) }
    // The worker waits for its next request by now, or it takes this one while the body waits.
    _ = issues { explore { await withCheckedContinuation { Self.worker.yield($0) } } }
    await withCheckedContinuation { Self.worker.yield($0) }
  }

  static let global = Log()

  @Test func `a global actor stays usable after runs that left tasks on it`() async {
    explore(allowsLeaks: true) {
      for _ in 0..<3 { Task { while true { await Self.global.add("") } } }
      for _ in 0..<5 { await Self.global.add("") }
    }
    await Self.global.add("alive")
    #expect(await Self.global.text == "alive")
  }
}
