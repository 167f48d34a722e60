import Determinism
import ProtocolKit
import Testing

@testable import Locks

/// What is noticed of locks that are not granted in turn.
struct LockQueuesTests {
  private let lock = LockName(0)

  /// A service with three sessions that asked for a lock in some order.
  private func service(asked order: [UInt64]) -> LockService {
    var service = LockService()
    for _ in order {
      let open = LockService.Command.Body.open(.milliseconds(300))
      _ = service.apply(LockService.Command(session: LockSessionID(0), sequence: 0, body: open))
    }
    for id in order {
      _ = service.apply(
        LockService.Command(session: LockSessionID(id), sequence: 1, body: .acquire(lock)))
    }
    return service
  }

  private func release(_ service: LockService) -> LockService {
    var service = service
    _ = service.apply(
      LockService.Command(
        session: LockSessionID(1), sequence: 2, body: .release(lock, FencingToken(1))))
    return service
  }

  @Test func `a lock that goes to whoever came later is noticed`() throws {
    var queues = LockQueues()
    var counts = RuleCounts<LocksRule>()
    let fair = service(asked: [1, 2, 3])
    queues.look(at: fair)
    try queues.judge(lock, grantedTo: LockSessionID(2), in: release(fair), &counts)
    let unfair = release(service(asked: [1, 3, 2]))
    let violation = #expect(throws: InvariantViolation.self) {
      try queues.judge(lock, grantedTo: LockSessionID(3), in: unfair, &counts)
    }
    #expect(violation?.property == "lock-in-turn")
    #expect(counts[.inTurn] == 2)
  }
}
