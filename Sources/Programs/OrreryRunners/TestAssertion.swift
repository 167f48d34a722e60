import OrreryBase
import OrreryCapture
import ProtocolKit
import Text

/// The texts by which a runner's report shows that a fixture failed, and not the test itself.
struct FixtureSigns {
  let setup: [String]
  let teardown: [String]
}

/// Why a test failed and where, read from the report that its runner printed about it.
///
/// `error` enters the signature that groups alike failures. A report is delimited and read with the grammars of all
/// runners in a fixed order, whichever runner wrote it.
package struct TestAssertion {
  /// A part of the log that may be the report about a test.
  struct Report {
    /// The index of the report's heading in the array of log lines that was searched.
    let index: Int
    /// A score that is higher the more surely this part of the log is about the sought test's own failure.
    let rank: Int
    let assertion: TestAssertion
  }

  /// The most characters that are kept of a failure's message.
  ///
  /// This limit and the next two, on a quoted statement's characters and on the words that identify an error, trade
  /// telling errors apart against splitting one error by its data. Changing them changes the signatures that group
  /// failures.
  private static let longestMessage: Int = 300
  private static let longestStatement: Int = 80
  private static let mostWords: Int = 8
  /// What a candidate failure report adds to its score if its heading has the test's whole name.
  ///
  /// Each of the three weights outweighs all that follow it. The others are for a report that names the test's file,
  /// and for one that is not about a teardown, which fails after the test.
  private static let rankOfName: Int = 4
  private static let rankOfFile: Int = 2
  private static let rankOfTestBody: Int = 1

  private static let sourceEndings: [String] = [
    ".py", ".go", ".rs", ".java", ".kt", ".js", ".mjs", ".ts", ".rb", ".cc", ".cpp", ".cjs", ".php",
    ".t", ".swift",
  ]

  /// Where the libraries of Python, Ruby, Node.js and PHP lie.
  private static let libraryFolders: [String] = [
    "/lib/python", "/lib/ruby/", "/gems/", "/node_modules/", "/vendor/", "/usr/share/",
  ]

  private static let fixtureSigns: [FixtureSigns] = [
    Pytest.fixtureSigns, Unittest.fixtureSigns, JUnitConsole.fixtureSigns,
  ]
  /// The words before a colon with which Go, Swift and GoogleTest introduce errors of any kind.
  private static let labels: [String] = [
    "panic", "runtime error", "fatal error", "Fatal error", "Caught error", "Value of",
  ]
  /// The words in a message that are followed by a value.
  private static let beforeValues: [String] = [
    "got", "want", "wanted", "expected", "was", "is", "found", "=", "==", "!=",
  ]

  /// The assertion's message, with its values.
  package private(set) var message: String
  /// The innermost line of the report that lies in the user's code.
  let place: SourceLine?
  /// `setup` or `teardown`, if it was a fixture that failed.
  let fixturePhase: String?
  /// A short form of the error that tells it from other failures of the same test; nil if nothing identifies it.
  ///
  /// It leaves out values and line numbers, which would make one failure look like many.
  let error: String?

  /// The place as in `test_app.py:43`; nil if its path is absolute, and so differs between checkouts.
  package var location: String? { place.flatMap { $0.isRelative ? $0.text : nil } }

  /// The message followed by the location.
  var text: String { message.replacing(" \t", with: " ") + (location.map { " (\($0))" } ?? "") }

  /// Copies to a failed test this failure's short error, its message, and whether a setup or a teardown has failed.
  func describe(_ test: inout FailedTest) {
    test.error = error
    test.message = text
    test.place = place
    test.fixturePhase = fixturePhase
  }

  /// The parts of a log whose headings mention a test and which contain an assertion.
  static func reports(
    of test: String, below headings: ReportHeadings, hiding secrets: Secrets = Secrets()
  )
    -> [Report]
  {
    let name: String = Self.shortName(of: test)
    let parts: [Substring] = test.split(separator: "::")
    let title: String = parts.dropFirst().joined(separator: ".")
    let file: String = parts.first?.fileName ?? ""
    let lines: [String] = headings.lines
    return headings.sections(thatMayName: name).compactMap { range in
      let start: Int = range.lowerBound
      guard lines[start].has(name), names(name, in: lines[start]) else { return nil }
      let section: [String] = Array(lines[range])
      guard let assertion = TestAssertion(section, hiding: secrets) else { return nil }
      let isOwn: Bool = lines[start].has(title.isEmpty ? test : " \(title) _")
      let namesFile: Bool = isOwn && section.contains { $0.has(file + ":") }
      let rank: Int =
        (isOwn ? rankOfName : 0) + (namesFile ? rankOfFile : 0)
        + (assertion.fixturePhase == "teardown" ? 0 : rankOfTestBody)
      return Report(index: start, rank: rank, assertion: assertion)
    }
  }

  /// Creates the assertion from a failure reason that the parser of one runner's output has extracted.
  init(_ reason: FailureReason, hiding secrets: Secrets) {
    self.init(message: reason.message, in: [""] + reason.frames, hiding: secrets)
    let lines: [String] = ([reason.message] + reason.continuation.map(\.trimmed)).filter {
      !$0.isEmpty
    }
    message = secrets.masking(lines.joined(separator: " ")).clipped(to: Self.longestMessage)
  }

  /// The error of a failure of which only the message is known, which may end with a location as in `text`.
  package static func error(in message: String) -> String? {
    let opening: String.Index? =
      message.hasSuffix(")") ? message.ranges(of: " (").last?.lowerBound : nil
    let end: String.Index? = opening.flatMap {
      location(in: String(message[$0...])) == nil ? nil : $0
    }
    let reason: FailureReason = FailureReason(
      message: String(message[..<(end ?? message.endIndex)]))
    return TestAssertion(reason, hiding: Secrets()).error
  }

  private init?(_ section: [String], hiding secrets: Secrets) {
    guard let text = Self.message(in: Array(section.dropFirst()), below: section[0]) else {
      return nil
    }
    self.init(message: text, in: section, hiding: secrets)
  }

  private init(message text: String, in section: [String], hiding secrets: Secrets) {
    let report: ArraySlice<String> = section.prefix { !Pytest.endsReportsOfFailures($0) }
    let innermost = { (frames: [SourceLine]) -> SourceLine? in
      // Python lists the innermost frame last, and other languages list it first.
      (frames.last?.file.hasSuffix(".py") == true ? frames.last : frames.first).map {
        SourceLine($0.line, of: secrets.masking($0.file))
      }
    }
    // The messages that a test of Go has logged earlier are no frames of its last one.
    let logged: [String]? = GoTest.lastLogged(in: section).flatMap {
      $0.after(": ") == text ? [$0] : nil
    }
    let lines: [String] = logged ?? Array(report)
    // In a workspace, many runners give the user's files absolute paths too.
    place =
      innermost(lines.compactMap(Self.location))
      ?? innermost(
        lines.flatMap(Self.sourceLines).filter {
          !Self.libraryFolders.contains(where: $0.file.has)
        })
    message = secrets.masking(text).clipped(to: Self.longestMessage)
    let shows = { (signs: [String]) -> Bool in section.contains { signs.contains(where: $0.has) } }
    fixturePhase =
      shows(Self.fixtureSigns.flatMap(\.setup))
      ? "setup" : shows(Self.fixtureSigns.flatMap(\.teardown)) ? "teardown" : nil
    let gist: String = Self.withoutTemporaryNames(RSpec.withoutStatement(message))
    let head: String = gist.before(": ")?.before(" [") ?? gist.before(": ") ?? gist
    let type: String? =
      gist.hasPrefix("assert ")
      ? "AssertionError" : !head.has(" ") && head.contains(where: \.isUppercase) ? head : nil
    let statement: String? = Self.statement(in: section).map { secrets.masking($0) }
    // The summary of pytest cuts a message where the line ends.
    let words: String? =
      section[0].has(" - ") && section[0].has("::")
      ? nil : Self.words(of: type == head ? gist.after(": ") ?? "" : gist)
    let known: [String] = [
      type,
      statement.map { "at \($0.clipped(to: Self.longestStatement))" } ?? words.map { "\"\($0)\"" },
    ].compactMap(\.self)
    error = known.isEmpty ? nil : known.joined(separator: " ")
  }

  /// A message without the names directly below `/tmp`, which programs draw at random.
  private static func withoutTemporaryNames(_ message: String) -> String {
    let parts: [Substring] = message.split(separator: "/tmp/", omittingEmptySubsequences: false)
    let rests: [Substring] = parts.dropFirst().map { part in
      part.drop { $0.isLetter || $0.isNumber || "._-".contains($0) }
    }
    return (parts.prefix(1) + rests).joined(separator: "/tmp/")
  }

  /// The first words of a message; what follows a colon is mostly a value or the text of another error.
  private static func words(of whole: String) -> String? {
    let message: String = labels.reduce(whole) { $0.replacing("\($1): ", with: "\($1) ") }
    let text: String = message.following("assertion failed: ") ?? message.before(": ") ?? message
    let all: [String] = text.split(separator: " ").map { String($0).before("=") ?? String($0) }
    let kept: [String] = zip([""] + text.split(separator: " ").map(String.init), all)
      .filter { !beforeValues.contains($0.0) || $0.1.contains { "\"'[]{}".contains($0) } }.map(\.1)
    // Of a message that is all values, `shape` would keep them.
    guard text.first?.isLetter == true else { return nil }
    return kept.joined(separator: " ").shape?.split(separator: " ").prefix(mostWords).joined(
      separator: " ")
  }

  /// The failing statement as Python's runners quote it: the innermost in the user's files, or else the test's.
  private static func statement(in section: [String]) -> String? {
    var (marked, own, ofTest): (String?, String?, String?) = (nil, nil, nil)
    for (line, next) in zip(section, section.dropFirst() + [""]) {
      marked = Pytest.failingStatement(in: line) ?? marked
      guard line.hasPrefix("  File \"") || String(line.prefix { $0 != " " }).has(".py:") else {
        continue
      }
      let source: String? = line.has(" in ") && next.hasPrefix("    ") ? next.trimmed : marked
      if location(in: line) != nil { own = source ?? own }
      ofTest =
        [" in test", " in setUp", " in tearDown"].contains(where: line.has)
        ? source : ofTest ?? marked
    }
    return own ?? ofTest
  }

  /// The function's name in `test_app.py::Shop::test_one` or in `test_one (app.Shop.test_one)`.
  private static func shortName(of test: String) -> String {
    String((test.before(" (") ?? test).split(separator: "::").last ?? "")
  }

  /// Whether a line contains a name as a whole identifier.
  private static func names(_ name: String, in line: String) -> Bool {
    line.ranges(of: name).contains { range in
      [line[..<range.lowerBound].last, line[range.upperBound...].first].allSatisfy { next in
        next.map { !$0.isLetter && !$0.isNumber && $0 != "_" } ?? true
      }
    }
  }

  /// The message of the error in the lines below a heading; nil if they have none.
  static func message(in section: [String], below heading: String) -> String? {
    let lines: [String] = section.map(\.trimmed)
    if CargoTest.isHeading(heading) { return lines.first }
    if Pytest.isSummaryLine(heading) { return heading.after(" - ") }
    if let message = Pytest.message(in: lines) { return message }
    if let start = Unittest.lastTraceback(in: section) {
      return section[(start + 1)...].first { !$0.isIndented && !$0.isEmpty }
    }
    if heading.has("not ok"), let message = TAP.message(in: lines) { return message }
    return lines.first(where: \.namesException)
      ?? GoTest.message(in: lines)
      ?? lines.first { line in ["expect", "error: "].contains(where: line.lowercased().hasPrefix) }
      ?? plainMessage(in: lines, below: heading.trimmed)
  }

  /// The message at the place where Jest or TAP puts it, whatever its words.
  private static func plainMessage(in lines: [String], below heading: String) -> String? {
    if Jest.failedTest(in: heading) != nil { return lines.first { !$0.isEmpty } }
    guard heading.hasPrefix("not ok") else { return nil }
    let text: String? = lines.lazy.compactMap { $0.following("message: ") }.first
    return text.map { "'\"".contains($0.first ?? " ") ? String($0.dropFirst().dropLast()) : $0 }
  }

  /// The file and line that a line names; nil if it names none, or one of a library, which has an absolute path.
  private static func location(in line: String) -> SourceLine? {
    sourceLines(in: line).first(where: \.isRelative)
  }

  /// The files and lines that a line names, but for those of installed packages.
  private static func sourceLines(in line: String) -> [SourceLine] {
    let text: String = line.trimmed.replacing("\", line ", with: ":")
    guard !text.has("org.junit") else { return [] }
    return text.split(whereSeparator: " \"'(),".contains).compactMap { word in
      let parts: [Substring] = word.trimmingPrefix("file://").split(separator: ":")
      guard parts.count > 1, sourceEndings.contains(where: parts[0].hasSuffix),
        let number = Int(parts[1])
      else { return nil }
      let path: String = String(parts[0]).after("/scenario/") ?? String(parts[0])
      return path.has("-packages/") ? nil : SourceLine(number, of: path)
    }
  }
}

extension SourceLine {
  fileprivate var isRelative: Bool { !["/", ".."].contains(where: file.hasPrefix) }
}

extension [TestAssertion.Report] {
  /// The assertion of the first report among those most surely about the test's own failure; nil if there is no report.
  var best: TestAssertion? {
    let highest: Int? = map(\.rank).max()
    return first { $0.rank == highest }?.assertion
  }
}
