import OrreryPlatform
package import Supervisor
import Terminal

/// A message about a run of external programs, which a worker sends to its parent as one line on stderr.
package enum Heartbeat {
  /// A progress report: the virtual time that the run has reached, and a text for the status line.
  case progress(ClusterFeed.Status)
  /// The named thread of an external program is using most of the processor.
  case busy(thread: String)
  /// The worker is making the run again from its start, so the run's time limit starts again too.
  case restart
  /// A run that began at a snapshot has differed from the same run made from the start.
  case snapshotMismatch

  private static let progressPrefix: String = "orrery-progress "
  private static let busyPrefix: String = "orrery-busy "
  private static let restartLine: String = "orrery-restart"
  private static let snapshotMismatchLine: String = "orrery-wrong-branch"
  /// The time between two reports: short enough for a status line that looks alive, and too long to slow a run.
  private static let intervalMicroseconds: UInt32 = 500_000
  /// The reporting thread only formats a line, so a small stack is enough.
  private static let stackBytes: Int = 1 << 20

  /// Starts the thread that reports the progress which runs post to `feed`.
  ///
  /// A worker calls this once, and so does each of its forks, because a fork inherits no threads.
  package static func start(reporting feed: ClusterFeed) {
    DetachedThread.start(stackSize: stackBytes) {
      while true {
        usleep(intervalMicroseconds)
        Brancher.betweenForks {
          if let thread = BusyThread.latest { Heartbeat.busy(thread: thread.description).send() }
          if let status = feed.take() { Heartbeat.progress(status).send() }
        }
      }
    }
  }

  /// Decodes a line of a worker's stderr, and returns nil if the line is ordinary output.
  init?(line: String) {
    if line == Self.restartLine {
      self = .restart
    } else if line == Self.snapshotMismatchLine {
      self = .snapshotMismatch
    } else if line.hasPrefix(Self.busyPrefix) {
      self = .busy(thread: String(line.dropFirst(Self.busyPrefix.count)))
    } else if line.hasPrefix(Self.progressPrefix) {
      let fields: [Substring] = line.dropFirst(Self.progressPrefix.count)
        .split(separator: " ", maxSplits: 1)
      guard fields.count == 2, let time = Int64(fields[0]) else { return nil }
      self = .progress(ClusterFeed.Status(time: time, text: String(fields[1])))
    } else {
      return nil
    }
  }

  /// The message as a line without its line break.
  ///
  /// Control characters in its text are escaped.
  var line: String {
    switch self {
    case .progress(let status): "\(Self.progressPrefix)\(status.time) \(PrintableText(status.text))"
    case .busy(let thread): "\(Self.busyPrefix)\(PrintableText(thread))"
    case .restart: Self.restartLine
    case .snapshotMismatch: Self.snapshotMismatchLine
    }
  }

  /// Writes the message to stderr, where the worker's parent reads it.
  func send() { StandardError.writeVerbatim(line + "\n") }
}
