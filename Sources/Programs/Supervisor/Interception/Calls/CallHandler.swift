#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The handlers of one family of calls, made anew for each decision.
///
/// What outlasts a call belongs to a part of the `SimulatedKernel`, or to a process.
protocol CallHandler {
  var call: CallContext { get }

  init(call: CallContext)
}

/// Handlers that only the table of real servers leads to.
protocol ServerCallHandler: CallHandler {}

extension ServerCallHandler {
  var host: Host {
    guard let host = kernel.host else { preconditionFailure("only a real server has a host") }
    return host
  }
}

/// An `OpenFile` decides calls with the helpers of a handler.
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

  /// What a descriptor stands for; nil if it is not open.
  func file(_ number: Int32) -> (any OpenFile)? { kernel.file(number, of: process) }

  /// The file behind a descriptor, for a call that only one kind of simulated file takes.
  func simulated<File: SimulatedFile>(_ kind: File.Type, _ number: Int32) -> File? {
    process.files[number] as? File
  }

  /// Answers with a result once a value is written to an address, which may be null.
  func answer<Value>(_ result: Int, writing value: Value, to pointer: Pointer<Value>) -> Treatment {
    pointer.isNull || thread.write(value, to: pointer) ? .answer(result) : .failure(EFAULT)
  }

  /// The same for some values in a row.
  func answer<Value>(
    _ result: Int, writingAll values: [Value], to pointer: Pointer<Value>
  ) -> Treatment {
    pointer.isNull || thread.write(all: values, to: pointer) ? .answer(result) : .failure(EFAULT)
  }

  /// Lets the kernel execute a call that may end the waits of other threads.
  func executeChange() -> Treatment {
    kernel.scheduler.noteChange()
    return .execute
  }
}

/// Waiting.
extension CallHandler {
  /// The nanoseconds at an address; nil for a null pointer.
  ///
  /// A malformed time makes the call fail.
  func span(at pointer: Pointer<some TimeFormat>) -> Nanoseconds? {
    guard !pointer.isNull else { return nil }
    guard let time = thread.read(pointer) else { return .zero }
    if time.isMalformed { thread.call?.isMalformed = true }
    return Nanoseconds(time.nanoseconds)
  }

  /// Whether the timeout of the call has passed; it is read when the call is first looked at.
  func hasExpired(_ timeout: @autoclosure () -> Nanoseconds?) -> Bool {
    if thread.call?.hasWaited == false {
      let deadline: ProgramInstant? = timeout().flatMap(clock.deadline)
      thread.call?.deadline = deadline
    }
    return thread.call?.deadline.map { $0 <= clock.now } ?? false
  }

  /// What is left of the timeout of a held call.
  var remainingTime: Nanoseconds {
    let deadline: ProgramInstant = thread.call?.deadline ?? ProgramInstant.start + .endless
    return max(.zero, deadline - clock.now)
  }

  /// Whether a signal is pending that ends a wait, under the thread's mask or the one at an address.
  func isInterrupted(under mask: Pointer<UInt64> = .null) -> Bool {
    kernel.signals.interrupts(thread, under: thread.read(mask))
  }

  /// Holds the call until something changes; after a signal's handler it may begin again.
  func awaitChange() -> Treatment { isInterrupted() ? .interrupt() : .hold(.change) }

  /// What becomes of a poll that found nothing ready; nil if its time is up.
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

  /// What becomes of a call that finds nothing to take from its first argument, and must not wait.
  func wouldBlock() -> Treatment {
    pollAgain(timeout: Nanoseconds.zero, of: call[0] as Int32) ?? .failure(EAGAIN)
  }

  /// What becomes of a read of a simulated file that has nothing.
  func awaitInput(of file: any ReadableFile) -> Treatment {
    file.placeholder.copy.isBlocking ? awaitChange() : wouldBlock()
  }
}
#endif
