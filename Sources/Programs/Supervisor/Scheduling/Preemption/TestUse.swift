package import OrreryCapture

/// What one test has done from its beginning to that of the next, by which a campaign chooses the tests of later runs.
package struct TestUse: Sendable {
  /// What a test can meet that differs between two of its runs on one machine.
  package enum Touch: Codable, Sendable {
    /// Other threads, goroutines or processes.
    case rivals
    case timers, sockets, randomBytes
  }

  /// The name that its runner has announced; nil for the stretch before the first test.
  package let name: String?
  /// False if the test only goes on here, after others have had a turn.
  package var isStart: Bool = true
  /// The number of system calls that the supervisor has trapped, which measures the cost alike on every machine.
  package internal(set) var calls: Int = 0
  /// The real time until its last trapped call, on which no run depends; zero unless the run has laps.
  package internal(set) var realTime: Duration = .zero
  package internal(set) var touches: Set<Touch> = []
  /// Whether the schedule, a stall or chance can affect the test.
  package var dependsOnSchedule: Bool { !touches.isEmpty }
  /// The real paths of the user's files that it has read; empty unless edits are being watched for.
  package internal(set) var files: Set<String> = []
}

/// A part of a suite's run whose beginning the runner's output shows.
package enum TestStage: Hashable, Sendable {
  case test(String)
  /// The fixtures of the last test begin, and then its body; only some runners tell these apart.
  case setup, body
  /// The teardown of the last test.
  case teardown
}

/// Receives what the tests of a run have done.
package final class TestUseLog: @unchecked Sendable {
  package var uses: [TestUse] = []
  /// For ordinary tests, the activity of the cluster before the first announced test, and then during each.
  package var activities: [UInt64] = []
  /// For ordinary tests, how many the runner has skipped in the second pass; nil without one.
  package var skipped: Int?
  /// For ordinary tests, what they ask of the servers, and the roles to which any program has connected.
  package var survey: RequestSurvey = RequestSurvey()
  package var calledRoles: [String] = []
  /// Whether the tests write, and roll all of that back.
  package var commitsNothing: Bool = false

  package init() {}
}

extension ServerHost {
  /// What the node's tests have done, in their order; empty unless the scenario has variations.
  package var testUses: [TestUse] {
    #if os(Linux)
    if let host = self as? Host { return host.stalls.tests?.uses ?? [] }
    #endif
    return []
  }
}
