import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of Jest: a header for each file with the reports of its failures, and then the totals.
///
/// With `--verbose` a tree of the file's tests follows the header. A report's title is indented by two spaces. What
/// tests log is indented further, and what they write is not at all.
struct Jest: Runner {
  /// The exit code of Jest and Vitest if they have found no test.
  private static let emptyExitCode: Int32 = 1
  private static let titleIndentation: Int = 2
  /// The title of the report about a file that could not run, which Jest's count of tests leaves out.
  private static let failedFile: String = "Test suite failed to run"
  private static let exitNotice: String = "process.exit called with "
  static let separator: String = " › "
  /// `--verbose`, in a spelling by which a command such as `npm test` can later be known to start Jest.
  static let verboseOption: String = "--verbose=true"

  /// What is known about one file of tests.
  private struct File {
    let path: String
    /// The line number of the file's first `PASS` or `FAIL` header, which tells its tests from those of other files.
    let scope: Int
    /// The indentation, in characters, of the `PASS` or `FAIL` header of the test file.
    var margin: Int
    /// The tests that the file's `--verbose` listing marks as failed, and whose `●` failure reports have not come yet.
    var unreported: [TestID] = []
    /// The file's tests that have had a `●` failure report, by name; Jest repeats those reports after a long run.
    var reported: SortedMap<String, TestID> = SortedMap()
    /// The file's tests that Jest has retried and that have no outcome yet.
    ///
    /// Each is named by the titles of its `describe` blocks and its own, joined by spaces.
    var retried: [(name: String, line: Int)] = []
  }

  private var files: [File] = []
  private var indices: SortedMap<String, Int> = SortedMap()
  /// The index of the file that is being reported.
  private var current: Int?
  /// The `describe` titles that enclose the current line of a `--verbose` listing, and the number of its next line.
  private var tree: (titles: [String], nextLine: Int) = ([], 0)
  /// The tests named in `LOGGING RETRY ERRORS` lines, which Jest prints before the header of their file.
  private var retried: [(name: String, line: Int)] = []
  /// The outcomes that the output has named.
  private var outcomes: [TestResult.Status] = []
  /// The number of `Test suite failed to run` reports, which Jest's count of tests leaves out.
  private var otherFailures: Int = 0
  /// The line of the notice that a test has ended the process.
  private var exitLine: Int?
  private var hasEnded: Bool = false

  static func isStarted(by command: [String]) -> Bool {
    command.starts(anyOf: ["jest", "jest.js"], with: ["node", "nodejs"])
      && !command.hasOption(["-h", "--help", "-v", "--version", "--init", "--listTests"])
      && !command.hasOption(["--showConfig", "--clearCache", "--reporters"])
  }

  static func namingEveryTest(in command: [String]) -> [String] {
    let isRefused: Bool =
      command.hasOption(["--no-verbose", "--"]) || command.contains("--verbose=false")
    return isRefused || command.contains(verboseOption) ? command : command + [verboseOption]
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if let current, line.number == tree.nextLine, line.indentation > files[current].margin,
      !text.hasPrefix("●")
    {
      read(tree: line, of: current, into: &transcript)
    } else if let path = Self.file(in: text) {
      read(header: line, of: path, into: &transcript)
    } else if let name = Self.failedTest(in: text) {
      read(title: name, in: line, into: &transcript)
    } else if let name = text.following("LOGGING RETRY ERRORS ")?.trimmed {
      transcript.enterRun()
      retried.append((name, line.number))
    } else if text.hasPrefix("Tests: "), line.words.last == "total" {
      emitRetries(into: &transcript)
      var totals: TestCount =
        line.countByOutcome + TestCount(ran: otherFailures, failed: otherFailures)
      totals.retried = outcomes.count { $0 == .passedOnRetry }
      transcript.emit(.totals(totals))
      transcript.endRun()
      self = Jest()
      hasEnded = true
    } else if text.hasPrefix("No test"), text.has(" found, exiting with code ") {
      transcript.emit(.foundNoTests)
      transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    }
  }

  /// At the end of the log, records what is known of a run that crashed, exited or hung before printing its totals.
  mutating func finish(_ transcript: inout Transcript) {
    if let exitLine {
      transcript.emit(.totals(TestCount(of: outcomes)), at: exitLine)
    } else if outcomes.contains(.passed), let last = transcript.entries.last?.line {
      transcript.emit(.unfinished(.unnamed(at: 0)), at: last)
    }
  }

  private mutating func read(
    header line: OutputLine, of path: String, into transcript: inout Transcript
  ) {
    transcript.enterRun()
    if files.isEmpty {
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      (outcomes, otherFailures) = ([], 0)
    }
    // With colours, the header's verdict has a space on either side.
    let isPadded: Bool = line.text.dropFirst("FAIL ".count).hasPrefix(" ")
    let margin: Int = max(0, line.indentation - (isPadded ? 1 : 0))
    let index: Int = indices[path] ?? files.count
    if index == files.count { files.append(File(path: path, scope: line.number, margin: margin)) }
    transcript.suiteNames[files[index].scope] = path
    files[index].retried += retried
    (indices[path], current, retried, hasEnded) = (index, index, [], false)
    tree = ([], line.number + 1)
  }

  private mutating func read(
    tree line: OutputLine, of index: Int, into transcript: inout Transcript
  ) {
    let text: String = line.text
    let depth: Int = (line.indentation - files[index].margin) / Self.titleIndentation - 1
    tree = (Array(tree.titles.prefix(max(0, depth))), line.number + 1)
    let skipped: String? = text.following("○ skipped ") ?? text.following("✎ todo ")
    guard let title = skipped ?? (text.following("✓ ") ?? text.following("✕ "))?.withoutMilliseconds
    else { return tree.titles.append(text) }
    let titles: [String] = tree.titles + [title]
    let test: TestID = TestID(name: titles.joined(separator: Self.separator), scope: line.number)
    transcript.suiteNames[line.number] = files[index].path
    guard !text.hasPrefix("✕") else { return files[index].unreported.append(test) }
    if skipped != nil {
      outcomes.append(.skipped)
      transcript.emit(.skipped(test, reason: nil))
    } else {
      let isRetried: Bool = takeRetry(of: test, in: index)
      outcomes.append(isRetried ? .passedOnRetry : .passed)
      transcript.emit(isRetried ? .passedOnRetry(test) : .passed(test))
    }
  }

  private mutating func read(title: String, in line: OutputLine, into transcript: inout Transcript)
  {
    let name: String = title.trimmed
    let isExit: Bool = name.hasPrefix(Self.exitNotice)
    // After the totals, such lines list the handles that are still open.
    guard !hasEnded || isExit else { return }
    var test: TestID = TestID(name: name)
    var isNew: Bool = true
    if let index = current {
      guard line.indentation == files[index].margin + Self.titleIndentation else { return }
      let listed: TestID? = files[index].unreported.firstIndex { $0.name == name }
        .map { files[index].unreported.remove(at: $0) }
      isNew = listed != nil || files[index].reported[name] == nil
      test = listed ?? files[index].reported[name] ?? TestID(name: name, scope: files[index].scope)
      files[index].reported[name] = test
      _ = takeRetry(of: test, in: index)
    }
    if isNew { outcomes.append(.failed) }
    if isNew, name == Self.failedFile { otherFailures += 1 }
    if isExit { exitLine = line.number }
    transcript.emit(.failed(test, .unknown))
  }

  /// Returns whether a test of a file was tried again, and forgets that.
  private mutating func takeRetry(of test: TestID, in index: Int) -> Bool {
    guard !files[index].retried.isEmpty else { return false }
    let name: String = test.name.replacing(Self.separator, with: " ")
    guard let found = files[index].retried.firstIndex(where: { $0.name == name }) else {
      return false
    }
    files[index].retried.remove(at: found)
    return true
  }

  /// Records as passed on a retry the retried tests that neither a `--verbose` listing nor a failure report has named.
  private mutating func emitRetries(into transcript: inout Transcript) {
    for file in files {
      for (name, line) in file.retried {
        outcomes.append(.passedOnRetry)
        transcript.emit(.passedOnRetry(TestID(name: name, scope: file.scope)), at: line)
      }
    }
  }

  /// The path in a header such as `FAIL src/cart.test.js (5.1 s)`; nil for any other line.
  private static func file(in text: String) -> String? {
    guard let rest = text.following("FAIL ") ?? text.following("PASS "), !rest.has(" > ") else {
      return nil
    }
    return rest.split(separator: " ").first(where: isScript).map(String.init)
  }

  /// Whether a path is that of a file of JavaScript or TypeScript.
  static func isScript(_ path: Substring) -> Bool {
    [".js", ".jsx", ".mjs", ".cjs", ".ts", ".tsx", ".mts", ".cts"].contains(where: path.hasSuffix)
  }

  static func failedTest(in text: String) -> String? {
    text.following("● ").flatMap { $0 == "Console" ? nil : $0 }
  }
}
