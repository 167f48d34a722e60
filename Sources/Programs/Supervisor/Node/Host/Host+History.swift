#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// The history that a test program writes to `$ORRERY_HISTORY`.
extension Host {
  private var historyPath: String { "\(annex)/out/history" }

  var history: [UInt8]? {
    let file: Descriptor? = Descriptor.open(historyPath, flags: O_RDONLY | O_NONBLOCK)
    return file.map { $0.bytes(at: 0, count: min($0.status.st_size, 1 << 30)) }
  }

  /// Tells the capture, if there is one, how far the history has grown, so that a story can place its operations.
  func captureHistory(at now: RawInstant, wallClock: RawInstant) {
    guard let capture, let length = FileTree.status(of: historyPath)?.st_size, length > 0 else {
      return
    }
    let uptime: Nanoseconds = VirtualClock.usualUptime + (plan.conditions?.uptimeShift ?? .zero)
    capture.noteHistoryFile(
      of: nodeIndex, length: length, clocks: [now + uptime.count, plan.epoch + wallClock])
  }
}
#endif
