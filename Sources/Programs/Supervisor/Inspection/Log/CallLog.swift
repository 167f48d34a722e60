/// Receives the trapped calls and the log lines of supervised programs.
package struct CallLog {
  /// A call, a signal, a birth or a death; or a line that the program has logged.
  package struct Line: Sendable {
    package let node: String
    /// Whether it is of the `setup` command of a real server, which has a clock of its own.
    package let isOfSetup: Bool
    /// On the clock of the node's programs.
    package let time: RawInstant
    /// The virtual ID; nil for a log line.
    package let thread: Int32?
    package let text: String

    init(of launch: Launch, time: RawInstant, thread: Int32?, text: String) {
      (node, isOfSetup) = (launch.node, launch.isSetup)
      (self.time, self.thread, self.text) = (time, thread, text)
    }

    /// The line as it is printed, with the seconds since an instant.
    package func text(since origin: RawInstant) -> String {
      let stamp: String = isOfSetup ? "setup" : CallLog.seconds(of: time - origin)
      return "\(stamp) \(thread.map { "[\($0)] " } ?? "")\(text)"
    }
  }

  private let node: String?
  let take: (Line) -> Void

  /// Hands over the lines of one node, or of all, on the thread of the run.
  package init(of node: String?, take: @escaping (Line) -> Void) {
    self.node = node
    self.take = take
  }

  /// Nil if it is about another node.
  func covering(_ name: String) -> CallLog? { node ?? name == name ? self : nil }

  /// Nanoseconds as seconds, cut to some digits after the point.
  package static func seconds(of time: RawDuration, digits: Int = 6) -> String {
    let fraction: Substring = "\(1_000_000_000 + time.magnitude % 1_000_000_000)".dropFirst()
    return "\(time < 0 ? "-" : "")\(time.magnitude / 1_000_000_000).\(fraction.prefix(digits))"
  }
}
