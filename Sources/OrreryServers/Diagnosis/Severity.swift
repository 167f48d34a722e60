import Histories
import OrreryDrivers

/// How bad a log line says things are, in the formats of the usual servers, runtimes and shells.
enum Severity: Comparable {
  case harmless
  /// It has no level, but the words of a complaint.
  case complaint
  case error
  /// The program gives up, and the reason may be in an earlier error.
  case ending
  /// The program gives up, and says why.
  case fatal

  /// A level comes after at most a date, a time, a zone, a thread and a logger.
  private static let headLength: Int = 120
  private static let levels: [(severity: Severity, names: [Substring])] = [
    (.fatal, "fatal panic emerg emergency ftl crit critical".split(separator: " ")),
    (.error, "error err severe alert".split(separator: " ")),
    (
      .harmless,
      "info inf note notice log system debug dbg trace warn warning wrn".split(separator: " ")
    ),
  ]
  /// PostgreSQL calls the end of one session fatal.
  private static let ofSessions: [String] = [
    "the database system is", "terminating connection", "terminating walreceiver",
    "connection to client lost",
  ]
  private static let endings: [String] = [
    "Traceback (most recent call last)", "] Aborting", "aborting after", "Fatal assertion",
    "Kernel pid terminated", "Runtime terminating during boot", "Got signal", "got signal",
    "Writing fatal message", "BACKTRACE", "still could not bind", "Exiting JVM",
  ]
  private static let fatalStarts: [String] = [
    "panic: ", "fatal error: ", "Exception in thread \"main\"", "BOOT FAILED",
    "Unhandled exception",
    "Error: Could not find or load", "Error: Unable to", "Error occurred during initialization",
    "terminate called", "Segmentation fault", "{\"init terminating in do_boot\"", "thread 'main'",
  ]
  private static let fatalParts: [String] = [
    "error while loading shared libraries", "bad interpreter", "Syntax error: ",
    "syntax error near",
    ": unbound variable", ": parameter not set", ", aborting.", "# Fatal ", "Fatal error",
  ]
  private static let errorStarts: [String] = [
    "=CRASH REPORT", "=ERROR REPORT", "=SUPERVISOR REPORT", "Exception in thread", "** exception",
    "** (", "thread '",
  ]
  private static let errorEnds: [String] = [
    ": not found", ": command not found", ": Permission denied", ": No such file or directory",
    ": Read-only file system", ": Address already in use",
  ]
  private static let complaints: [String] = [
    "error", "fail", "cannot", "can't", "could not", "couldn't", "unable to", "invalid", "unknown",
    "unrecognized", "no such", "denied", "refused", "exception", "usage:",
  ]

  /// Reads a line as `String.readableLogLine` gives it.
  init(of line: String) {
    let level: Severity? = Self.level(ofSessionEndIn: line) ?? Self.level(of: line)
    if level == .harmless {
      self = .harmless
    } else if Self.endings.contains(where: line.has) {
      self = .ending
    } else if Self.fatalStarts.contains(where: line.hasPrefix)
      || Self.fatalParts.contains(where: line.has)
    {
      self = .fatal
    } else if let level {
      self = level
    } else if Self.errorStarts.contains(where: line.hasPrefix) || line.namesException
      || Self.errorEnds.contains(where: line.hasSuffix)
    {
      self = .error
    } else {
      let isFrame: Bool = line.first?.isWhitespace == true
      self =
        !isFrame && Self.complaints.contains(where: line.lowercased().has) ? .complaint : .harmless
    }
  }

  /// The end of a session is routine in PostgreSQL's own log, and an error where a client quotes it.
  private static func level(ofSessionEndIn line: String) -> Severity? {
    guard let phrase = ofSessions.first(where: line.has), let head = line.before(phrase),
      level(of: line) != .harmless
    else { return nil }
    // A verbose log has the SQLSTATE after the level.
    let last: Substring? = head.split(separator: " ").last { $0.first?.isNumber != true }
    let isOwn: Bool =
      (last == "FATAL:" || last == "FATAL") && !complaints.contains(where: head.lowercased().has)
    return isOwn ? .harmless : .error
  }

  /// The first word that is written as a level: in capitals, in brackets, before a colon or after `level=`.
  private static func level(of line: String) -> Severity? {
    guard line.first?.isWhitespace == false else { return nil }
    let words: [Substring] = line.prefix(headLength).split(whereSeparator: \.isWhitespace)
    if let level = level(ofLetterIn: words) { return level }
    for (place, word) in words.enumerated() {
      // In "OS error: " the word belongs to a sentence.
      let beginsClause: Bool = place == 0 || words[place - 1].last?.isLetter != true
      let bare: Substring = word.hasPrefix("level=") ? word.dropFirst(6) : word
      for name in bare.split(whereSeparator: { !$0.isLetter && $0 != "_" && $0 != "." }) {
        let lower: String = name.lowercased()
        guard let level = levels.first(where: { $0.names.contains(lower[...]) }) else { continue }
        let isMarked: Bool =
          name.allSatisfy(\.isUppercase) || bare.count < word.count
          || beginsClause && word == "\(name):"
          || String(word).has("[\(name)]")
        if isMarked { return level.severity }
      }
    }
    return nil
  }

  /// Glog begins with `E0102`; MongoDB before 4.4, and etcd before 3.5, have the letter after the time.
  private static func level(ofLetterIn words: [Substring]) -> Severity? {
    guard let first = words.first else { return nil }
    let isGlog: Bool = [5, 9].contains(first.count) && first.dropFirst().allSatisfy(\.isNumber)
    let afterTime: Substring? =
      first.count >= 10 && first.first?.isNumber == true
      ? words.dropFirst().prefix(2).first { $0.count == 1 } : nil
    return switch isGlog ? first.first : afterTime?.first {
    case "F", "C": .fatal
    case "E": .error
    case "I", "W", "D", "N": .harmless
    default: nil
    }
  }
}

extension String {
  /// Whether it begins with the name of an exception, as in `java.io.IOException: ` or `TypeError: `.
  var namesException: Bool {
    let name: Substring = prefix { $0.isLetter || $0 == "." || $0 == "$" }
    let rest: Substring = dropFirst(name.count)
    return (name.hasSuffix("Error") || name.hasSuffix("Exception"))
      && (rest.isEmpty || rest.hasPrefix(":") || rest.hasPrefix(" ["))
  }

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
    let rest: [String] = fields.filter { !omitted.contains($0.key) }
      .flatMap { $0.key == "attr" ? $0.value.members ?? [$0] : [$0] }
      .map { "\($0.key)=\($0.value.string ?? $0.value.line)" }
    return ([level, text].compactMap(\.self) + rest).joined(separator: " ")
  }
}
