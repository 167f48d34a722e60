import Determinism
import OrreryBase
import OrreryDrivers
import Text

/// The few lines of a log that say why a program gave up: each distinct error once.
///
/// A server goes on logging while it shuts down, and survives many errors. So the main one is the first fatal
/// line, or else the error that led up to its last words, or else the first error.
struct ErrorExcerpt {
  /// Errors with no more lines between them belong to one failure.
  private static let widestGap: Int = 15
  private static let mostErrors: (first: Int, last: Int) = (3, 4)
  private static let longestLine: Int = 300

  private let lines: [String]
  private let severities: [Severity]
  /// The place of the main error.
  private let main: Int
  let severity: Severity

  /// Nil if no line tells of an error.
  init?(of lines: [String]) {
    let all: [Severity] = LogReader.severities(of: lines)
    guard let worst = all.max(), worst >= .complaint, let first = all.firstIndex(of: worst),
      let last = all.lastIndex(of: worst)
    else { return nil }
    // Most servers complain of something at every start.
    var place: Int = worst == .complaint ? last : first
    if worst == .ending, first > 0, all[first - 1] == .frame {
      // Python programs log the tracebacks of errors that they survive; a chain begins with its cause.
      place = last
      while let cause = all[..<place].lastIndex(of: worst), lines[cause + 1].has("above exception")
      {
        place = cause
      }
    } else if worst == .ending {
      for error in (0..<first).reversed() where all[error] == .error {
        if place == first || place - error <= Self.widestGap { place = error }
      }
    }
    (self.lines, severities, main, severity) = (lines, all, place, worst)
  }

  /// The line that names the main error.
  var headline: String { lines[main].trimmed.clipped(to: Self.longestLine) }

  /// The lines in their order, with `...` for those in between.
  var quoted: [String] {
    let reach: Int = severity == .complaint ? Self.widestGap : 2
    let errors: [Int] = distinct(
      lines.indices.filter {
        severities[$0] >= .error
          || severities[$0] == .complaint && abs($0 - main) <= reach
      })
    // The last line tells how far the program got.
    let end: [Int] = lines.indices.suffix(1).filter { severities[$0] != .frame }
    let some: [Int] =
      Array(errors.prefix(Self.mostErrors.first)) + errors.suffix(Self.mostErrors.last)
    var (quoted, previous): ([String], Int?) = ([], nil)
    for place in (distinct([main] + some + end) + context).sorted() where place != previous {
      if let previous, place > previous + 1 { quoted.append("...") }
      quoted.append(lines[place].trimmed.clipped(to: Self.longestLine))
      previous = place
    }
    return quoted
  }

  /// Lines are alike if they differ only in words with digits, such as times, addresses and IDs.
  private func distinct(_ places: [Int]) -> [Int] {
    var seen: SortedMap<String, Bool> = SortedMap()
    return places.filter { place in
      let words: [Substring] = lines[place].prefix(Self.longestLine)
        .split { !$0.isLetter && !$0.isNumber }.filter { !$0.contains(where: \.isNumber) }
      let shape: String = words.joined(separator: " ")
      defer { seen[shape] = true }
      return seen[shape] == nil
    }
  }

  /// Where the main error was raised, or else the lines that go on with its message.
  private var context: [Int] {
    let rest: Range<Int> = main + 1..<lines.count
    let frames: [Int] = (0..<main).reversed().prefix { severities[$0] == .frame }
    if let frame = frames.first(where: { lines[$0].trimmed.hasPrefix("File \"") }) {
      return [frame, frame + 1]
    }
    if let frame = rest.dropLast().first(where: { lines[$0].hasPrefix("main.") }) {
      return [frame, frame + 1]
    }
    return rest.prefix(3).prefix {
      severities[$0] != .frame && Severity.level(of: lines[$0]) == nil
    }
  }
}
