import Determinism
import OrreryBase
import OrreryHooks
import Terminal

/// A line of the program under test.
struct CodePlace: CustomStringConvertible {
  /// Orrery's own sources, in which no user looks for a bug.
  ///
  /// When whole modules are compiled, a path may be relative to the folder of the build, so each ending counts.
  private static let ownPrefixes: [String] = {
    let folders: [Substring] =
      #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(4)
    let sources: [String] = folders.indices.map { folders[$0...].joined(separator: "/") }
    return sources.flatMap { [$0 + "/Libraries/Orrery", $0 + "/Engine/Orrery"] }
  }()

  let description: String
  /// The named function in which it lies, such as `Pool.run`.
  let function: String

  /// Nil for code that the compiler, the standard library or Orrery has written.
  init?(path: String, line: Int, symbol: String) {
    guard line > 0, path.hasSuffix(".swift"), !Self.ownPrefixes.contains(where: path.hasPrefix),
      !path.contains("/stdlib/public/"), !path.contains("/swift-testing/"),
      !path.contains("@__swiftmacro"), case let file = path.fileName, !file.isEmpty
    else { return nil }
    description = "\(file):\(line)"
    function = String(
      symbol.split(separator: " in ").last?.split(separator: " for ").last?.prefix { $0 != "(" }
        ?? "")
  }
}

/// A trace in words: which task ran on which actor, and where it was suspended.
struct ScheduleText {
  private static let mostTurns: Int = 20
  private static let mostItems: Int = 8

  private let turns: [Trace.Turn]
  /// Those that it shows.
  private let tasks: [SimulatedTask]
  private let trace: Trace
  private let width: Int
  private let places: [UInt: CodePlace]

  init(_ trace: Trace, width: Int) {
    (self.trace, self.width) = (trace, width)
    turns = trace.turns.filter { $0.task.number > 0 }
    let shown: [Trace.Turn] =
      Array(turns.suffix(Self.mostTurns)) + trace.remaining.prefix(Self.mostItems)
    let named: [SimulatedTask] =
      shown.flatMap { [$0.task] + ($0.cancelled + $0.overtaken).prefix(Self.mostItems) }
      + trace.cycle.map(\.task)
    tasks = Dictionary(named.map { ($0.number, $0) }) { first, _ in first }.values.sorted {
      $0.number < $1.number
    }
    let addresses: [UInt] =
      shown.flatMap(\.resumePoints) + trace.cycle.flatMap(\.callers)
      + (trace.trap ?? []) + tasks.flatMap { trace.origins[$0.number] ?? [] }
    places = CodePlace.lookUp(Set(addresses).sorted())
  }

  /// All that it has to say, under headings.
  func sections(isShortened: Bool) -> [String] {
    let all: [(title: String, lines: [String])] = [
      ("LOCK ORDER", trace.cycle.flatMap { indented(sentence($0), behind: "-") }),
      ("TASKS", origins),
      ("EARLIER NOTES", earlierNotes), (isShortened ? "SCHEDULE, shortened" : "SCHEDULE", schedule),
      ("UNFINISHED TASKS", remaining),
    ]
    return all.flatMap { $0.lines.isEmpty ? [] : ["", $0.title] + $0.lines }
  }

  private var origins: [String] {
    tasks.flatMap { task -> [String] in
      guard task.number > 1,
        let place = trace.origins[task.number]?.compactMap({ places[$0] }).first
      else { return [] }
      return indented("\(task.label): from \(place.function), \(place)", behind: "-")
    }
  }

  private func sentence(_ edge: LockOrder.Edge) -> String {
    let (first, second): (String, String)
    switch edge.from {
    case .numbered(let number): first = "holds lock \(number)"
    case .task(let number, _):
      first = "runs the cancellation handler of task \(number), under that task's lock,"
    }
    switch edge.to {
    case .numbered(let number): second = "takes lock \(number)"
    case .task(edge.task.number, _): second = "needs its own task's lock"
    case .task(let number, _): second = "needs the lock of task \(number) to resume or cancel it"
    }
    return "\(edge.task.label) \(first) and \(second)\(place(of: edge.callers))."
  }

  private func state(of turn: Trace.Turn) -> String {
    let words: String =
      switch turn.stop {
      case orrery_at_lock: "is preempted before a lock"
      case orrery_at_unlock: "is preempted after an unlock"
      case orrery_at_continuation: "is preempted before a continuation"
      case orrery_at_handler: "is preempted before it installs a cancellation handler"
      case orrery_blocked: "waits for a lock"
      case orrery_stuck: "blocks its thread"
      default: "is suspended"
      }
    return words + place(of: turn.resumePoints, isInJob: turn.stop != nil)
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
      let late: String = Self.list(turn.overtaken.map(\.label))
      lines += indented(
        (late.isEmpty ? "" : "A timer overtakes \(late). ") + prefix + sentence(turn),
        behind: "\(number).")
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
      "  \(turn.task.label) \(state(of: turn))"
    }
    let more: Int = trace.remaining.count - lines.count
    return lines + (more > 0 ? ["  and \(more) more"] : [])
  }

  private func sentence(_ turn: Trace.Turn) -> String {
    var parts: [String] = []
    if !turn.actors.isEmpty { parts.append("runs on \(Self.list(turn.actors))") }
    if !turn.started.isEmpty { parts.append("starts \(Self.list(turn.started))") }
    if !turn.cancelled.isEmpty { parts.append("cancels \(Self.list(turn.cancelled.map(\.label)))") }
    if !turn.notes.isEmpty { parts.append("notes \(Self.list(turn.notes.map { "\"\($0)\"" }))") }
    if turn.hasFailed {
      parts.append(trace.trap.map { "traps" + place(of: $0) } ?? "fails")
    } else if turn.hasFinished {
      parts.append("finishes")
    } else if !turn.resumePoints.isEmpty || turn.stop != nil {
      parts.append(state(of: turn))
    }
    return "\(turn.task.label) \(parts.isEmpty ? "runs" : Self.list(parts))."
  }

  private func place(of points: [UInt], isInJob: Bool = true) -> String {
    let lines: [String] = points.compactMap { places[$0]?.description }
    guard let line = lines.first else { return "" }
    // The nearest callers of a lock are often its wrapper's.
    let file: Substring = line.prefix { $0 != ":" }
    let outside: String? = isInJob ? lines.first { !$0.hasPrefix(file) } : nil
    return " at \(line)"
      + ((outside ?? lines.first { $0 != line }).map { ", called from \($0)" } ?? "")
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
