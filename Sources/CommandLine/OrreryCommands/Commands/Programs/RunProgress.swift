import OrreryPlatform
import Supervisor
import Synchronization
import Terminal

/// Shows on stderr how far a run of real servers has come: one line on a terminal, and few lines elsewhere.
///
/// A thread of its own looks at the clock, so the run does not.
enum RunProgress {
  private struct Showing {
    let label: String
    let began: Date = Date()
    /// Nil where lines are added instead.
    var line: ProgressLine?
    var status: String?
    /// The seconds until the next of those lines.
    var due: TimeInterval = firstPlainLine
  }

  /// Where all runs of this process report, since it has one stderr.
  static let feed: ClusterFeed = ClusterFeed()

  /// A short run shows nothing.
  private static let firstPaint: TimeInterval = 1
  private static let firstPlainLine: TimeInterval = 5
  private static let longestSilence: TimeInterval = 30

  private static let showing: Mutex<Showing?> = Mutex(nil)
  /// When this process first showed progress.
  ///
  /// All lines count from then, so that their clock never goes back.
  private static let origin: Date = Date()
  private static let hasThread: Bool = {
    DetachedThread.start(stackSize: 1 << 20) {
      while true {
        usleep(200_000)
        if showing.withLock({ $0 != nil }) { show(feed.take()) }
      }
    }
    return true
  }()

  /// Shows the runs that some work makes, here or in a worker, each time with a label that says what for.
  static func during<Result>(
    _ label: String = "", of file: ScenarioFile, in context: CommandContext,
    work: () throws(CommandFailure) -> Result
  ) throws(CommandFailure) -> Result {
    if file.runsServers, !context.options.isQuiet, hasThread {
      // What goes to stdout meanwhile would land in the middle of a status line.
      let prints: Bool = context.arguments.givenOptions.contains(where: ["log", "calls"].contains)
      let repaints: Bool = context.diagnostics.canRepaint && !prints
      let line: ProgressLine? = repaints ? ProgressLine(on: context.diagnostics) : nil
      _ = feed.take()
      startClock()
      showing.withLock { $0 = Showing(label: label.isEmpty ? "" : "\(label), ", line: line) }
    }
    defer {
      end()
      InterruptedRun.endIfRequested()
    }
    return try work()
  }

  /// Takes the status line away.
  static func end() {
    showing.withLock { showing in
      StandardError.writeVerbatim(showing?.line?.clear() ?? "")
      showing = nil
    }
  }

  /// Writes a line to stderr, above the status line.
  static func write(_ line: String) {
    showing.withLock { showing in
      StandardError.writeVerbatim((showing?.line?.clear() ?? "") + "\(LogText(line))\n")
    }
  }

  /// Starts the clock of the progress lines, unless it is running.
  static func startClock() { _ = origin }

  /// The time since the clock was started, as a stopwatch shows it.
  static var clock: String {
    let seconds: Int = max(0, Int(-origin.timeIntervalSinceNow))
    return [seconds / 3_600, seconds / 60 % 60, seconds % 60]
      .map { ($0 < 10 ? "0" : "") + String($0) }.joined(separator: ":")
  }

  private static func show(_ news: ClusterFeed.Status?) {
    showing.withLock { showing in
      guard var shown = showing, let status = news?.text ?? shown.status else { return }
      shown.status = status
      let elapsed: TimeInterval = Date().timeIntervalSince(shown.began)
      let text: String = "\(clock)  \(shown.label)\(PrintableText(status))"
      if shown.line == nil, elapsed >= shown.due {
        StandardError.write(text + "\n")
        shown.due = elapsed + min(elapsed, longestSilence)
      } else if elapsed >= firstPaint {
        StandardError.writeVerbatim(shown.line?.update(text, at: UInt64(elapsed * 1_000)) ?? "")
      }
      showing = shown
    }
  }
}
