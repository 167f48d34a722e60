import Exploration
import Foundation
import OrreryPlatform
import Reporting
import Testing

@testable import OrreryWorkers

/// What is kept of the runtime's account of a trap.
struct BacktraceTests {
  private func death(_ account: String) -> Death {
    var backtrace = Backtrace()
    for line in account.split(separator: "\n", omittingEmptySubsequences: false) {
      _ = backtrace.read(String(line))
    }
    return backtrace.death(of: 4)
  }

  @Test func `a trap has the runtime's words and the innermost function of the system's own`() {
    let death = death(
      """

      *** Signal 4: Backtracing from 0x55d143d6e9d4... done ***

      *** Program crashed: Illegal instruction at 0x000055d143d6e9d4 ***

      Thread 0 "orrery" crashed:

        0 [inlined] [system] 0x000055d143d6e9d4 specialized Array.subscript.modify in orrery at //<compiler-generated>
        1 [ra]               0x000055d143d6e9d0 Raft.receive(_:from:_:) + 68 in orrery at /src/Raft.swift:12:91
        2 [ra]               0x000055d143d6e111 Simulator.run() + 9 in orrery at /src/Simulator.swift:3:1
      """)
    #expect(death.message == "Program crashed: Illegal instruction")
    #expect(death.function == "Raft.receive(_:from:_:)")
    #expect(death.place == "Raft.swift:12")
  }

  @Test func `the message of a failed precondition is kept`() {
    let death = death("Kit/Client.swift:31: Fatal error: a client asks for one thing at a time")
    #expect(death.message == "a client asks for one thing at a time")
    #expect(death.function == nil)
  }

  @Test func `what a protocol prints is for people`() {
    var backtrace = Backtrace()
    let isTaken = backtrace.read("n3 got a strange message")
    #expect(!isTaken)
  }

  @Test func `deaths at one place are one bucket, and at two places two`() {
    let signature = { (function: String, place: String, seed: UInt64) in
      Outcome(
        trapIn: "s", seed: seed,
        death: Death(signal: 4, message: "overflow", function: function, place: place)
      ).finding?.signature
    }
    #expect(signature("f()", "A.swift:1", 1) == signature("f()", "A.swift:2", 2))
    #expect(signature("f()", "A.swift:1", 1) != signature("g()", "A.swift:1", 1))
  }
}

/// A process that really traps.
struct TrapTests {
  @Test(.enabled(if: Backtrace.setting.contains("enable=yes"), "no Swift compiler on the path"))
  func `a worker that traps tells in which function`() throws {
    let workbench = try Workbench()
    setenv("SWIFT_BACKTRACE", Backtrace.setting, 1)
    let child = try ChildProcess.spawn(
      Workbench.program.path,
      arguments: ["worker", "raft/steady", "--scenarios", workbench.folder.path + "/Scenarios"],
      standardError: .captured)
    // No run has so many events, and no place in a list such a number.
    let question = Question(.event(.max), scenario: 0, seed: 1)
    #expect(child.send(StableJSON.line(question)))
    var pool = ChildPool()
    _ = pool.add(child)
    var backtrace = Backtrace()
    var exit: ChildExit?
    let deadline = ContinuousClock.now + .seconds(60)
    while exit == nil, ContinuousClock.now < deadline {
      for event in pool.wait(milliseconds: 1_000) {
        if case .errorLine(_, let line) = event { _ = backtrace.read(line) }
        if case .ended(_, let end) = event { exit = end }
      }
    }
    guard case .signal(let signal) = exit else { throw ProcessError("no trap", code: 0) }
    let death = backtrace.death(of: signal)
    #expect(death.function != nil && death.place != nil, "\(death)")
  }
}
