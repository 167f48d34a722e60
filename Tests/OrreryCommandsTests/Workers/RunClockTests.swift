import Foundation
import OrreryPlatform
import Testing

@testable import OrreryWorkers

/// What counts against `--run-timeout`.
@Suite struct RunClockTests {
  /// After how many seconds a limit of 100 s ends a run that gets a share of a processor; nil if not in 5,000.
  private func end(in state: ProcessActivity.State?, share: Double) -> Int? {
    var clock = RunClock(limit: 100, at: 0)
    return (1...5_000).first { second in
      clock.isOver(at: Double(second)) {
        state.map { ProcessActivity(processorSeconds: 7 + share * Double(second), state: $0) }
      }
    }
  }

  @Test func `a run that computes is charged the processor time that it got`() {
    #expect(end(in: .runnable, share: 1) == 102)
    #expect(end(in: .runnable, share: 0.125) == 802)
    #expect(end(in: .runnable, share: 8) == 102)
  }

  @Test func `a run that gets no processor, or is stopped, is never late`() {
    #expect(end(in: .runnable, share: 0) == nil)
    #expect(end(in: .stopped, share: 0) == nil)
  }

  @Test func `a run that blocks ends, and so does one of which nothing is known`() {
    #expect(end(in: .asleep, share: 0) == 101)
    #expect(end(in: .waitingForDisk, share: 0).map((1_000...1_001).contains) == true)
    #expect(end(in: nil, share: 0) == 101)
  }

  @Test func `the hours of a suspended machine do not count`() {
    var clock = RunClock(limit: 100, at: 0)
    let isOver = clock.isOver(at: 30_000) { ProcessActivity(processorSeconds: 0, state: .asleep) }
    #expect(!isOver)
  }

  /// Polls without a deadline, so that a slow machine only makes the test slow.
  private func wait(for child: ChildProcess, until holds: (ProcessActivity) -> Bool) throws {
    while !holds(try #require(ProcessActivity(of: child.identifier))) {
      try #require(!Task.isCancelled)
      usleep(5_000)
    }
  }

  @Test(.enabled(if: ProcessActivity(of: getpid()) != nil), .timeLimit(.minutes(2)))
  func `the activity of a process includes that of its descendants`() throws {
    let script = "read a; sh -c 'while :; do :; done'; exit"
    let child = try ChildProcess.spawn("/bin/sh", arguments: ["-c", script])
    defer { child.signal(SIGKILL) }
    try wait(for: child) { $0.state == .asleep }
    try #require(child.send("go"))
    try wait(for: child) { $0.state == .runnable && $0.processorSeconds >= 0.05 }
    child.signal(SIGSTOP)
    try wait(for: child) { $0.state == .stopped }
  }
}
