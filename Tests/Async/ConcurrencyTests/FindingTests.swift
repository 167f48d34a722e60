import Foundation

@testable import OrreryConcurrency

/// What a failing test says.
@Suite(.quiet) struct FindingTests {
  @Test func `an expectation is reported once, at its line, with a seed and a short schedule`()
    throws
  {
    let line = #line + 3
    let found = issues {
      explore(runs: 200) {
        #expect(await Account.afterTwoWithdrawals() >= 0, "overdrawn")
      }
    }
    let issue = try #require(found.first)
    #expect(found.count == 1 && issue.sourceLocation?.line == line)
    #expect(
      issue.words.contains(/overdrawn \(with seed (\d+)\).* ORRERY_SEED=\1 swift test --filter/))
    #expect(issue.words.contains("task 1 starts task 2 and task 3"))
    #expect(issue.words.hasSuffix("6. task 1 runs on Account and fails."))
    #expect(
      issue.comments[0].rawValue.split(separator: "\n").allSatisfy {
        !$0.contains("task ") || $0.count <= 80
      })
    #if os(Linux)
      let source = try String(
        contentsOfFile: #filePath.replacing("FindingTests", with: "Support"), encoding: .utf8)
      let place = try #require(
        source.components(separatedBy: "\n").firstIndex { $0.hasSuffix("// suspends") })
      #expect(
        issue.words.contains(
          "task 2 runs on Account and is suspended at Support.swift:\(place + 1)"))
    #endif
  }

  @Test func `a long schedule is shortened to the switches that matter`() throws {
    let found = issues {
      explore(scheduling: .random) {
        let (log, account) = (Log(), Account())
        await withDiscardingTaskGroup { group in
          for _ in 0..<2 {
            group.addTask {
              for _ in 0..<10 { await log.add(".") }
              await account.withdraw(80)
            }
          }
        }
        #expect(await account.balance >= 0)
      }
    }
    let words = try #require(found.first).words
    #expect(words.contains("SCHEDULE, shortened") && !words.contains(" 9. "))
  }

  @Test func `an expectation fails the run from a detached task and the main actor too`() {
    let bodies: [@Sendable () async throws -> Void] = [
      { await Task.detached { #expect(Bool(false), "inside") }.value },
      { await Task.detached { @MainActor in _ = Issue.record("inside") }.value },
      { try #require(Bool(false), "inside") },
    ]
    for body in bodies {
      #expect(issues { explore(body) }.map { $0.words.contains("inside (with seed 1)") } == [true])
    }
  }

  @Test func `a known issue in the body is no failure`() {
    #expect(explore { withKnownIssue { Issue.record("known") } }.finding == nil)
  }

  private func finding(
    _ scheduling: Scheduling = .mixed, _ body: @escaping @Sendable () async throws -> Void
  ) throws -> (kind: ConcurrencyFinding.Kind?, words: String) {
    var summary: ExplorationSummary?
    let found = issues { summary = explore(scheduling: scheduling, stepLimit: 5_000, body) }
    try #require(found.count == 1)
    return (summary?.finding?.kind, found[0].words)
  }

  @Test func `a thrown error is a finding, and notes and names are in its schedule`() throws {
    let (kind, words) = try finding {
      try await Task(name: "worker") {
        try await VirtualClock().sleep(for: .seconds(3))
        note("gives up \u{1B}[0m")
        throw Wrong()
      }.value
    }
    #expect(kind == .error && words.hasPrefix("an error was thrown: Wrong()"))
    #expect(words.contains(#"At 3 s, task 2 "worker" notes "gives up \u001b[0m" and finishes."#))
  }

  @Test func `notes are shown even if their steps are not`() throws {
    let (_, words) = try finding {
      note("begins")
      for _ in 0..<50 { try await VirtualClock().sleep(for: .seconds(1)) }
      throw Wrong()
    }
    #expect(words.contains(/EARLIER NOTES - At 0 s, task 1: begins SCHEDULE \(31 earlier steps/))
  }

  @Test func `an actor that takes the address of a freed one has a number of its own`() throws {
    let (_, words) = try finding {
      for _ in 0..<3 { await Log().add("") }
      throw Wrong()
    }
    #expect(words.contains("runs on Log, Log #2 and Log #3"))
  }

  @Test func `a deadlock names the tasks that wait`() throws {
    let (kind, words) = try finding { await Task { await waitForever() }.value }
    #expect(kind == .deadlock && words.contains(/UNFINISHED TASKS task 1 is suspended.* task 2 is/))
  }

  @Test func `a task that never ends has leaked, unless that is allowed`() throws {
    let bodies: [@Sendable () async throws -> Void] = [
      { Task { await waitForever() } },
      { Task { while true { try await VirtualClock().sleep(for: .seconds(1)) } } },
      { Task { while true { await Task.yield() } } },
    ]
    for body in bodies {
      let (kind, words) = try finding(.mixed, body)
      #expect(kind == .leak && words.contains("UNFINISHED TASKS task 2 is suspended"))
      #expect(explore(runs: 5, allowsLeaks: true, body).finding == nil)
    }
    #expect(explore { Task { try await VirtualClock().sleep(for: .seconds(9)) } }.finding == nil)
  }

  actor Spinner {
    func pause() async { count += 1 }
    var count = 0
    func spin() async { while true { await pause() } }
  }

  @Test func `a livelock reaches the step limit, also within an actor`() throws {
    #expect(try finding { while true { await Task.yield() } }.kind == .stepLimit)
    #expect(try finding { await Spinner().spin() }.kind == .stepLimit)
  }

  @Test func `exhaustive search names its schedule, and is inconclusive if it does not end`() throws
  {
    let found = try finding(.exhaustive) { #expect(await Account.afterTwoWithdrawals() >= 0) }
    #expect(found.kind == .expectation && found.words.contains(/\(in schedule \d+\)/))
    let cut = issues {
      explore(runs: 10, scheduling: .exhaustive) { _ = await ScheduleTests.twoTasksOfThreeSteps() }
    }
    #expect(cut.map { $0.words.hasPrefix("inconclusive: no failure in 10 schedules") } == [true])
  }

  @Test func `state that outlives a run is named as the reason why it does not repeat`() throws {
    let runs = Shared(0)
    let (_, words) = try finding {
      #expect(
        runs.update {
          $0 += 1; return $0
        } != 1)
    }
    #expect(words.contains("NOT REPLAYABLE") && !words.contains("ORRERY_SEED"))
    let warnings = issues {
      explore {
        for _
          in 0..<runs.update({
            $0 += 1; return $0
          })
        { await Task.yield() }
      }
    }
    #expect(warnings.map(\.severity) == [.warning])
  }

  @Test func `a failure in the repetition of the first seed counts`() throws {
    let runs = Shared(0)
    let (kind, _) = try finding {
      runs.update { $0 += 1 }
      #expect(runs.value != 2)
    }
    #expect(kind == .expectation)
  }

  @Test func `arguments that make no sense are refused`() {
    let found = issues {
      explore(runs: 0) {}
      explore(stepLimit: 0) {}
      explore(scheduling: .priorities(depth: 0)) {}
      explore(scheduling: .exhaustive(preemptions: -1)) {}
    }
    #expect(found.count == 4 && found.allSatisfy { $0.words.contains(" must be ") })
  }

  @Test func `a trap ends only the process of its exit test, and names its seed`() async {
    let seed: UInt64 = 7
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      [seed = seed as UInt64] in
      explore(seed: seed) {
        let thread = try? String(contentsOfFile: "/proc/thread-self/comm", encoding: .utf8)
        fatalError("trapped in \(thread ?? "seed 7")")
      }
    }
    let output = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(output.contains("trapped in seed 7"))
  }

  @Test func `the self-test refuses a process in which a hook does not work`() async {
    await #expect(processExitsWith: .success) {
      #expect(Scheduler.areHooksInstalled)
      dlsym(dlopen(nil, RTLD_NOW), "swift_task_getMainExecutor_hook").storeBytes(
        of: 0, as: Int.self)
      #expect((SelfTest.refusal ?? "").hasPrefix("Orrery cannot simulate async code here"))
    }
  }
}
