#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A stateless group of handlers for one family of system calls, which is created anew for each call.
///
/// What outlasts a call belongs to a part of the `SimulatedKernel`, or to a process.
protocol CallHandler {
  var call: CallContext { get }

  init(call: CallContext)
}

/// Handlers of calls that are trapped only for real servers, the programs that run on a simulated machine with a disk
/// and network.
///
/// They can therefore rely on that machine, a `Host`.
protocol ServerCallHandler: CallHandler {}

extension ServerCallHandler {
  var host: Host {
    guard let host = kernel.host else { preconditionFailure("only a real server has a host") }
    return host
  }
}

/// A call's context is a handler too, so that an `OpenFile` can use the handlers' helpers.
extension CallContext: ServerCallHandler {
  var call: CallContext { self }

  init(call: CallContext) { self = call }
}

extension CallHandler {
  init(_ call: CallContext) { self.init(call: call) }

  var thread: TracedThread { call.thread }
  var process: TracedProcess { call.thread.process }
  var kernel: SimulatedKernel { call.kernel }
  var clock: VirtualClock { call.kernel.clock }

  /// The open file behind a descriptor of the calling process; nil if it is not open.
  func file(_ number: Int32) -> (any OpenFile)? { kernel.file(number, of: process) }

  /// The simulated file behind a descriptor; nil unless it is of the given kind.
  func simulated<File: SimulatedFile>(_ kind: File.Type, _ number: Int32) -> File? {
    process.files[number] as? File
  }

  /// Writes a value into the program's memory and answers the call with a result; a null pointer is skipped, and a bad
  /// one gives `EFAULT`.
  func answer<Value>(_ result: Int, writing value: Value, to pointer: Pointer<Value>) -> Treatment {
    pointer.isNull || thread.write(value, to: pointer) ? .answer(result) : .failure(EFAULT)
  }

  /// Writes an array into the program's memory and answers the call with a result; a null pointer is skipped, and a bad
  /// one gives `EFAULT`.
  func answer<Value>(
    _ result: Int, writingAll values: [Value], to pointer: Pointer<Value>
  ) -> Treatment {
    pointer.isNull || thread.write(all: values, to: pointer) ? .answer(result) : .failure(EFAULT)
  }

  /// Lets the real kernel execute a call that may unblock other threads, and has the scheduler recheck their waits.
  func executeChange() -> Treatment {
    kernel.scheduler.noteChange()
    return .execute
  }
}

/// The helpers for calls that wait: timeouts, interruption by signals, and polls.
extension CallHandler {
  /// Reads a `timespec` or `timeval` from the program's memory; nil for a null pointer.
  ///
  /// A malformed time makes the call fail.
  func span(at pointer: Pointer<some TimeFormat>) -> Nanoseconds? {
    guard !pointer.isNull else { return nil }
    guard let time = thread.read(pointer) else { return .zero }
    if time.isMalformed { thread.call?.isMalformed = true }
    return Nanoseconds(time.nanoseconds)
  }

  /// Whether the call's timeout has passed; `timeout` is evaluated only before the call first waits, and nil means
  /// none.
  func hasExpired(_ timeout: @autoclosure () -> Nanoseconds?) -> Bool {
    if thread.call?.hasWaited == false {
      let deadline: ProgramInstant? = timeout().flatMap(clock.deadline)
      thread.call?.deadline = deadline
      if let deadline { thread.call?.timeout = deadline - clock.now }
    }
    return thread.call?.deadline.map { $0 <= clock.now } ?? false
  }

  /// The time that is left of a waiting call's timeout.
  var remainingTime: Nanoseconds {
    let deadline: ProgramInstant = thread.call?.deadline ?? ProgramInstant.start + .endless
    return max(.zero, deadline - clock.now)
  }

  /// Whether a pending signal interrupts a blocking call, given the signal mask at `mask`, or the thread's own if that
  /// is null.
  func isInterrupted(under mask: Pointer<UInt64> = .null) -> Bool {
    kernel.signals.interrupts(thread, under: thread.read(mask))
  }

  /// Blocks the call until a descriptor may be ready or a process has ended; a signal interrupts it, and it may then
  /// restart.
  func awaitChange() -> Treatment { isInterrupted() ? .interrupt() : .hold(.change) }

  /// Decides a poll that has found nothing ready: it waits, or a signal interrupts it; nil if its timeout has passed.
  func pollAgain(
    timeout: @autoclosure () -> Nanoseconds?, under mask: Pointer<UInt64> = .null,
    of file: Int32? = nil
  ) -> Treatment? {
    if hasExpired(noteEmptyPoll(timeout: timeout(), of: file)) { return nil }
    guard isInterrupted(under: mask) else { return .hold(.change) }
    // Only the real call can put its own signal mask in place.
    return mask.isNull ? .failure(EINTR) : .execute
  }

  private func noteEmptyPoll(timeout: Nanoseconds?, of file: Int32?) -> Nanoseconds? {
    thread.call?.isDozing = timeout == .zero
    return clock.noteEmptyPoll(timeout: timeout, of: file)
  }

  /// Fails a non-blocking call on the descriptor in its first argument with `EAGAIN`, after a short wait if the thread
  /// is busy-polling.
  func wouldBlock() -> Treatment {
    pollAgain(timeout: Nanoseconds.zero, of: call[0] as Int32) ?? .failure(EAGAIN)
  }

  /// Decides a read of a simulated file that has no data: it waits, or fails with `EAGAIN` if the file is non-blocking.
  func awaitInput(of file: any ReadableFile) -> Treatment {
    file.placeholder.copy.isBlocking ? awaitChange() : wouldBlock()
  }
}
#endif
