#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles Orrery's own `prctl` option, by which a test runner stops the virtual clock and runs a debugger on Orrery's
/// terminal.
///
/// The call takes no virtual time and draws no random value, so a run is the same with and without that terminal.
struct ConsoleCalls: CallHandler {
  enum Request: Int {
    case query, stopClock, startClock, write, read
  }

  /// The number of Orrery's `prctl` option, "ORRY" in ASCII; it has one of the bits for which the filter traps `prctl`.
  static let option: Int32 = 0x4f52_5259

  let call: CallContext

  func serve(_ number: Int, buffer: Pointer<UInt8>, length: Int) -> Treatment {
    guard let request = Request(rawValue: number), length >= 0 else { return .failure(EINVAL) }
    let count: Int = min(length, 1 << 16)
    switch (request, kernel.instruments.console) {
    case (.query, let console): return .answer(console == nil ? 0 : console == .failures ? 2 : 1)
    case (.stopClock, _), (.startClock, _):
      thread.collectTime(for: kernel, isPolling: false)
      clock.isStopped = request == .stopClock
      kernel.scheduler.favourite = clock.isStopped ? thread : nil
      // What the vDSO has counted meanwhile must not show.
      process.publishedTime = nil
      if kernel.isUnderTest { thread.publishTime(of: kernel, isPolling: false) }
      return .answer(0)
    case (_, nil): return .failure(ENOTTY)
    case (.write, _):
      guard let bytes = thread.read(count, at: buffer) else { return .failure(EFAULT) }
      let written: Int = OrreryPlatform.write(STDERR_FILENO, bytes, count)
      return written < 0 ? .failure(EIO) : .answer(written)
    case (.read, _):
      var bytes: [UInt8] = Array(repeating: 0, count: count)
      let got: Int = max(0, OrreryPlatform.read(STDIN_FILENO, &bytes, count))
      return answer(got, writingAll: Array(bytes[..<got]), to: buffer)
    }
  }

  /// Answers the read by which Python's debugger gets a command after its prompt; nil for any other read.
  ///
  /// Besides descriptor 0, any plain file or device qualifies, since a daemon's stdin may be `/dev/null` under another
  /// number.
  func answerDebugger(_ access: FileAccess, of file: any OpenFile) -> Treatment? {
    guard case .buffer(let buffer) = access.transfer, buffer.length > 0, !file.isSocket,
      access.number == STDIN_FILENO || file is PlainFile, let host = kernel.host,
      let line = kernel.prompt.answer(
        to: thread, on: host.name, hasConsole: kernel.instruments.console != nil)
    else { return nil }
    let bytes: [UInt8] = Array(line.prefix(buffer.length))
    return answer(bytes.count, writingAll: bytes, to: buffer.base)
  }
}
#endif
