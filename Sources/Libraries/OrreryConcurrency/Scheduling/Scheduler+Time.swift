package import Determinism
import OrreryHooks

/// Something to do at a virtual time.
package final class Alarm: @unchecked Sendable {
  fileprivate var action: (() -> Void)?
  /// Whether it belongs to a `Task.sleep`.
  var isSleep: Bool = false

  fileprivate init(_ action: @escaping () -> Void) {
    self.action = action
  }

  package func cancel() { action = nil }
}

/// The alarms of a scheduler, and the time that its jobs have used up since it was last idle.
struct Timers {
  fileprivate var queue: EventQueue = EventQueue()
  fileprivate var alarms: Slab<Alarm> = Slab()
  /// When the first of the queue is due; every step asks.
  fileprivate var next: Nanoseconds?
  fileprivate var serial: UInt64 = 0
  fileprivate var busy: (jobs: Int, yields: Int) = (0, 0)
  fileprivate var owed: Int64 = 0

  /// How long a ready job may be kept waiting while timers fire, and since when the present ones have waited.
  var slack: Nanoseconds?
  var waitingSince: Nanoseconds = .zero

  var isTimeOwed: Bool { owed > 0 }

  /// Jobs take no time, but a loop that polls for the end of a sleep must see it.
  mutating func count(isYield: Bool) {
    busy.jobs += 1
    if busy.jobs % 10_000 == 0 { owed += 10_000_000 }
    guard isYield else { return }
    busy.yields += 1
    if busy.yields % 1_000 == 0 { owed += 10_000_000 << min(max(0, busy.yields / 1_000 - 100), 20) }
  }
}

extension Scheduler {
  /// Readings of the monotonic clock are not negative, and code may subtract from them.
  private static let uptime: Int64 = 86_400 * 1_000_000_000
  /// The start of 2030, since 1970.
  private static let epoch: Int64 = 1_893_456_000 * 1_000_000_000
  /// A sleep that ends more than a century after the start means "forever".
  private static let horizon: Duration = .seconds(100 * 365 * 86_400)

  /// The monotonic clock, from zero at the start of the run.
  package var now: Nanoseconds { Nanoseconds(world.pointee.monotonic - Self.uptime) }

  package var nextAlarm: Nanoseconds? { timers.next }

  package func setClocks(monotonic: Nanoseconds, wall: Nanoseconds) {
    world.pointee.monotonic = Self.uptime + monotonic.count
    world.pointee.wall = Self.epoch + wall.count
  }

  /// The time that must pass before the next job, because the jobs so far never left the scheduler idle.
  func takeBusyTime() -> Nanoseconds? {
    if ready.isEmpty { (timers.busy, timers.owed) = ((0, 0), 0) }
    guard timers.owed > 0 else { return nil }
    defer { timers.owed = 0 }
    return Nanoseconds(timers.owed)
  }

  @discardableResult
  package func setAlarm(after delay: Duration, _ action: @escaping () -> Void) -> Alarm {
    let alarm: Alarm = Alarm(action)
    guard delay < Self.horizon - .nanoseconds(now.count) else { return alarm }
    let span: Int64 = Int64((max(.zero, delay).attoseconds + 999_999_999) / 1_000_000_000)
    timers.serial += 1
    timers.queue.push(
      at: Instant(nanosecondsSinceStart: UInt64(max(0, now.count + span))), tie: timers.serial,
      slot: timers.alarms.insert(alarm))
    timers.next = min(timers.next ?? Nanoseconds(.max), Nanoseconds(max(0, now.count + span)))
    return alarm
  }

  /// Timers fire on the scheduler's own stack, which cannot wait for a lock of the runtime.
  var canFireAlarms: Bool { !locks.contains { $0.kind == orrery_task_lock } }

  /// Whether the next timer is so near that it may fire before the ready jobs run.
  var mayOvertake: Bool {
    guard let slack = timers.slack, let next = nextAlarm else { return false }
    return next <= timers.waitingSince + slack && canFireAlarms
  }

  func overtake() {
    runtime.steps += 1
    trace?.overtake(ready.map(\.task))
    nextAlarm.map { advance(to: max($0, now)) }
  }

  func advance(to time: Nanoseconds) {
    if ready.isEmpty { timers.waitingSince = time }
    setClocks(monotonic: time, wall: time)
    digest.absorb(UInt64(time.count))
    fireAlarms()
  }

  /// Fires the alarms that are due; the scheduler must be entered.
  package func fireAlarms() {
    running = runtime
    let end: Instant = Instant(nanosecondsSinceStart: UInt64(max(0, now.count)))
    while let (_, slot) = timers.queue.popFirst(notAfter: end) {
      timers.alarms.take(slot).action.take()?()
    }
    timers.next = timers.queue.nextInstant.map { Nanoseconds(Int64($0.nanosecondsSinceStart)) }
  }

  /// A cancelled `Task.sleep` frees its memory only when its timer fires.
  func endAllSleeps() {
    while let (_, slot) = timers.queue.popFirst() {
      let alarm: Alarm = timers.alarms.take(slot)
      if alarm.isSleep { alarm.action.take()?() }
    }
  }
}
