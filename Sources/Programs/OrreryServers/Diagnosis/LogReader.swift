import Histories
import OrreryBase
import OrreryDrivers
import Text

/// Reads the lines of one log in their order, since those of a stack trace may look like any other.
struct LogReader {
  private static let traceStarts: [String] = [
    "goroutine ", "created by ", "Stack trace", "PHP Stack trace", "PHP  ", "stack backtrace:",
    "During handling of the above exception", "The above exception was", "Call Stack",
  ]
  private static let indentedStarts: [String] = ["at ", "File \"", "... ", "thrown in ", "^"]

  private var isInTraceback: Bool = false
  private var isInGoroutine: Bool = false

  static func severities(of lines: [String]) -> [Severity] {
    var reader: LogReader = LogReader()
    return lines.map { reader.read($0) }
  }

  /// Takes a line that is not blank, as `String.readableLogLine` gives it.
  mutating func read(_ line: String) -> Severity {
    if isInTraceback, !line.isIndented {
      isInTraceback = false
      // Python's exceptions have any name, but another process may write in between.
      let name: String = line.before(": ") ?? line
      if name.first?.isLetter == true, !name.has(" "), name != name.uppercased() { return .ending }
    }
    isInTraceback = isInTraceback || line.hasSuffix("Traceback (most recent call last):")
    isInGoroutine =
      line.hasPrefix("goroutine ")
      || isInGoroutine
        && (line.isIndented || line.hasSuffix(")") && line.before("(")?.has(" ") == false)
    return isInTraceback || isInGoroutine || Self.isFrame(line) ? .frame : Severity(of: line)
  }

  private static func isFrame(_ line: String) -> Bool {
    let text: String = line.trimmed
    // C++, PHP and Rust number their frames, as in `3. `, `#3 ` and `3: `.
    let number: Substring = text.prefix { $0 != " " }
    let isNumbered: Bool =
      number.hasPrefix("#") && Int(number.dropFirst()) != nil
      || Int(number.dropLast()) != nil && [".", ":"].contains(number.last)
        && ["::", "0x", "/"].contains(where: text.has)
    let isOfRuby: Bool =
      (text.has(":in `") || text.has(":in '")) && text.hasSuffix("'") && !text.has("': ")
    let isOfLibC: Bool = text.has("+0x") && text.hasSuffix("]")
    return isNumbered || isOfRuby || isOfLibC || traceStarts.contains(where: line.hasPrefix)
      || line.isIndented && (indentedStarts.contains(where: text.hasPrefix) || text.has(".go:"))
  }
}

extension String {
  /// Without colours; a line of JSON becomes its level, its message and its other fields.
  var readableLogLine: String {
    guard hasPrefix("{"), let fields = (try? JSON(parsing: self))?.members,
      let message = fields.first(where: { ["msg", "message", "@message"].contains($0.key) }),
      let text = message.value.string
    else { return withoutColors }
    let keys: [String] = ["s", "level", "severity", "lvl", "@level", "log.level", "error_severity"]
    let level: String? = fields.first { keys.contains($0.key) }.map { field in
      switch field.value.string ?? field.value.line {
      // MongoDB has letters, and pino and Bunyan have numbers.
      case "F", "60": "FATAL"
      case "E", "50": "ERROR"
      case "W", "40": "WARN"
      case "I", "30": "INFO"
      case "D1", "D2", "D3", "D4", "D5", "20", "10": "DEBUG"
      case let name: name.uppercased()
      }
    }
    let omitted: [String] =
      keys + [message.key, "t", "ts", "time", "timestamp", "@timestamp", "caller", "stacktrace"]
      + ["c", "id", "ctx", "svc"]
    let shown = fields.filter { !omitted.contains($0.key) }
      .flatMap { $0.key == "attr" ? $0.value.members ?? [$0] : [$0] }
    let rest: [String] = shown.map { "\($0.key)=\($0.value.string ?? $0.value.line)" }
    return ([level, text].compactMap(\.self) + rest).joined(separator: " ")
  }
}
