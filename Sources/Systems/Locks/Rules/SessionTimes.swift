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
    /// When a server first applied the last keep-alive; nil until the instant is known.
    var since: Instant?
  }

  private var lives = SortedMap<LockSessionID, Life>()
  private var ended: [LockSessionID] = []
  /// The lives whose instant is not known yet.
  private var renewed: [LockSessionID] = []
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

  /// Takes note of a server's clock; overlapping faults can make it faster than any one of them.
  mutating func read(_ local: LocalTime, of server: NodeID, at now: Instant, driftBound: Int64) {
    // A nanosecond more, since both readings are rounded.
    if let last = readings[server],
      local - last.local > (now - last.at).lengthened(by: driftBound) + Nanoseconds(1)
    {
      lastExcess = now
    }
    readings[server] = (local, now)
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
    guard let calmSince else { return }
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
      if let known = lives[id], known.epoch >= session.epoch { continue }
      lives[id] = Life(timeToLive: session.timeToLive, epoch: session.epoch)
      renewed.append(id)
    }
  }

  /// Takes note that a session expired.
  mutating func end(_ id: LockSessionID) { ended.append(id) }

  /// Learns the instant of what was noted since the last event.
  mutating func settle(at now: Instant, _ counts: inout RuleCounts<LocksRule>)
    throws(InvariantViolation)
  {
    latest = now
    defer { ended.removeAll() }
    for id in ended {
      guard let life = lives[id], let since = life.since else { continue }
      counts[.fullTime] += 1
      guard now - since < life.timeToLive else { continue }
      if let lastExcess, lastExcess > since {
        isWaived = true
        continue
      }
      throw LocksRule.fullTime.broken(
        "a session expired before its time to live was over",
        detail:
          "session \(id) expired \(now - since) after its last keep-alive, within its TTL of \(life.timeToLive)"
      )
    }
    for id in renewed { lives[id]?.since = now }
    renewed.removeAll(keepingCapacity: true)
  }
}
