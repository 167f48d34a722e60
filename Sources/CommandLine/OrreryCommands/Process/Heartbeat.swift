import OrreryPlatform
import Supervisor
import Terminal

/// The lines on stderr by which a worker tells its parent how a run of external programs gets on.
enum Heartbeat {
  private static let prefix: String = "orrery-progress "
  /// Says that the run begins again, and so has all of its time again.
  static let restart: String = "orrery-restart"
  /// Says that a branch has differed from its run.
  static let wrongBranch: String = "orrery-wrong-branch"
  /// Is followed by the thread that has most of the processor.
  static let busyPrefix: String = "orrery-busy "

  /// Called once by the worker, and by each of its forks.
  static func start() {
    DetachedThread.start(stackSize: 1 << 20) {
      while true {
        usleep(500_000)
        Brancher.betweenForks {
          if let thread = BusyThread.latest {
            StandardError.writeVerbatim("\(busyPrefix)\(PrintableText(thread.description))\n")
          }
          guard let status = RunProgress.feed.take() else { return }
          StandardError.writeVerbatim("\(prefix)\(status.time) \(PrintableText(status.text))\n")
        }
      }
    }
  }

  /// Nil for any other line.
  static func status(in line: String) -> ClusterFeed.Status? {
    guard line.hasPrefix(prefix) else { return nil }
    let parts: [Substring] = line.dropFirst(prefix.count).split(separator: " ", maxSplits: 1)
    guard parts.count == 2, let time = Int64(parts[0]) else { return nil }
    return ClusterFeed.Status(time: time, text: String(parts[1]))
  }
}
