import Consensus
import Determinism
import ProtocolKit

/// What a replica is waiting for, and since when by its own clock.
struct Waits: Sendable {
  private enum Awaited: Equatable {
    case request(Proposal.Caller, view: Int)
    case execution(after: Int, view: Int)
    case newView(Int)
  }

  private struct Wait {
    var awaited: Awaited?
    var since: LocalTime?

    mutating func turn(to next: Awaited?, at now: LocalTime) {
      if next != awaited { self = Wait(awaited: next, since: next == nil ? nil : now) }
    }
  }

  private var request: Wait = Wait()
  private var step: Wait = Wait()
  private var lastTick: LocalTime?
  /// The view in which it waits.
  private(set) var view: Int = 0

  /// The start of the longest wait.
  var earliest: LocalTime? { request.since.map { min($0, step.since ?? $0) } ?? step.since }

  mutating func observe(_ replica: Replica, at now: LocalTime) {
    view = replica.view
    guard replica.isActive else {
      request.turn(to: nil, at: now)
      return step.turn(to: .newView(view), at: now)
    }
    let isBehind: Bool = replica.assigned > replica.executed
    let oldest: Proposal.Caller? = replica.pending.first?.proposal.caller
    request.turn(to: oldest.map { .request($0, view: view) }, at: now)
    step.turn(to: isBehind ? .execution(after: replica.executed, view: view) : nil, at: now)
  }

  /// Notes a status timer, and returns how long the oldest request had waited at the previous one.
  ///
  /// A pause delays timers but keeps their order: one that was due by then has fired by now.
  mutating func tick(at now: LocalTime) -> Nanoseconds? {
    defer { lastTick = now }
    guard let since = request.since, let lastTick else { return nil }
    return lastTick - since
  }
}
