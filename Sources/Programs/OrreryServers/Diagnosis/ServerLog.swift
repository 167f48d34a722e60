import OrreryBase
import OrreryDrivers
import ProtocolKit
import Text

/// The log of a node's program, as far as a finding may quote it: its beginning and its end.
struct ServerLog {
  private static let keptAtEachEnd: Int = 2_000
  /// A longer line of JSON is cut, and then quoted as it is.
  private static let longestLine: Int = 4_000
  /// The errors of a server that has served for a while say little about its end.
  private static let recent: Int = 200
  /// A log of so many lines is quoted whole.
  private static let short: Int = 6

  private var kept: [String] = []
  /// When the last line was written.
  private(set) var lastTime: Int64?

  var isEmpty: Bool { kept.isEmpty }

  /// The last line that is not blank, made readable.
  var lastLine: String? { kept.last { !$0.trimmed.isEmpty }?.readableLogLine.trimmed }

  mutating func add(_ line: String, at time: Int64? = nil) {
    let most: Int = Self.keptAtEachEnd
    if kept.count == 3 * most { kept.removeSubrange(most..<2 * most) }
    kept.append(line.clipped(to: Self.longestLine))
    lastTime = time ?? lastTime
  }

  /// The lines that are not blank, made readable: all of a start, or else the recent ones.
  func lines(ofStart isOfStart: Bool) -> [String] {
    kept.suffix(isOfStart ? kept.count : Self.recent).map(\.readableLogLine)
      .filter { !$0.trimmed.isEmpty }
  }

  /// The end of the log; if that is a stack trace, the quote has the error that it belongs to instead.
  var ending: LogQuote {
    let lines: [String] = lines(ofStart: false)
    var tail: StandardErrorLog = StandardErrorLog()
    for line in lines { tail.add(line) }
    let quote: LogQuote = tail.quote(calling: "log")
    let all: [Severity] = LogReader.severities(of: lines)
    let others: [Int] = all.indices.filter { all[$0] != .frame }.suffix(Self.short)
    guard all.suffix(Self.short).contains(.frame),
      let error = others.last(where: { all[$0] >= .error }),
      !quote.lines.contains(where: { $0.has(String(lines[error].trimmed.prefix(100))) })
    else { return quote }
    let told: [String] = others.drop { $0 < error }.map { lines[$0].trimmed.clipped(to: 300) }
    return LogQuote(of: "log", lines: told, omitsStackTrace: true)
  }

  /// The errors in the log, or its end if it is short or has none.
  func reason(ofStart isOfStart: Bool) -> LogQuote {
    let lines: [String] = lines(ofStart: isOfStart)
    guard lines.count > Self.short, let excerpt = ErrorExcerpt(of: lines) else { return ending }
    return LogQuote(of: "log", lines: excerpt.quoted, isEnd: false)
  }
}
