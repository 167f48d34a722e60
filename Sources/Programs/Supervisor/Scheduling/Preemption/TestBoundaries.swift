/// Recognises in a runner's output the moments at which tests begin and end, while the runner is still writing it.
///
/// A mistake here only moves stalls, or spoils a focused run's saving. The outcomes of tests come from the exact
/// readers of `OrreryRunners`.
struct TestBoundaries {
  enum Event: Equatable {
    /// A test begins, and the previous one of this runner is over.
    case next(String)
    /// A test of Go begins, while others may go on.
    case begins(String)
    /// A test of Go waits until its turn among the parallel ones has come.
    case pauses(String)
    /// A test of Go goes on after a pause; before Go 1.20, also if it only logs a line.
    case continues(String)
    /// A test has ended; TAP and Rust's harness report nothing else.
    case ends(String)
    /// pytest has reported the outcome of the announced test, whose teardown follows.
    case tearsDown
  }

  /// The most bytes that are read of one write or one line, which is more than a runner's line about a test has.
  static let longestText: Int = 1_024
  /// What `unittest` and Rust's harness write between a test's name and its outcome.
  private static let dots: String = " ... "
  /// What pytest writes before those dots while it imports the tests.
  private static let collection: String = "collecting"

  /// How pytest ends the line of a test that has run.
  private static let outcomes: [String] = ["PASSED", "FAILED", "ERROR", "XFAIL", "XPASS"]

  private var line: [UInt8] = []
  private var previousLine: [UInt8] = []
  /// Whether the unfinished line has already had its event.
  private var isSettled: Bool = false

  /// Takes the next bytes of output, and returns their events.
  mutating func read(_ bytes: [UInt8]) -> [Event] {
    var events: [Event] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      let end: Int? = rest.firstIndex(of: UInt8(ascii: "\n"))
      if isSettled, end == nil, line.last == UInt8(ascii: " "), isOutcome(rest) {
        events.append(.tearsDown)
      }
      line += rest[..<(end ?? rest.endIndex)].prefix(Self.longestText - line.count)
      if !isSettled, let event = end == nil ? eventOfUnfinishedLine : Self.event(ofLine: text) {
        events.append(event)
        isSettled = true
      }
      guard let end else { break }
      (previousLine, line, isSettled, rest) = (line, [], false, rest[(end + 1)...])
    }
    return events
  }

  /// Whether some bytes begin with one of pytest's outcomes, perhaps after a colour.
  private func isOutcome(_ bytes: ArraySlice<UInt8>) -> Bool {
    let isColoured: Bool = bytes.first == 0x1b
    let word: ArraySlice<UInt8> =
      isColoured ? bytes.drop { $0 != UInt8(ascii: "m") }.dropFirst() : bytes
    return Self.outcomes.contains { word.starts(with: $0.utf8) }
  }

  private var text: String {
    String(decoding: line.drop { $0 == UInt8(ascii: " ") }, as: UTF8.self)
  }

  /// The event of a line that pytest, `unittest`, Minitest or Rust will end with the test's outcome.
  private var eventOfUnfinishedLine: Event? {
    guard line.last == UInt8(ascii: " ") else { return nil }
    let text: String = text
    if let head = text.preceding(Self.dots) {
      guard head != Self.collection else { return nil }
      if let name = head.following("test "), !name.utf8.contains(UInt8(ascii: " ")) {
        return .ends(name)
      }
      // A test with a docstring has its name on the line before.
      let earlier: String = String(decoding: previousLine, as: UTF8.self)
      return .next(!head.hasSuffix(")") && earlier.hasSuffix(")") ? earlier : head)
    }
    if text.hasSuffix(" = "), text.utf8.contains(UInt8(ascii: "#")) {
      return .next(String(text.dropLast(3)))
    }
    guard text.utf8.prefix(while: { $0 != UInt8(ascii: " ") }).contains("::".utf8) else {
      return nil
    }
    return .next(text.preceding(" <- ") ?? String(text.dropLast()))
  }

  private static func event(ofLine text: String) -> Event? {
    if let rest = text.following("=== ") {
      let words: [Substring] = rest.split(separator: " ")
      guard words.count == 2, case let name = String(words[1]) else { return nil }
      return ["RUN": Event.begins, "PAUSE": Event.pauses, "CONT": Event.continues][words[0]]?(name)
    }
    if let rest = text.following("--- ") {
      return rest.after(": ")?.preceding(" (").map(Event.ends)
    }
    if let rest = text.following("ok ") ?? text.following("not ok ") {
      let name: Substring = rest.drop(while: \.isNumber).trimmingPrefix(" ").trimmingPrefix("- ")
      return .ends(String(name))
    }
    if let name = text.following("test ")?.preceding(dots) { return .ends(name) }
    return nextTest(in: text).map(Event.next)
  }

  /// The test that GoogleTest, XCTest, CTest, PHPUnit or one of Orrery's listeners announces in a line.
  private static func nextTest(in text: String) -> String? {
    if let name = text.following("[ RUN      ] ") { return name }
    if let rest = text.following("Test Case '") { return rest.preceding("' started") }
    if let rest = text.following("Start "),
      Int(rest.preceding(": ")?.drop { $0 == " " } ?? "") != nil
    {
      return rest.after(": ")
    }
    if let rest = text.following("##teamcity[testStarted name='") { return rest.preceding("'") }
    return text.after("[orrery] began\t")?.split(separator: "\t", omittingEmptySubsequences: false)
      .dropFirst(2).first.map(String.init)
  }
}

extension String {
  fileprivate func following(_ prefix: String) -> String? {
    utf8.starts(with: prefix.utf8) ? String(utf8.dropFirst(prefix.utf8.count)) : nil
  }

  fileprivate func preceding(_ mark: String) -> String? {
    utf8.firstRange(of: mark.utf8).flatMap { String(utf8[..<$0.lowerBound]) }
  }

  fileprivate func after(_ mark: String) -> String? {
    utf8.firstRange(of: mark.utf8).flatMap { String(utf8[$0.upperBound...]) }
  }
}
