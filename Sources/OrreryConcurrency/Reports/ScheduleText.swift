import Determinism
import Terminal

/// A line of the program under test.
struct CodePlace: CustomStringConvertible {
  /// Orrery's own sources, in which no user looks for a bug.
  private static let ownFolder: String =
    #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(3)
    .joined(separator: "/") + "/Orrery"

  let description: String

  /// Nil for code that the compiler, the standard library or Orrery has written.
  init?(path: String, line: Int) {
    guard line > 0, path.hasSuffix(".swift"), !path.hasPrefix(Self.ownFolder),
      !path.contains("/stdlib/public/"), !path.contains("/swift-testing/"),
      !path.contains("@__swiftmacro"), let file = path.split(separator: "/").last
    else { return nil }
    description = "\(file):\(line)"
  }
}

/// A trace in words: which task ran on which actor, and where it was suspended.
struct ScheduleText {
  private static let mostTurns: Int = 20
  private static let mostItems: Int = 8

  private let turns: [Trace.Turn]
  private let trace: Trace
  private let width: Int
  private let places: [UInt: CodePlace]

  init(_ trace: Trace, width: Int) {
    (self.trace, self.width) = (trace, width)
    turns = trace.turns.filter { $0.task.number > 0 }
    let shown: [Trace.Turn] =
      Array(turns.suffix(Self.mostTurns)) + trace.remaining.prefix(Self.mostItems)
    places = CodePlace.lookUp(Set(shown.flatMap(\.resumePoints)).sorted())
  }

  var schedule: [String] {
    let skipped: Int = max(0, turns.count - Self.mostTurns)
    let earlier: Int = trace.droppedTurns + skipped
    var lines: [String] =
      earlier > 0 ? ["  (\(TextLayout.counted(earlier, noun: "earlier step")) not shown)"] : []
    var time: Nanoseconds = .zero
    for (number, turn) in zip((earlier + 1)..., turns.dropFirst(skipped)) {
      let prefix: String = turn.time == time ? "" : "At \(Self.words(turn.time)), "
      time = turn.time
      lines += indented(prefix + sentence(turn), behind: "\(number).")
    }
    return lines
  }

  /// The last notes of the steps that the schedule leaves out.
  var earlierNotes: [String] {
    (trace.droppedNotes + turns.dropLast(Self.mostTurns))
      .flatMap { turn in turn.notes.map { "At \(Self.words(turn.time)), \(turn.task.label): \($0)" }
      }
      .suffix(Self.mostTurns).flatMap { indented($0, behind: "-") }
  }

  var remaining: [String] {
    let lines: [String] = trace.remaining.prefix(Self.mostItems).map { turn in
      "  \(turn.task.label) is suspended\(place(of: turn))"
    }
    let more: Int = trace.remaining.count - lines.count
    return lines + (more > 0 ? ["  and \(more) more"] : [])
  }

  private func sentence(_ turn: Trace.Turn) -> String {
    var parts: [String] = []
    if !turn.actors.isEmpty { parts.append("runs on \(Self.list(turn.actors))") }
    if !turn.started.isEmpty { parts.append("starts \(Self.list(turn.started))") }
    if !turn.notes.isEmpty { parts.append("notes \(Self.list(turn.notes.map { "\"\($0)\"" }))") }
    if turn.hasFailed {
      parts.append("fails")
    } else if turn.hasFinished {
      parts.append("finishes")
    } else if !turn.resumePoints.isEmpty {
      parts.append("is suspended\(place(of: turn))")
    }
    return "\(turn.task.label) \(parts.isEmpty ? "runs" : Self.list(parts))."
  }

  private func place(of turn: Trace.Turn) -> String {
    let lines: [String] = turn.resumePoints.compactMap { places[$0]?.description }
    guard let line = lines.first else { return "" }
    return " at \(line)" + (lines.first { $0 != line }.map { ", called from \($0)" } ?? "")
  }

  private func indented(_ text: String, behind label: String) -> [String] {
    let head: String = TextLayout.paddedLeft(label, to: 5) + " "
    return TextLayout.wrap(text, width: width - head.count).enumerated().map { place, line in
      (place == 0 ? head : String(repeating: " ", count: head.count)) + line
    }
  }

  private static func list(_ items: [String]) -> String {
    let more: Int = items.count - mostItems
    let shown: [String] = more > 1 ? items.prefix(mostItems) + ["\(more) more"] : items
    guard let last = shown.last, shown.count > 1 else { return shown.joined() }
    return "\(shown.dropLast().joined(separator: ", ")) and \(last)"
  }

  private static func words(_ time: Nanoseconds) -> String {
    let units: [(name: String, size: Int64)] = [("s", 1_000_000_000), ("ms", 1_000_000)]
    return units.first { time.count % $0.size == 0 }.map { "\(time.count / $0.size) \($0.name)" }
      ?? time.description
  }
}
