import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the lines that `unittest -v` prints while its tests run, such as `test_pay (shop.T.test_pay) ... ok`.
///
/// The name comes before the test runs, so whatever the test prints stands between it and its result.
struct UnittestProgress {
  /// A test that has begun.
  private struct Attempt {
    let test: TestID
    let line: Int
    var status: TestResult.Status?
    var reason: String?
    /// Whether the dots have followed the name; a docstring puts them on the next line.
    var hasDots: Bool = false
    /// Whether the result had its line to itself, and so was hardly the end of something printed.
    var isCertain: Bool = false

    var event: TestEvent? {
      switch status {
      case .passed: .passed(test)
      case .skipped: .skipped(test, reason: reason)
      case .failed: .failed(test, .unknown)
      default: nil
      }
    }
  }

  private static let dots: String = " ... "
  private static let results: [(words: String, status: TestResult.Status)] = [
    ("ok", .passed), ("FAIL", .failed), ("ERROR", .failed), ("expected failure", .skipped),
    ("unexpected success", .failed),
  ]

  private var attempts: [Attempt] = []

  /// The number of tests that have begun, without the fixtures of classes and modules.
  var testCount: Int { attempts.count { $0.hasDots && !Self.isFixture($0.test.name) } }
  /// Whether the lines are those of `unittest` even if no totals follow.
  var isRecognised: Bool { attempts.contains { $0.hasDots && $0.test.name.hasPrefix("test") } }

  /// Whether a name is that of a class's or module's fixture, which the totals do not count as a test.
  static func isFixture(_ name: String) -> Bool {
    ["setUpClass ", "setUpModule ", "tearDownClass ", "tearDownModule "].contains(
      where: name.hasPrefix)
  }

  /// The name such as `test_pay (shop.T.test_pay)` with which a text begins; nil if it has none.
  static func name(startingLine text: String) -> String? {
    guard let name = text.before(")"), let method = name.before(" ("), let place = name.after(" ("),
      !method.isEmpty, !method.has(" "), place.first.map({ $0.isLetter || $0 == "_" }) == true,
      place.allSatisfy({ $0.isLetter || $0.isNumber || "._-<>".contains($0) })
    else { return nil }
    return name + ")"
  }

  mutating func read(_ line: OutputLine) {
    var rest: String = line.text + " "
    var isSubtest: Bool = false
    // Before Python 3.11, a test whose subtest has failed leaves its line to the next test.
    while let name = Self.name(startingLine: rest) {
      let tail: String = String(rest.dropFirst(name.count))
      isSubtest = name == attempts.last?.test.name && line.indentation > 0
      guard isSubtest || tail == " " || tail.hasPrefix(Self.dots) else { break }
      if !isSubtest { begin(name, at: line.number) }
      guard let result = tail.after(Self.dots) else { return }
      attempts[attempts.count - 1].hasDots = true
      rest = result
    }
    guard let last = attempts.last else { return }
    if !last.hasDots {
      guard line.number == last.line + 1, let result = rest.ranges(of: Self.dots).last else {
        return attempts.removeLast(1)
      }
      attempts[attempts.count - 1].hasDots = true
      rest = String(rest[result.upperBound...])
    }
    read(result: rest.trimmed, ofSubtest: isSubtest)
  }

  private mutating func begin(_ name: String, at line: Int) {
    if attempts.last?.hasDots == false { attempts.removeLast() }
    attempts.append(Attempt(test: TestID(name: name), line: line))
  }

  private mutating func read(result text: String, ofSubtest: Bool) {
    var attempt: Attempt = attempts[attempts.count - 1]
    let skip: Range<String.Index>? =
      text.firstRange(of: "skipped '") ?? text.firstRange(of: "skipped \"")
    let word: (words: String, status: TestResult.Status)? = Self.results.first {
      text.hasSuffix($0.words)
    }
    guard let status = skip == nil ? word?.status : .skipped else { return }
    let isWhole: Bool = skip.map { $0.lowerBound == text.startIndex } ?? (word?.words == text)
    guard isWhole || !attempt.isCertain else { return }
    attempt.status = ofSubtest && attempt.status == .failed ? .failed : status
    attempt.isCertain = isWhole && !ofSubtest
    attempt.reason =
      skip.map { String(text[$0.upperBound...].dropLast()) }
      ?? (status == .skipped ? word?.words : nil)
    attempts[attempts.count - 1] = attempt
  }

  /// The outcomes of the tests of a finished run, except for the tests named in `reported`.
  ///
  /// Those have failure reports of their own, and their names must be sorted.
  func events(besides reported: [String]) -> [Transcript.Entry] {
    var isReported: SortedMap<String, Bool> = SortedMap()
    for name in reported { isReported[name] = true }
    return attempts.compactMap { attempt in
      // A failure without a report is an unexpected success before Python 3.11, or else was printed.
      guard isReported[attempt.test.name] == nil, attempt.isCertain || attempt.status != .failed
      else { return nil }
      return attempt.event.map { Transcript.Entry(line: attempt.line, event: $0) }
    }
  }

  /// The outcomes in a run whose program has crashed, exited or hung.
  var eventsUntilDeath: [Transcript.Entry] {
    let begun: [Attempt] = attempts.filter(\.hasDots)
    guard let last = begun.last else { return [] }
    // After a result, the program has died in the fixture of a class or module.
    let blamed: TestID = last.isCertain ? .unnamed(at: last.line) : last.test
    return begun.dropLast(last.isCertain ? 0 : 1).compactMap { attempt in
      attempt.event.map { Transcript.Entry(line: attempt.line, event: $0) }
    } + [Transcript.Entry(line: last.line, event: .unfinished(blamed))]
  }
}
