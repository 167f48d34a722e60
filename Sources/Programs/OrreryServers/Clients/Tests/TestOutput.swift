import Determinism
import OrreryCapture
import OrreryDrivers
import Text

/// What the log of a test program says about its tests, in words that are the same for every seed.
///
/// It takes the lines as they were written, and masks secrets in all that it returns.
struct TestOutput {
  /// The tests beyond so many share one finding.
  private static let mostNamed: Int = 100
  /// Further tests that pass are only counted.
  private static let mostPassed: Int = 10_000
  /// Enough for pytest's reports of that many, since a signature rests on them.
  private static let keptLines: Int = 50_000

  private var names: SortedMap<String, Bool> = SortedMap()
  /// The names behind each masked one; tests that differ only in a secret are numbered, to stay distinct.
  private var spellings: SortedMap<String, [String]> = SortedMap()
  /// The titles of pytest's reports, which stand in for the names if its summary is turned off.
  private var titles: SortedMap<String, Bool> = SortedMap()
  private var passes: SortedMap<String, Bool> = SortedMap()
  /// Whether the lines follow Cargo's `failures:`.
  private var isInList: Bool = false
  private var lines: [String] = []
  /// How many of those came after the request for a traceback; nil before it.
  private var linesOfTraceback: Int?
  private var counter: TestCounter = TestCounter()
  private let secrets: Secrets
  /// Only a captured run has one.
  var timeline: TestTimeline?

  init(hiding secrets: Secrets = Secrets()) { self.secrets = secrets }

  var maskedLines: [String] {
    lines.suffix(linesOfTraceback ?? lines.count).map { secrets.masking($0) }
  }
  var count: TestCount? { counter.count }
  var skipReason: String? { counter.skipReason.map { secrets.masking($0) } }
  var emptyExitCode: Int32 { counter.emptyExitCode }

  mutating func add(_ text: String) {
    // Parsing and clipping could cut a secret into parts that nothing recognises; only words must wait.
    let line: String = secrets.withoutWords.masking(text.withoutColors).clipped(to: 1_000)
    counter.add(text.clipped(to: 1_000).withoutColors.trimmed)
    if lines.count == 2 * Self.keptLines { lines.removeFirst(Self.keptLines) }
    lines.append(line)
    linesOfTraceback? += 1
    var failed: String?
    defer { timeline?.add(text, failing: failed) }
    let isListed: Bool = isInList && line.hasPrefix("    ") && !line.trimmed.contains(" ")
    isInList = isListed || line == "failures:"
    if let name = isListed ? line.trimmed : FailedTest.name(in: line.trimmed), !name.isEmpty {
      let masked: String = secrets.masking(name.clipped(to: 200))
      let raw: String = text.withoutColors.trimmed
      let plain: String = masked.contains("*") ? FailedTest.name(in: raw) ?? name : masked
      let alike: [String] = spellings[masked] ?? []
      let number: Int = alike.firstIndex(of: plain) ?? alike.count
      let key: String = name.clipped(to: 200) + (number == 0 ? "" : " (\(number + 1))")
      failed = key
      guard number == alike.count else { return }
      spellings[masked] = alike + [plain]
      names[key] = true
    } else if line.hasPrefix("___"), let title = line.after("_ ")?.before(" _"), title.has("test") {
      titles[title.clipped(to: 200)] = true
    } else if passes.count < Self.mostPassed, let name = PassedTest.name(in: line.trimmed) {
      passes[name.clipped(to: 200)] = true
    }
  }

  /// A test whose teardown fails is reported both ways.
  var passedNames: [String] { passes.keys.filter { names[$0] == nil }.map { secrets.masking($0) } }

  mutating func expectTraceback() { linesOfTraceback = 0 }

  var failedTests: [FailedTest] {
    failedNames.map { name in
      let assertion: TestAssertion? = TestAssertion(of: name, in: lines, hiding: secrets)
      return FailedTest(
        name: secrets.masking(name), assertion: assertion,
        span: timeline?.span(of: name, failingIn: assertion?.fixturePhase))
    }
  }

  /// In alphabetical order, since tests may run in parallel.
  private var failedNames: [String] {
    let all: [String] = Array((names.isEmpty ? titles : names).keys)
    let rest: ArraySlice<String> = all.dropFirst(Self.mostNamed)
    guard rest.count > 1, let next = rest.first else { return all }
    let digest: Digest = Digest(of: Array(rest.joined(separator: "\n").utf8))
    return all.prefix(Self.mostNamed) + ["\(next) and \(rest.count - 1) more (\(digest))"]
  }

  /// The words of its last error without the values in them, and where it was raised; nil if it logged none.
  var lastError: String? {
    let tail: [String] = lines.suffix(100).filter { !$0.trimmed.isEmpty }.map {
      secrets.masking($0)
    }
    let headline: Int? = tail.suffix(60).indices.last { Self.isHeadline(at: $0, in: tail) }
    guard let place = headline ?? tail.indices.last(where: { tail[$0].shape != nil }) else {
      return nil
    }
    // Rust puts the message on the next line.
    let text: String = tail[place...].prefix(tail[place].hasPrefix("thread '") ? 2 : 1)
      .joined(separator: " ")
    let start: Int = tail[..<place].lastIndex { $0.hasPrefix("Traceback (") } ?? place
    let origin: String? = headline == nil ? nil : Traceback(Array(tail[start...])).origin
    return text.shape.map { "\"\($0)\"" + (origin.map { " in \($0)" } ?? "") }
  }

  /// Whether a line names an uncaught error: the first of a stack trace, or the last of Python's.
  private static func isHeadline(at place: Int, in lines: [String]) -> Bool {
    let line: String = lines[place]
    if line.hasPrefix("panic: ") || line.hasPrefix("thread '") && line.has("panicked") {
      return true
    }
    guard line.first?.isWhitespace == false else { return false }
    guard line.has("Error") || line.has("Exception") else { return false }
    // An error that the program has logged and survived is followed by more of its work.
    let rest: ArraySlice<String> = lines[(place + 1)...]
    guard rest.count(where: { $0.first?.isWhitespace == false }) <= 8 else { return false }
    return place > 0 && lines[place - 1].hasPrefix("  ") && rest.count <= 1
      || rest.contains {
        $0.hasPrefix(" ") || $0.hasPrefix("\t") ? $0.trimmed.hasPrefix("at ") : false
      }
  }
}
