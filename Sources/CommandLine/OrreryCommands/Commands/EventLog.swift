import Determinism
import Exploration
import ProtocolKit
import Simulation
import Terminal

/// The events of a run as people read them: number, time, cause, what happened, what followed.
struct EventLog {
  private let context: CommandContext

  init(_ context: CommandContext) {
    self.context = context
  }

  /// Writes the events of a run, but for the first ones, which were written while it went on.
  func write(_ record: RunRecord, after written: Int = 0) {
    var text = ""
    for event in record.recorder.events.dropFirst(written) {
      for line in Self.lines(event) { text += line + "\n" }
      if text.utf8.count > 1 << 16 {
        StandardOutput.write(text)
        text = ""
      }
    }
    StandardOutput.write(text + (text.isEmpty && written == 0 ? "" : "\n"))
  }

  /// One event with what followed from it.
  static func lines(_ event: TraceEvent) -> [String] {
    [line(event)] + event.notes.map { "                            | \($0)" }
  }

  /// One event on one line.
  static func line(_ event: TraceEvent) -> String {
    let number = TextLayout.paddedLeft(event.id.description, to: 7)
    let time = " " + TextLayout.paddedLeft(event.instant.description, to: 12)
    let cause = TextLayout.padded("<\(event.cause)", to: 8)
    return "\(number)\(time)  \(cause) \(event.text)"
  }
}
