import Determinism
import ProtocolKit
import Supervisor

/// Decides whether a server whose program has outlived the faults is ready again after a heal.
///
/// A health check can be repeated. A log line cannot, and a port may stay open during a recovery. So without a
/// check, a server that has been disturbed is ready once it shows its sign anew, or has had time to settle.
final class Reassessment {
  /// Many servers replace a worker without a word, so this wait must end by itself.
  private static let settlingSeconds: Int = 30
  private static let second: Int64 = 1_000_000_000

  /// Whether the last heal has yet to find it ready.
  private(set) var isPending: Bool = false
  /// How long that has taken so far, up to `ready_within`.
  private(set) var duration: Nanoseconds = .zero
  /// Whether its node waits for the disk; that time, like a pause, does not count as settling.
  var isSyncing: Bool = false
  private unowned let node: HostedNode
  private var since: Int64?
  private var secondsLeft: Int = 0
  private var nextSecond: Int64?
  private var hasClosedPort: Bool = false
  /// The disk errors that it is known to have got over.
  private var settledErrors: Int = 0

  init(of node: HostedNode) {
    self.node = node
  }

  private var readiness: Readiness { node.program.readiness }

  /// Whether its health check or its port says that it is not ready; mere settling is never held against it.
  var isFailing: Bool { isPending && node.isMember && node.state == .ready && !node.health.isReady }

  /// Called at each start, which has to show readiness anyway.
  func reset() {
    isPending = false
    secondsLeft = 0
    settledErrors = node.errorsAtStart
  }

  /// Notes what may have sent it into a recovery: the loss of a process, a command, or a disk error.
  func disturb() {
    guard !node.isClient, !readiness.hasCheck,
      readiness.line != nil || readiness.port != nil || node.health.opensPort == true
    else { return }
    secondsLeft = Self.settlingSeconds
    nextSecond = nil
    hasClosedPort = false
  }

  /// Notes that it has logged its line, or opened its port again.
  func noteSign() {
    secondsLeft = 0
    settledErrors = node.diskErrorCount
  }

  /// Called at each heal; true if the node needs a step.
  func begin() -> Bool {
    since = nil
    duration = .zero
    guard node.hasProgram, node.membership.owesReadiness, !readiness.isExit else { return false }
    if node.diskErrorCount > settledErrors { disturb() }
    settledErrors = node.diskErrorCount
    node.health.forgetPass()
    isPending =
      secondsLeft > 0 || readiness.hasCheck || node.state == .ready && !node.health.isReady
    return isPending || node.diskTrouble.hasBegun
  }

  /// Called after each step; returns when to look again.
  func follow(at now: Int64, patience: Nanoseconds) -> Int64? {
    guard node.hasProgram else {
      reset()
      return nil
    }
    if secondsLeft > 0 { settle(at: now) }
    if isPending {
      since = since ?? now
      duration = min(Nanoseconds(now - (since ?? now)), patience)
      if duration == patience { secondsLeft = 0 }
      isPending = secondsLeft > 0 || !node.health.isReady
    }
    return secondsLeft > 0 || isPending && duration < patience ? tick(after: now) : nil
  }

  private func tick(after now: Int64) -> Int64? {
    if (nextSecond ?? now) <= now { nextSecond = now + Self.second }
    return nextSecond
  }

  private func settle(at now: Int64) {
    if let nextSecond, nextSecond <= now, !isSyncing { secondsLeft -= 1 }
    guard readiness.line == nil else { return }
    if !node.health.isReady {
      hasClosedPort = true
    } else if hasClosedPort {
      noteSign()
    }
  }
}
