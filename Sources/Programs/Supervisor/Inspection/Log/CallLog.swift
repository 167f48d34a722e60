/// Receives an strace-like log of the intercepted system calls of supervised programs, and the lines that they log.
package struct CallLog {
  /// One line of the call log: a system call, a signal, a thread's start or end, or a line that the program has logged.
  package struct Line: Sendable {
    package let node: String
    /// Whether the line comes from the `setup` command that a scenario runs to prepare a server; its times are on a
    /// separate clock from the server's.
    package let isOfSetup: Bool
    /// When the line was written, on the clock of the node's programs.
    package let time: RawInstant
    /// The virtual ID of the thread that the line is about; nil for a line that the program has logged.
    package let thread: Int32?
    package let text: String

    init(of launch: Launch, time: RawInstant, thread: Int32?, text: String) {
      (node, isOfSetup) = (launch.node, launch.isSetup)
      (self.time, self.thread, self.text) = (time, thread, text)
    }

    /// Formats the line for printing, with its time as the seconds since `origin`.
    package func text(since origin: RawInstant) -> String {
      let stamp: String = isOfSetup ? "setup" : CallLog.seconds(of: time - origin)
      return "\(stamp) \(thread.map { "[\($0)] " } ?? "")\(text)"
    }
  }

  private let node: String?
  let take: (Line) -> Void

  /// Creates a log that passes the lines of one node, or of all if that is nil, to `take` on the thread of the run.
  package init(of node: String?, take: @escaping (Line) -> Void) {
    self.node = node
    self.take = take
  }

  /// This log if it wants the lines of the named node, and otherwise nil.
  func covering(_ name: String) -> CallLog? { node ?? name == name ? self : nil }

  /// Formats nanoseconds as seconds, cut to some digits after the point.
  package static func seconds(of time: RawDuration, digits: Int = 6) -> String {
    let fraction: Substring = "\(1_000_000_000 + time.magnitude % 1_000_000_000)".dropFirst()
    return "\(time < 0 ? "-" : "")\(time.magnitude / 1_000_000_000).\(fraction.prefix(digits))"
  }
}
