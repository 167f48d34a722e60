import OrreryBase
import OrreryCapture
import OrreryRunners
import Text

/// The log of a test program or a driver, from which its tests, its traceback and its last error are read.
///
/// It takes the lines as they were written, and masks secrets in all that it returns.
struct TestOutput {
  /// The last error is sought in so many lines that are not blank; an earlier one has not ended the program.
  private static let searchedLines: Int = 60
  /// So many lines are read for that search, which leaves room for the traceback above the error.
  private static let readLines: Int = 100
  /// An error that is followed by more unindented lines than this was logged and survived.
  private static let mostLinesAfterError: Int = 8

  /// The lines as the test runners read them.
  var log: TestLog
  /// How many lines came after the request for a traceback; nil before that request.
  private var linesOfTraceback: Int?
  private let secrets: Secrets

  init(hiding secrets: Secrets = Secrets()) {
    self.secrets = secrets
    log = TestLog(hiding: secrets)
  }

  /// The lines since the request for a traceback, or all that are kept if there was none.
  var maskedLines: [String] {
    log.lines.suffix(linesOfTraceback ?? log.lines.count).map { secrets.masking($0) }
  }

  mutating func add(_ text: String) {
    log.add(text)
    linesOfTraceback? += 1
  }

  /// Notes that the program has been asked for a traceback, which the following lines are.
  mutating func expectTraceback() { linesOfTraceback = 0 }

  /// An error in a program's log.
  struct LoggedError: CustomStringConvertible {
    /// Its words without their values.
    let words: String
    /// Where it was raised, if a traceback shows that.
    let origin: String?

    var description: String { "\"\(words)\"" + (origin.map { " in \($0)" } ?? "") }
  }

  /// The program's last error; nil if it logged none.
  var lastError: LoggedError? {
    let tail: [String] = log.lines.suffix(Self.readLines).filter { !$0.trimmed.isEmpty }.map {
      secrets.masking($0)
    }
    let headline: Int? = tail.suffix(Self.searchedLines).indices.last {
      Self.isHeadline(at: $0, in: tail)
    }
    guard let index = headline ?? tail.indices.last(where: { tail[$0].shape != nil }) else {
      return nil
    }
    // Rust puts the message on the next line.
    let text: String = tail[index...].prefix(tail[index].hasPrefix("thread '") ? 2 : 1)
      .joined(separator: " ")
    let start: Int = tail[..<index].lastIndex { $0.hasPrefix("Traceback (") } ?? index
    let origin: String? = headline == nil ? nil : Traceback(Array(tail[start...])).origin
    return text.shape.map { LoggedError(words: $0, origin: origin) }
  }

  /// Whether a line names an uncaught error: the first of a stack trace, or the last of Python's.
  private static func isHeadline(at index: Int, in lines: [String]) -> Bool {
    let line: String = lines[index]
    if line.hasPrefix("panic: ") || line.hasPrefix("thread '") && line.has("panicked") {
      return true
    }
    guard line.first?.isWhitespace == false else { return false }
    guard line.has("Error") || line.has("Exception") else { return false }
    let rest: ArraySlice<String> = lines[(index + 1)...]
    guard rest.count(where: { $0.first?.isWhitespace == false }) <= mostLinesAfterError else {
      return false
    }
    return index > 0 && lines[index - 1].hasPrefix("  ") && rest.count <= 1
      || rest.contains {
        $0.hasPrefix(" ") || $0.hasPrefix("\t") ? $0.trimmed.hasPrefix("at ") : false
      }
  }
}
