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
    _ = service.apply(command(.keepAlive(.milliseconds(300))))
    times.step(at: .start + .milliseconds(200))
    times.look(at: service)
    times.step(at: instant)
    try times.end(id, &counts)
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
    times.read(zero + .milliseconds(shown), of: NodeID(0), at: end, driftBound: 60_000_000)
    let passes = (try? times.end(id, &counts)) != nil
    #expect(passes == isExcused && times.isWaived == isExcused)
  }

  @Test func `a session has its time from its last keep-alive on`() throws {
    try expire(at: .start + .milliseconds(500))
    let early = #expect(throws: InvariantViolation.self) {
      try expire(at: .start + .milliseconds(499))
    }
    #expect(early?.property == "session-has-its-time")
  }
}

extension SessionTimes {
  /// A step of a server whose clock is right.
  fileprivate mutating func step(at instant: Instant) {
    read(LocalTime(nanoseconds: 0) + (instant - .start), of: NodeID(0), at: instant, driftBound: 0)
  }
}
