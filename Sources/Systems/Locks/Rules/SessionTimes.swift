import Determinism
import ProtocolKit

/// How long sessions have gone without a sign of life, in true time.
///
/// The leader counts from when it applies a keep-alive and allows for clocks that run fast. So no session
/// ends before its time to live has passed since the first server applied its last keep-alive.
struct SessionTimes: Sendable {
  private struct Life: Sendable {
    let timeToLive: Nanoseconds
    var epoch: UInt64
    /// When a server first applied the last keep-alive; nil once the session has expired.
    var since: Instant?
  }

  private var lives = SortedMap<LockSessionID, Life>()
  /// The instant of the latest step of a server.
  private var latest: Instant = .start
  /// The latest term that had a leader.
  private var term: UInt64 = 0
  private var isHealed: Bool = false
  /// Since when nothing is broken and one server leads.
  private var calmSince: Instant?
  /// What the monotonic clock of each server showed at its last event.
  private var readings: SortedMap<NodeID, (local: LocalTime, at: Instant)> = SortedMap()
  /// When a server's clock was last seen to gain more than the allowance for drift.
  private var lastExcess: Instant?
  /// Whether a session expired early while a clock did that, which the service does not promise to survive.
  private(set) var isWaived: Bool = false

  /// Takes note of a server's step; overlapping faults can make its clock faster than any one of them.
  mutating func read(_ local: LocalTime, of server: NodeID, at now: Instant, driftBound: Int64) {
    // A nanosecond more, since both readings are rounded.
    if let last = readings[server],
      local - last.local > (now - last.at).lengthened(by: driftBound) + Nanoseconds(1)
    {
      lastExcess = now
    }
    readings[server] = (local, now)
    latest = now
  }

  /// Takes note that a server leads.
  mutating func lead(in term: UInt64) {
    if term > self.term { (self.term, calmSince) = (term, nil) }
    if isHealed, term == self.term, calmSince == nil { calmSince = latest }
  }

  /// Takes note that all faults have ended.
  mutating func heal() { isHealed = true }

  /// Judges the sessions that outlive a run; twice the TTL and the grace cover drift and the commit.
  func judgeSilence(
    of sessions: some Sequence<LockSessionID>, grace: Nanoseconds,
    _ counts: inout RuleCounts<LocksRule>
  ) throws(InvariantViolation) {
    guard let calmSince, !counts.waives(.silenceEnds) else { return }
    for id in sessions {
      guard let life = lives[id], let since = life.since else { continue }
      counts[.silenceEnds] += 1
      guard latest - max(since, calmSince) > life.timeToLive * 2 + grace else { continue }
      throw LocksRule.silenceEnds.broken(
        "a session outlived its time to live",
        detail: "session \(id) still lives \(latest - since) after its last keep-alive")
    }
  }

  /// Takes note of sessions that began or were kept alive, whichever server applied it first.
  mutating func look(at service: LockService) {
    for (id, session) in service.sessions {
      if let known = lives[id], known.epoch >= session.epoch || known.since == nil { continue }
      lives[id] = Life(timeToLive: session.timeToLive, epoch: session.epoch, since: latest)
    }
  }

  /// Judges the expiry of a session.
  mutating func end(
    _ id: LockSessionID, _ counts: inout RuleCounts<LocksRule>
  ) throws(InvariantViolation) {
    guard let since = lives[id]?.since.take(), let life = lives[id]?.timeToLive else { return }
    counts[.fullTime] += 1
    guard latest - since < life, !counts.waives(.fullTime) else { return }
    if let lastExcess, lastExcess > since { return isWaived = true }
    throw LocksRule.fullTime.broken(
      "a session expired before its time to live was over",
      detail:
        "session \(id) expired \(latest - since) after its last keep-alive, within its TTL of \(life)"
    )
  }
}
