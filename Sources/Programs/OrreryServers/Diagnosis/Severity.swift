import Text

/// How bad a log line says things are, in the formats of the usual servers, runtimes and shells.
enum Severity: Comparable {
  /// A line of a stack trace other than the error's message.
  case frame
  case harmless
  case warning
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
    (.fatal, "fatal fata panic emerg emergency ftl crit critical f c"),
    (.error, "error erro eror err severe alert e"),
    (.warning, "warn warning wrn w"),
    (.harmless, "info information inf note notice log system debug debu dbug dbg trace i d n"),
  ].map { ($0, $1.split(separator: " ")) }
  private static let routineOfRedis: [String] = ["maximum open files", "overcommit", "Huge Pages"]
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
    "Parse error: ",
  ]
  private static let errorStarts: [String] = [
    "=CRASH REPORT", "=ERROR REPORT", "=SUPERVISOR REPORT", "Exception in thread", "** exception",
    "** (", "thread '", "Caused by: ", "Uncaught ", "fail: ",
  ]
  private static let errorEnds: [String] = [
    ": not found", ": command not found", ": Permission denied", ": No such file or directory",
    ": Read-only file system", ": Address already in use",
  ]
  private static let complaints: [String] = [
    "error", "fail", "cannot", "can't", "could not", "couldn't", "unable to", "invalid", "unknown",
    "unrecognized", "no such", "denied", "refused", "exception", "usage:", "bad ", "wrong ",
    "corrupt", "unexpected", "timed out", " lost", "reset by peer", "broken pipe",
  ]

  /// Takes a line that is no frame; `LogReader` tells those.
  init(of line: String) {
    let level: Severity? =
      line.namesException ? .error : Self.level(ofSessionEndIn: line) ?? Self.level(of: line)
    if let level, level < .error {
      self = level
    } else if Self.endings.contains(where: line.has) {
      self = .ending
    } else if Self.fatalStarts.contains(where: line.hasPrefix)
      || Self.fatalParts.contains(where: line.has)
    {
      self = .fatal
    } else if let level {
      self = level
    } else if line.isIndented {
      self = Self.errorEnds.contains(where: line.hasSuffix) ? .error : .harmless
    } else {
      self = Self.isError(line) ? .error : Self.complains(line) ? .complaint : .harmless
    }
  }

  private static func complains(_ line: String) -> Bool {
    complaints.contains(where: line.lowercased().has)
  }

  /// For a line without a level; an exception may follow a time, `Uncaught` or `Caused by:`.
  private static func isError(_ line: String) -> Bool {
    errorStarts.contains(where: line.hasPrefix) || errorEnds.contains(where: line.hasSuffix)
      || line.has(": panic serving ") || line.has(":in ") && line.has("': ")
      || line.split(separator: " ", maxSplits: 5).contains {
        $0.hasSuffix(":") && String($0.trimmingPrefix("[")).namesException
      }
  }

  /// The end of a session is routine in PostgreSQL's own log, and an error where a client quotes it.
  private static func level(ofSessionEndIn line: String) -> Severity? {
    guard let phrase = ofSessions.first(where: line.has), let head = line.before(phrase),
      level(of: line) ?? .error >= .error
    else { return nil }
    // A verbose log has the SQLSTATE after the level.
    let words: [Substring] = head.split(separator: " ").filter { $0.first?.isNumber != true }
    let isQuoted: Bool = words.count > 1 && words[0].hasSuffix(":") && words[0].first != "["
    let isOwn: Bool = ["FATAL:", "FATAL"].contains(words.last) && !isQuoted && !complains(head)
    return isOwn ? .harmless : .error
  }

  /// Nil unless the line says what its level is.
  static func level(of line: String) -> Severity? {
    guard !line.isIndented else { return nil }
    let field: String? = [" level=", " lvl=", " severity="].lazy.compactMap(" \(line)".after).first
    let words: [Substring] = line.prefix(headLength).split(whereSeparator: \.isWhitespace)
    let letter: Severity? = level(ofLetterIn: words)
    let named: Severity? = letter ?? level(ofNameIn: words, of: line)
    // The message of a line with a level of its own may have such a field too.
    let isLogfmt: Bool = named == nil || words.first?.contains("=") == true
    let value: Substring? = isLogfmt ? field?.trimmingPrefix("\"").prefix(while: \.isLetter) : nil
    return value.flatMap(level(named:)) ?? level(ofRedisIn: words, of: line) ?? named
  }

  private static func level(named name: Substring) -> Severity? {
    let lower: Substring = name.lowercased()[...]
    return levels.first { $0.names.contains(lower) }?.severity
  }

  /// The first word that is written as a level: in capitals, in brackets, between tabs or before a colon.
  private static func level(ofNameIn words: [Substring], of line: String) -> Severity? {
    for (place, word) in words.enumerated() {
      // In "OS error: " the word belongs to a sentence.
      let beginsClause: Bool =
        place == 0 || words[place - 1].last?.isLetter != true || words[place - 1] == "PHP"
      for name in word.split(whereSeparator: { !$0.isLetter && $0 != "_" && $0 != "." }) {
        guard let level = level(named: name) else { continue }
        let isEnclosed: Bool = ["[\(name)]", "<\(name)>", "|\(name)|"].contains(
          where: String(word).has)
        // Syslog's words stand bare between the time and a subsystem, as in `[MAIN]` or `store:`.
        let next: Substring? = words.dropFirst(place + 1).first
        let isBare: Bool =
          place > 0 && word == name && words[place - 1].first?.isNumber == true
          && words[place - 1].contains(":")
          && (next?.first == "[" || level >= .warning && next?.last == ":")
        let isMarked: Bool =
          isBare || name.allSatisfy(\.isUppercase) || beginsClause && word == "\(name):"
          || word.hasSuffix(":\(name)]") || ["[\(name)  ", "\t\(name)\t"].contains(where: line.has)
        if name.count > 1 ? isEnclosed || isMarked : isEnclosed && name.first?.isUppercase == true {
          return level
        }
      }
    }
    return nil
  }

  /// Glog's `E0102`, Ruby's `E, [`, Tornado's `[E `, Android's `E/`, and a letter after the time.
  private static func level(ofLetterIn words: [Substring]) -> Severity? {
    guard let place = words.prefix(5).firstIndex(where: \.beginsWithLetter) else { return nil }
    let word: Substring = words[place].trimmingPrefix("[")
    let rest: Substring = word.dropFirst()
    let isLevel: Bool =
      place == 0 && [4, 8].contains(rest.count) && rest.allSatisfy(\.isNumber)
      || rest == "," && words.dropFirst().first?.first == "["
      || rest.hasPrefix("/") && rest.count > 3 || rest == "!"
      || rest.isEmpty && (words[place].count == 2 || words[0].count >= 5)
    return isLevel && word.first?.isUppercase == true ? level(named: word.prefix(1)) : nil
  }

  /// As in `7:M 01 Jan 2026 00:00:00.000 # `; that sign is on its warnings, its errors and its greeting alike.
  private static func level(ofRedisIn words: [Substring], of line: String) -> Severity? {
    guard words.count > 6, words[0].dropLast().hasSuffix(":"), words[5].count == 1,
      "#*-.".contains(words[5])
    else { return nil }
    if words[5] != "#" || routineOfRedis.contains(where: line.has) { return .harmless }
    if words[6].lowercased().hasPrefix("fatal") { return .fatal }
    return words[6].lowercased().hasPrefix("warning")
      ? .warning : complains(line) ? .complaint : nil
  }
}

extension Substring {
  fileprivate var beginsWithLetter: Bool { trimmingPrefix("[").first?.isLetter == true }
}
