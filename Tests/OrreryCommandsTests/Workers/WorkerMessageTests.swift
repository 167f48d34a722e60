import Supervisor
import Terminal
import Testing

@testable import OrreryWorkers

/// What a worker tells its parent, and what the user is told when a worker is lost.
struct WorkerMessageTests {
  @Test func `a heartbeat reads back as it was sent, and other output is none`() {
    let status = ClusterFeed.Status(time: 7, text: "7 ns, n1 waits")
    for sent in [Heartbeat.progress(status), .busy(thread: "n1 main"), .restart, .snapshotMismatch]
    {
      #expect(Heartbeat(line: sent.line)?.line == sent.line)
    }
    #expect(Heartbeat(line: "orrery-progress soon") == nil)
    #expect(Heartbeat(line: "a print of the protocol") == nil)
  }

  @Test func `a lost run has the same clauses in a sentence and in an error`() {
    let explanation = WorkerLoss.outOfTime.explanation(forSeed: 42, busyThread: "a; b")
    #expect(explanation.sentence.hasSuffix(" fuzz; seed 0x2a was busy in a; b"))
    #expect(explanation.failure.text.hasSuffix(" fuzz\n  seed 0x2a was busy in a; b\n"))
    #expect(explanation.failure.code == .inconclusive)
  }
}
