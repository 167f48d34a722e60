import Histories
import OrreryPlatform
import OrreryWorkers
import Terminal

/// What `orrery check` shows while it works: a status line on a terminal, plain lines elsewhere.
struct CheckProgress {
  /// How often a line is printed where nothing can be repainted.
  private static let plainInterval: TimeInterval = 10
  /// What takes less time needs no progress.
  private static let patience: TimeInterval = 0.5

  private let context: CommandContext
  private var line: ProgressLine
  private var lastPlainLine: TimeInterval = 0

  init(_ context: CommandContext) {
    self.context = context
    line = ProgressLine(on: context.diagnostics)
  }

  mutating func show(_ known: CheckJob.Knowledge, after elapsed: TimeInterval) {
    guard !context.options.isQuiet, elapsed > Self.patience else { return }
    if context.diagnostics.canRepaint {
      let status = status(known, elapsed: elapsed)
      StandardError.writeVerbatim(line.update(status, at: UInt64(elapsed * 1_000)))
    } else if elapsed - lastPlainLine >= Self.plainInterval {
      lastPlainLine = elapsed
      StandardError.write(status(known, elapsed: elapsed) + "\n")
    }
  }

  mutating func clear() { StandardError.writeVerbatim(line.clear()) }

  private func status(_ known: CheckJob.Knowledge, elapsed: TimeInterval) -> String {
    let subject =
      known.file.map { TextLayout.counted($0.history.operations.count, noun: "operation") }
      ?? "the history"
    return "\(known.step) \(subject)  \(Int(elapsed)) s  \(WatchedWork.heldBytes >> 20) MiB"
  }
}
