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
    [line(event)] + event.notes.map { noteMargin + $0 }
  }

  /// The lines of an event in a run that still goes on, where only the longest duration of a fault may be known.
  static func text(ofCurrent event: TraceEvent, mayEndEarly: Bool) -> String {
    var lines: [String] = lines(event)
    if mayEndEarly, event.kind == .faultBegins, case .fault(let fault, _, let span) = event.content
    {
      lines[0] = margin(of: event) + "\(fault) for at most \(span)"
    }
    return lines.map { $0 + "\n" }.joined()
  }

  /// The lines of an event within a width; a long text goes on below its beginning.
  static func lines(_ event: TraceEvent, width: Int) -> [String] {
    let margin: String = margin(of: event)
    let below: String = TextLayout.padded("", to: margin.count)
    return TextLayout.hanging(event.text, after: margin, thenAfter: below, width: width)
      + event.notes.flatMap {
        TextLayout.hanging($0, after: noteMargin, thenAfter: noteMargin + "  ", width: width)
      }
  }

  private static let noteMargin: String = "                            | "

  /// One event on one line.
  static func line(_ event: TraceEvent) -> String { margin(of: event) + event.text }

  /// The number, the time and the cause of an event, in columns.
  private static func margin(of event: TraceEvent) -> String {
    let number = TextLayout.paddedLeft(event.id.description, to: 7)
    let time = " " + TextLayout.paddedLeft(event.instant.description, to: 12)
    let cause = TextLayout.padded("<\(event.cause)", to: 8)
    return "\(number)\(time)  \(cause) "
  }
}

extension TextLayout {
  /// The least room that wrapped text gets, however narrow the terminal is.
  private static var leastRoom: Int { 20 }

  /// A text behind a margin; if it is too long it is broken between words, and goes on behind another margin.
  static func hanging(_ text: String, after margin: String, thenAfter below: String, width: Int)
    -> [String]
  {
    guard margin.count + text.count > width else { return [margin + text] }
    let room: Int = max(leastRoom, width - max(margin.count, below.count))
    return wrap(text, width: room).enumerated().map { ($0 == 0 ? margin : below) + $1 }
  }
}
