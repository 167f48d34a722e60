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

  @Test(arguments: [(318, false), (325, true)])
  func `an early expiry is excused only by a clock beyond the bound`(shown: Int64, isExcused: Bool)
    throws
  {
    var (service, times, counts) = (LockService(), SessionTimes(), RuleCounts<LocksRule>())
    _ = service.apply(command(.open(.milliseconds(310))))
    times.look(at: service)
    let (zero, end) = (LocalTime(nanoseconds: 0), Instant.start + .milliseconds(300))
    times.read(zero, of: NodeID(0), at: .start, driftBound: 60_000_000)
    try times.settle(at: .start, &counts)
    times.end(id)
    times.read(zero + .milliseconds(shown), of: NodeID(0), at: end, driftBound: 60_000_000)
    let passes = (try? times.settle(at: end, &counts)) != nil
    #expect(passes == isExcused && times.isWaived == isExcused)
  }

  @Test func `a session has its time from its last keep-alive on`() throws {
    try expire(at: .start + .milliseconds(500))
    #expect(throws: InvariantViolation.self) { try expire(at: .start + .milliseconds(499)) }
  }
}
