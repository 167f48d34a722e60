import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of Vitest, which lists the failures under the rule `Failed Tests` after all tests have run.
///
/// Its `verbose` reporter also prints a line for each test, whose name begins with its file.
struct Vitest: Runner {
  private static let signs: [(sign: String, status: TestResult.Status)] = [
    ("✓ ", .passed), ("× ", .failed), ("↓ ", .skipped), ("□ ", .skipped), ("❯ ", .failed),
  ]
  private static let separator: String = " > "
  /// The option that makes Vitest name every test.
  static let reporterOption: String = "--reporter=verbose"

  /// Whether the list of failures has begun.
  private var hasList: Bool = false
  private var isInFailedSuites: Bool = false
  /// The failed files and suites, which Vitest's count of tests leaves out.
  private var failedSuites: [String] = []
  /// The tests that the verbose reporter has marked as failed, by name, until the final `Failed Tests` list names them.
  private var unlisted: SortedMap<String, [TestID]> = SortedMap()
  private var listed: SortedMap<String, TestID> = SortedMap()
  /// The file whose tests the default reporter is showing.
  private var file: String?
  private var retries: Int = 0
  private var hasVerboseLines: Bool = false
  /// The latest line with a result of a test or a file.
  private var lastResult: Int?

  static func isStarted(by command: [String]) -> Bool {
    command.starts(anyOf: ["vitest", "vitest.mjs"], with: ["node", "nodejs"])
      && !command.hasOption(["-h", "--help", "-v", "--version", "list", "bench", "init"])
      && !command.hasOption(["--reporter", "--clearCache"])
  }

  static func namingEveryTest(in command: [String]) -> [String] {
    command.contains("--") ? command : command + [reporterOption]
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("RUN  v") {
      finish(&transcript)
      transcript.beginRun(hasBanner: true)
    } else if text.hasPrefix("⎯"), text.has(" Failed Suites ") || text.has(" Failed Tests ") {
      // Failed suites come before failed tests, and both are real.
      if !hasList {
        transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      }
      transcript.enterRun()
      (hasList, isInFailedSuites) = (true, text.has(" Failed Suites "))
    } else if let name = Self.failedTest(in: text) ?? failedFile(in: text) {
      read(failure: name.trimmed, into: &transcript)
    } else if text.hasPrefix("Tests  "), text.hasSuffix(")") || text.hasSuffix(" no tests") {
      read(totals: line, into: &transcript)
    } else if transcript.isInRecognisedRun, !hasList {
      read(progress: line, into: &transcript)
    }
  }

  /// Records what is known of a run that crashed, exited or hung before printing its totals.
  mutating func finish(_ transcript: inout Transcript) {
    defer { self = Vitest() }
    guard let lastResult else { return }
    for test in unlisted.values.joined() {
      transcript.emit(.failed(test, .unknown), at: test.scope)
    }
    transcript.emit(.unfinished(.unnamed(at: 0)), at: lastResult)
  }

  /// The file in a title such as `FAIL  a.test.js [ a.test.js ]`.
  private func failedFile(in text: String) -> String? {
    isInFailedSuites ? text.following("FAIL ")?.before(" [ ") : nil
  }

  private mutating func read(failure name: String, into transcript: inout Transcript) {
    if isInFailedSuites, listed[name] == nil { failedSuites.append(name) }
    let next: TestID? = unlisted[name]?.isEmpty == false ? unlisted[name]?.removeFirst() : nil
    let test: TestID = next ?? listed[name] ?? TestID(name: name)
    if hasList { listed[name] = test }
    transcript.emit(.failed(test, .unknown))
  }

  private mutating func read(totals line: OutputLine, into transcript: inout Transcript) {
    var totals: TestCount =
      line.countByOutcome
      + TestCount(ran: failedSuites.count, failed: failedSuites.count, retried: retries)
    // The verbose reporter shows an expected failure as a pass.
    let expected: Int = line.sum(before: ["expected"])
    if hasVerboseLines { totals.ran += expected } else { totals.skipped += expected }
    transcript.emit(.totals(totals))
    transcript.endRun()
    self = Vitest()
  }

  private mutating func read(progress line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard let (sign, status) = Self.signs.first(where: { text.following($0.sign) != nil }),
      let title = text.following(sign)?.trimmed
    else { return }
    let head: String = title.before(Self.separator) ?? title.before(" (") ?? ""
    let namesFile: Bool = line.indentation <= 1 && Jest.isScript(head[...])
    if namesFile { lastResult = line.number }
    if namesFile, !title.has(Self.separator) { return file = head }
    let isRetried: Bool = status == .passed && title.has(" (retry x")
    // The default reporter shows only some tests, so of those only the retried ones are named.
    guard namesFile || isRetried else { return }
    let prefix: String = namesFile ? "" : file.map { $0 + Self.separator } ?? ""
    hasVerboseLines = hasVerboseLines || namesFile
    let note: String? = status == .skipped && title.hasSuffix("]") ? title.after(" [") : nil
    let name: String = (note == nil ? nil : title.before(" [")) ?? title
    let test: TestID = TestID(name: prefix + Self.withoutMeasures(name), scope: line.number)
    switch status {
    case .failed: unlisted[test.name, default: []].append(test)
    case .skipped: transcript.emit(.skipped(test, reason: note.map { String($0.dropLast()) }))
    default:
      retries += isRetried ? 1 : 0
      transcript.emit(isRetried ? .passedOnRetry(test) : .passed(test))
    }
  }

  /// A title without endings such as `3ms (retry x1) 12 MB heap used`.
  private static func withoutMeasures(_ title: String) -> String {
    var words: [Substring] = title.split(separator: " ", omittingEmptySubsequences: false)
    if title.hasSuffix(" MB heap used") { words.removeLast(min(words.count, 4)) }
    for mark in ["(repeat", "(retry"] where words.dropLast().last == mark[...] {
      words.removeLast(2)
    }
    if let last = words.last, last.hasSuffix("ms"), Int(last.dropLast(2)) != nil {
      words.removeLast()
    }
    return words.joined(separator: " ")
  }

  static func failedTest(in text: String) -> String? {
    text.following("FAIL ").flatMap { $0.has(separator) ? $0 : nil }
  }
}
