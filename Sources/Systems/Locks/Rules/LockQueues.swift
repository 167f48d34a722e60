import Determinism
import ProtocolKit

/// Who waits for each lock, in the order in which they were first seen to wait.
///
/// The queue is part of the replicated state, so one memory serves for all servers: that of the one which
/// has applied most. A client asks for one thing at a time and hears what became of it, so it never leaves
/// a queue and joins it again unseen.
struct LockQueues: Sendable {
  private var waiting = SortedMap<LockName, [LockSessionID]>()

  /// Judges a grant: of the sessions that still wait, none may have been there before.
  func judge(
    _ lock: LockName, grantedTo session: LockSessionID, in service: LockService,
    _ counts: inout RuleCounts<LocksRule>
  ) throws(InvariantViolation) {
    guard let queue = waiting[lock], let place = queue.firstIndex(of: session) else { return }
    counts[.inTurn] += 1
    let left = service.locks[lock]?.queue ?? []
    guard let earlier = queue[..<place].first(where: left.contains) else { return }
    throw LocksRule.inTurn.broken(
      "a lock was granted out of turn",
      detail:
        "lock/\(lock) was granted to session \(session), though session \(earlier) had waited longer"
    )
  }

  /// Takes note of who waits by now.
  mutating func look(at service: LockService) {
    for (name, lock) in service.locks {
      let known = waiting[name] ?? []
      guard known != lock.queue else { continue }
      waiting[name] = known.filter(lock.queue.contains) + lock.queue.filter { !known.contains($0) }
    }
  }
}
