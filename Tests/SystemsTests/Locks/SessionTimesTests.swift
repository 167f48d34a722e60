import Determinism
import ProtocolKit
import Testing

@testable import Locks

/// What is noticed of sessions that expire too soon.
struct SessionTimesTests {
  private let id = LockSessionID(1)

  private func command(_ body: LockService.Command.Body) -> LockService.Command {
    LockService.Command(session: id, sequence: 0, body: body)
  }

  /// Lets a session of 300 ms, kept alive at 200 ms, expire at an instant.
  private func expire(at instant: Instant) throws {
    var service = LockService()
    var times = SessionTimes()
    var counts = RuleCounts<LocksRule>()
    _ = service.apply(command(.open(.milliseconds(300))))
    times.look(at: service)
    try times.settle(at: .start, &counts)
    _ = service.apply(command(.keepAlive(.milliseconds(300))))
    times.look(at: service)
    try times.settle(at: .start + .milliseconds(200), &counts)
    times.end(id)
    try times.settle(at: instant, &counts)
    #expect(counts[.fullTime] == 1)
  }

  @Test func `a session has its time from its last keep-alive on`() throws {
    try expire(at: .start + .milliseconds(500))
    #expect(throws: InvariantViolation.self) { try expire(at: .start + .milliseconds(499)) }
  }
}
