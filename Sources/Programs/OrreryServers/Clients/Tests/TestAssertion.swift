import OrreryCapture
import OrreryDrivers
import Text

/// Why a test failed and where, from the part of its runner's output that is about it.
struct TestAssertion {
  private static let sourceEndings: [String] = [
    ".py", ".go", ".rs", ".java", ".kt", ".js", ".mjs", ".ts", ".rb", ".cc", ".cpp",
  ]

  /// What runners and stack traces say of a fixture that has failed.
  private static let phases: [(name: String, signs: [String])] = [
    (
      "setup",
      [
        "ERROR at setup of ", "ERROR: setUp", ", in setUp", ", in asyncSetUp", ".setUp(",
        "RunBefores.invokeMethod", ".invokeBeforeEach", ".invokeBeforeAll",
      ]
    ),
    (
      "teardown",
      [
        "ERROR at teardown of ", "ERROR: tearDown", ", in tearDown", ", in asyncTearDown",
        ".tearDown(", "RunAfters.invokeMethod", ".invokeAfterEach", ".invokeAfterAll",
      ]
    ),
  ]
  /// In a message, a value follows these.
  private static let beforeValues: [String] = [
    "got", "want", "wanted", "expected", "was", "is", "found", "=", "==", "!=",
  ]

  let message: String
  /// A file in the scenario's folder and a line, as in `test_app.py:43`.
  let place: String?
  /// `setup` or `teardown`, if it was a fixture that failed.
  let fixturePhase: String?
  /// What tells it from the test's other failures, without the values and line numbers that would split it.
  let error: String?

  var text: String { message + (place.map { " (\($0))" } ?? "") }

  init?(of test: String, in lines: [String], hiding secrets: Secrets = Secrets()) {
    let name: String = Self.shortName(of: test)
    let parts: [Substring] = test.split(separator: "::")
    let title: String = parts.dropFirst().joined(separator: ".")
    let file: String = String(parts.first?.split(separator: "/").last ?? "")
    var best: (rank: Int, assertion: TestAssertion)?
    for start in lines.indices
    where lines[start].has(name) && Self.isHeading(lines[start])
      && Self.names(name, in: lines[start])
    {
      let section: [String] = [lines[start]] + lines[(start + 1)...].prefix { !Self.isHeading($0) }
      guard let assertion = TestAssertion(section, hiding: secrets) else { continue }
      // Tests in other classes and files may have the same name; a teardown fails after the test.
      let isOwn: Bool =
        lines[start].has(title.isEmpty ? test : " \(title) _")
      let rank: Int =
        (isOwn ? 4 : 0) + (isOwn && section.contains { $0.has(file + ":") } ? 2 : 0)
        + (assertion.fixturePhase == "teardown" ? 0 : 1)
      if rank > best?.rank ?? -1 { best = (rank, assertion) }
    }
    guard let best else { return nil }
    self = best.assertion
  }

  private init?(_ section: [String], hiding secrets: Secrets) {
    guard let text = Self.message(in: Array(section.dropFirst()), below: section[0]) else {
      return nil
    }
    let places: [String] = section.compactMap(Self.place).map { secrets.masking($0) }
    // Python lists the innermost frame last, and the others first.
    place = places.last?.has(".py:") == true ? places.last : places.first
    message = secrets.masking(text).clipped(to: 300)
    fixturePhase =
      Self.phases.first { phase in section.contains { phase.signs.contains(where: $0.has) } }?.name
    let head: String = message.before(": ")?.before(" [") ?? message.before(": ") ?? message
    let type: String? =
      message.hasPrefix("assert ")
      ? "AssertionError" : !head.has(" ") && head.contains(where: \.isUppercase) ? head : nil
    let statement: String? = Self.statement(in: section).map { secrets.masking($0) }
    // The summary of pytest cuts a message where the line ends.
    let words: String? =
      section[0].has(" - ") && section[0].has("::")
      ? nil : Self.words(of: type == head ? message.after(": ") ?? "" : message)
    let known: [String] = [
      type, statement.map { "at \($0.clipped(to: 80))" } ?? words.map { "\"\($0)\"" },
    ].compactMap(\.self)
    error = known.isEmpty ? nil : known.joined(separator: " ")
  }

  /// The first words of a message; what follows a colon is mostly a value or the text of another error.
  private static func words(of message: String) -> String? {
    let text: String = message.following("assertion failed: ") ?? message.before(": ") ?? message
    let all: [String] = text.split(separator: " ").map { String($0).before("=") ?? String($0) }
    let kept: [String] = zip([""] + text.split(separator: " ").map(String.init), all)
      .filter { !beforeValues.contains($0.0) || $0.1.contains { "\"'[]{}".contains($0) } }.map(\.1)
    // Of a message that is all values, `shape` would keep them.
    guard text.first?.isLetter == true else { return nil }
    return kept.joined(separator: " ").shape?.split(separator: " ").prefix(8).joined(separator: " ")
  }

  /// The source of the innermost frame of the scenario's own, or else of the test; Python's runners quote it.
  private static func statement(in section: [String]) -> String? {
    var (marked, own, ofTest): (String?, String?, String?) = (nil, nil, nil)
    for (line, next) in zip(section, section.dropFirst() + [""]) {
      if line.hasPrefix(">  ") { marked = String(line.dropFirst()).trimmed }
      guard line.hasPrefix("  File \"") || String(line.prefix { $0 != " " }).has(".py:") else {
        continue
      }
      let source: String? = line.has(" in ") && next.hasPrefix("    ") ? next.trimmed : marked
      if place(in: line) != nil { own = source ?? own }
      ofTest =
        [" in test", " in setUp", " in tearDown"].contains(where: line.has)
        ? source : ofTest ?? marked
    }
    return own ?? ofTest
  }

  /// What is left of `test_app.py::Shop::test_one` or of `test_one (app.Shop.test_one)`.
  private static func shortName(of test: String) -> String {
    String((test.before(" (") ?? test).split(separator: "::").last ?? "")
  }

  private static func names(_ name: String, in line: String) -> Bool {
    line.ranges(of: name).contains { range in
      [line[..<range.lowerBound].last, line[range.upperBound...].first].allSatisfy { next in
        next.map { !$0.isLetter && !$0.isNumber && $0 != "_" } ?? true
      }
    }
  }

  /// Whether the output about some test, or a summary, begins here.
  private static func isHeading(_ line: String) -> Bool {
    ["___", "=== RUN", "[ RUN ", "thread '"].contains(where: line.hasPrefix)
      || line.hasPrefix("_ ") && line.hasSuffix(" _") && !line.hasPrefix("_ _")
      || line.hasPrefix("---") && line.has(" Captured ") || FailedTest.name(in: line.trimmed) != nil
  }

  private static func message(in section: [String], below heading: String) -> String? {
    let lines: [String] = section.map(\.trimmed)
    if heading.hasPrefix("thread '") { return lines.first }
    if ["FAILED ", "ERROR "].contains(where: heading.hasPrefix) { return heading.after(" - ") }
    // Of chained exceptions pytest and unittest print the one that ended the test last.
    let isMarked = { (place: Int) -> Bool in
      place >= 0 && (lines[place] == "E" || lines[place].hasPrefix("E  "))
    }
    if let place = lines.indices.last(where: { isMarked($0) && !isMarked($0 - 1) }) {
      return String(lines[place].dropFirst()).trimmed
    }
    if let start = section.lastIndex(where: { $0.hasPrefix("Traceback (") }) {
      return section[(start + 1)...].first { !$0.isIndented && !$0.isEmpty }
    }
    if heading.has("not ok"), let place = lines.firstIndex(where: { $0.hasPrefix("error: ") }) {
      // The YAML of Node.js has a long message on the next line, and the type apart.
      let unquoted = { (line: String) -> String in line.after(": ")?.filter { $0 != "'" } ?? "" }
      let text: String? =
        lines[place].hasSuffix("|-") ? lines.dropFirst(place + 1).first : unquoted(lines[place])
      return [lines.first { $0.hasPrefix("name: ") }.map(unquoted), text].compactMap(\.self)
        .joined(separator: ": ")
    }
    return lines.first(where: \.namesException)
      ?? lines.last { $0.has("_test.go:") }?.after(": ")
      ?? lines.first { line in ["expect", "error: "].contains(where: line.lowercased().hasPrefix) }
  }

  /// Frames in libraries, which have absolute paths, are left out.
  private static func place(in line: String) -> String? {
    let text: String = line.trimmed.replacing("\", line ", with: ":")
    for word in text.split(whereSeparator: " \"'(),".contains) {
      let parts: [Substring] = word.trimmingPrefix("file://").split(separator: ":")
      guard parts.count > 1, sourceEndings.contains(where: parts[0].hasSuffix),
        let number = Int(parts[1])
      else { continue }
      let path: String = String(parts[0]).after("/scenario/") ?? String(parts[0])
      let isOwn: Bool = !["/", ".."].contains(where: path.hasPrefix) && !path.has("-packages/")
      if isOwn, !text.has("org.junit") { return "\(path):\(number)" }
    }
    return nil
  }
}
