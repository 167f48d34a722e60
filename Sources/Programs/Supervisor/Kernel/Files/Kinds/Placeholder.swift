#if os(Linux)
import OrreryPlatform

/// A simulated file that can become readable but never writable, such as a timerfd.
protocol ReadableFile: SimulatedFile {
  var placeholder: Placeholder { get }
}

extension ReadableFile {
  var events: Int32 { placeholder.isReadable ? POLLIN : 0 }
}

/// The supervisor's duplicate of the real eventfd that a program holds in place of a simulated file.
///
/// The eventfd is kept readable exactly when the simulated file is, so that poll and the real epoll work on it
/// unchanged.
final class Placeholder {
  let copy: Descriptor
  private(set) var isReadable: Bool = false

  init(_ copy: Descriptor) {
    self.copy = copy
  }

  func raise() {
    guard !isReadable else { return }
    var count: UInt64 = 1
    isReadable = write(copy.number, &count, 8) == 8
  }

  func lower() {
    // A process that got the descriptor through a socket may have read it.
    guard isReadable else { return }
    var count: UInt64 = 0
    if copy.ready(for: POLLIN) != 0 { _ = read(copy.number, &count, 8) }
    isReadable = false
  }
}

/// A simulated timerfd, which expires on virtual time.
final class TimerFile: ReadableFile, @unchecked Sendable {
  let placeholder: Placeholder
  var timer: IntervalTimer

  init(_ placeholder: Placeholder, clock: VirtualClock.Kind) {
    self.placeholder = placeholder
    timer = IntervalTimer(clock: clock)
  }

  var linkText: String? { "anon_inode:[timerfd]" }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    TimerCalls(call).read(self, into: access.transfer)
  }
}

/// A simulated signalfd, which reports the pending signals in its mask.
final class SignalFile: ReadableFile, @unchecked Sendable {
  let placeholder: Placeholder
  var mask: UInt64

  init(_ placeholder: Placeholder, mask: UInt64) {
    self.placeholder = placeholder
    self.mask = mask
  }

  var linkText: String? { "anon_inode:[signalfd]" }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    SignalCalls(call).read(self, into: access.transfer)
  }
}
#endif
