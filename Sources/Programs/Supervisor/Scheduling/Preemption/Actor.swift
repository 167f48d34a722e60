#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The unit of execution that preemption can delay: a thread, or in a Go program the goroutine that the thread runs.
struct Actor {
  /// How many bytes a goroutine's ID lies before its preemption flag in Go's `g` struct.
  private static let identifierDistance: Int = 25
  /// Go's `stackPreempt`: as a goroutine's stack guard, it makes the next function call enter the scheduler.
  private static let stackPreempt: Int = -1_314
  /// The offset of `stackguard0` in a goroutine's record, after the two bounds of its stack.
  private static let stackGuardOffset: Int = 16

  let thread: TracedThread
  private var goroutine: (record: Int, flag: Int, identifier: Int)?

  init(_ thread: TracedThread) { self.thread = thread }

  /// Creates the actor for a stopped thread, which is its current goroutine if the thread runs one.
  ///
  /// Go's `g` struct begins with the bounds of the stack and two guards. The second guard is -1 except on the stacks of
  /// the scheduler and of signals, where a yield is fatal.
  init(_ thread: TracedThread, in table: SiteTable) {
    self.thread = thread
    guard let field = table.preemptionField else { return }
    for case let record? in [
      thread.registers.goroutine, thread.read(thread.registers.goroutineSlot),
    ] {
      guard let words: [Int] = thread.read(4, at: Pointer(record)), words[3] == -1,
        words[0] < thread.registers.stack, thread.registers.stack < words[1],
        let identifier: Int = thread.read(Pointer(record + field - Self.identifierDistance))
      else { continue }
      goroutine = (record, record + field, identifier)
      return
    }
  }

  var isGoroutine: Bool { goroutine != nil }
  var goroutineIdentifier: Int? { goroutine?.identifier }
  var isFirst: Bool { goroutine?.identifier ?? thread.number == 1 }
  var name: String { goroutine.map { "goroutine \($0.identifier)" } ?? "thread \(thread.number)" }

  var key: UInt64 {
    UInt64(
      truncatingIfNeeded: goroutine.map {
        Int(thread.process.virtualIdentifier) << 32 ^ $0.identifier
      } ?? thread.number)
  }

  /// Asks the actor's goroutine, if it has one, to yield, as Go's monitor thread does.
  ///
  /// Go's runtime decides whether the goroutine is at a safe point.
  func yield(in kernel: SimulatedKernel) {
    guard let goroutine else { return }
    thread.write(UInt8(1), to: Pointer(goroutine.flag))
    thread.write(Self.stackPreempt, to: Pointer(goroutine.record + Self.stackGuardOffset))
    kernel.signals.send(SIGURG, to: thread.process, thread: thread)
  }
}
#endif
