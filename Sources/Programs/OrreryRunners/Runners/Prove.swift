import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of Perl's `prove`: a line for each file, a summary of the bad ones, and the totals.
///
/// With `-v` each file's TAP follows its line. Without it, only the diagnostics name tests, and only failed ones.
/// A file is a test of its own if it was skipped as a whole, or has failed apart from its tests.
struct Prove: Runner {
  /// A test file, with what the summary says about it.
  private struct File {
    let path: String
    var stream: TAPStream
    /// The reason, if the whole file was skipped.
    var skipReason: String?
    /// The TAP numbers of the file's failed top-level tests, as the summary of `prove` lists them.
    var failedNumbers: [Int] = []
    /// The reason that `prove` gives for finding the file's TAP output incomplete or malformed; nil if it gives none.
    var parseError: String?
    /// The line of the summary of `prove` about the test file's nonzero exit code or signal; nil if there is none.
    var badStatus: String?
    /// The last line before the file's result that was neither TAP nor a diagnostic, such as the message of `die`.
    let lastError: String?

    var id: TestID { TestID(name: path, scope: stream.start) }
  }

  /// What a test has written about its failure, beginning with `# Failed test 'name'`.
  private struct Diagnostic {
    let line: Int
    /// The failed test's description; empty if it has none.
    let name: String
    let isTopLevel: Bool
    /// The index of the test file whose result line `prove` printed next after this diagnostic.
    ///
    /// That is the failed test's own file, unless files run in parallel.
    let nextFile: Int
    var path: String?
    var frames: [String] = []
    var details: [String] = []
  }

  /// How many lines of a failed test's diagnostic are kept; the first few have the values that differ.
  private static let mostDetails: Int = 3
  /// A range in the summary is cut to this many tests, so that a garbled one cannot fill the memory.
  private static let longestRange: Int = 100_000

  private var files: [File] = []
  private var indices: SortedMap<String, Int> = SortedMap()
  private var diagnostics: [Diagnostic] = []
  /// Whether the previous line belonged to the latest diagnostic.
  private var isInDiagnostic: Bool = false
  /// Whether the lines being read are the TAP output of the latest test file, which `prove -v` prints below its name.
  private var isInFile: Bool = false
  /// The index of the file that the summary is about; nil outside the summary.
  private var summarised: Int?
  private var isInFailedNumbers: Bool = false
  private var lastError: String?

  static func isStarted(by command: [String]) -> Bool {
    command[0].fileName == "prove"
      && !command.hasOption(["-h", "--help", "-H", "--man", "-V", "--version", "-D", "--dry"])
      && !command.hasOption(["--formatter", "--harness"])
  }

  static func namingEveryTest(in command: [String]) -> [String] {
    command.hasOption(["-v", "--verbose"]) ? command : [command[0], "-v"] + command.dropFirst()
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if isInFile, files[files.count - 1].stream.readYAML(line) { return }
    read(diagnostic: line)
    if text.following("Files=") != nil, text.has(", Tests=") {
      transcript.endRun()
      settle(total: line.sum(after: ["Tests"]), at: line.number, in: &transcript)
    } else if line.indentation == 0, let (path, verdict) = Self.header(in: text) {
      if path.hasSuffix(".t") { transcript.recogniseRun() } else { transcript.enterRun() }
      indices[path] = files.count
      let reason: String? = verdict.following("skipped:")?.trimmed
      files.append(
        File(
          path: path, stream: TAPStream(start: line.number), skipReason: reason,
          lastError: lastError.take()))
      (isInFile, summarised) = (verdict.isEmpty, nil)
    } else if !files.isEmpty, let path = text.before(" (Wstat: ") {
      (summarised, isInFile, isInFailedNumbers) = (indices[path.trimmed], false, false)
    } else if let summarised {
      read(summary: line, of: summarised)
    } else if isInFile {
      read(verbose: line, into: &transcript)
    } else if text.utf8.first != UInt8(ascii: "#"), !text.has(" subtests") {
      lastError = text
    }
  }

  /// Records what is known of a run that crashed, exited or hung before printing its totals.
  ///
  /// `prove` has not named the file that was running yet, so an unnamed test is recorded as unfinished.
  mutating func finish(_ transcript: inout Transcript) {
    guard transcript.isInRecognisedRun, let last = files.last?.stream.lastLine else { return }
    settle(total: nil, at: last, in: &transcript)
    transcript.emit(.unfinished(.unnamed(at: 0)), at: last)
  }

  /// The path and the rest of a line such as `[12:00:01] t/cart.t .... ok`; nil for any other line.
  private static func header(in text: String) -> (path: String, verdict: String)? {
    guard text.has(" ..") else { return nil }
    let untimed: String = text.hasPrefix("[") ? text.after("] ") ?? text : text
    guard let path = untimed.before(" "), path.has(".") || path.has("/"),
      let rest = untimed.following(path + " ..")
    else { return nil }
    let verdict: String = String(rest.drop { $0 == "." }).trimmed
    return verdict.isEmpty || ["ok", "skipped:"].contains(where: verdict.hasPrefix)
      ? (path, verdict) : nil
  }

  private mutating func read(verbose line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    let verdicts: [String] = ["ok  ", "Dubious, test", "Failed ", "All ", "No subtests run"]
    if line.indentation == 0, text == "ok" || verdicts.contains(where: text.hasPrefix),
      text.hasPrefix("ok") || text.has(" subtests") || text.has("(wstat ")
    {
      isInFile = false
    } else if let result = TAPLine(text) {
      files[files.count - 1].stream.add(result, in: line)
    } else {
      files[files.count - 1].stream.read(line)
    }
    if transcript.isInRun { transcript.extendRun() }
  }

  private mutating func read(diagnostic line: OutputLine) {
    guard let comment = line.text.following("#")?.trimmed else { return isInDiagnostic = false }
    if let rest = comment.following("Failed test")?.trimmed {
      let name: String = rest.hasPrefix("'") ? String(rest.dropFirst().dropLast()) : ""
      diagnostics.append(
        Diagnostic(
          line: line.number,
          name: TAPLine("ok - " + name).flatMap { name.isEmpty ? nil : $0.name } ?? "",
          isTopLevel: line.indentation == 0, nextFile: files.count))
      isInDiagnostic = true
      if name.isEmpty { add(comment: rest) }
    } else if ["Looks like ", "Failed (", "Subtest: "].contains(where: comment.hasPrefix) {
      isInDiagnostic = false
    } else if isInDiagnostic {
      add(comment: comment)
    }
  }

  private mutating func add(comment: String) {
    let last: Int = diagnostics.count - 1
    if diagnostics[last].path == nil, let place = comment.following("at "),
      let path = place.before(" line ")
    {
      diagnostics[last].path = path
      diagnostics[last].frames = [String(place.replacing(" line ", with: ":").dropLast())]
    } else if !comment.isEmpty, diagnostics[last].details.count < Self.mostDetails {
      diagnostics[last].details.append(comment)
    }
  }

  private mutating func read(summary line: OutputLine, of index: Int) {
    let text: String = line.text
    isInFailedNumbers = text.hasPrefix("Failed test") || isInFailedNumbers && !text.has(":")
    if isInFailedNumbers {
      for word in line.words {
        let ends: [Int] = word.split(separator: "-").compactMap { UInt32($0).map(Int.init) }
        guard let first = ends.first, let last = ends.last, first <= last else { continue }
        files[index].failedNumbers += (first...last).prefix(Self.longestRange)
      }
    } else if let error = text.following("Parse errors: ") {
      files[index].parseError = error
    } else if text.hasPrefix("Non-zero ") {
      files[index].badStatus = text
    }
  }

  /// Records the outcomes of all test files and their tests, and the totals at line number `end`.
  ///
  /// `total` is the number of top-level tests by the count of `prove`; nil if it has printed none.
  private mutating func settle(total: Int?, at end: Int, in transcript: inout Transcript) {
    var owned: [[Diagnostic]] = files.map { _ in [] }
    for diagnostic in diagnostics {
      let index: Int = diagnostic.path.flatMap { indices[$0] } ?? diagnostic.nextFile
      if index < files.count { owned[index].append(diagnostic) }
    }
    var (count, named): (TestCount, Int) = (TestCount(), 0)
    for (file, diagnostics) in zip(files, owned) {
      let tree: ResultTree =
        file.stream.isEmpty ? Self.failures(of: file, in: diagnostics) : file.stream.realResults
      count = count + tree.emit(in: file.path, into: &transcript)
      count = count + TestCount(of: Self.emitOutcome(of: file, into: &transcript))
      let unnamed: Int = tree.results.isEmpty ? file.failedNumbers.count : 0
      count = count + TestCount(ran: unnamed, failed: unnamed)
      named += unnamed + tree.results.count { $0.indentation == 0 }
      Self.explain(tree, by: diagnostics, in: &transcript)
    }
    count.ran += max(0, (total ?? 0) - named)
    transcript.emit(.totals(count), at: end)
    self = Prove()
  }

  /// The failed tests of a file whose TAP is not shown; none unless each has a diagnostic.
  private static func failures(of file: File, in diagnostics: [Diagnostic]) -> ResultTree {
    let own: [Diagnostic] = diagnostics.filter(\.isTopLevel)
    let numbers: [Int] = file.failedNumbers
    guard own.count == numbers.count else { return ResultTree() }
    return ResultTree(
      results: zip(own, numbers).map { diagnostic, number in
        let name: String = diagnostic.name.isEmpty ? String(number) : diagnostic.name
        return ResultTree.Result(line: diagnostic.line, indentation: 0, name: name, status: .failed)
      })
  }

  /// Records the outcome of a test file that was skipped as a whole, or has failed other than through its tests.
  ///
  /// It returns that outcome, or an empty array if the file has none of its own.
  private static func emitOutcome(of file: File, into transcript: inout Transcript)
    -> [TestResult.Status]
  {
    let line: Int = file.stream.start
    if let reason = file.skipReason {
      transcript.emit(.skipped(file.id, reason: reason), at: line)
      return [.skipped]
    }
    guard let problem = file.parseError ?? (file.failedNumbers.isEmpty ? file.badStatus : nil)
    else { return [] }
    let isCutShort: Bool = ["Bad plan", "No plan"].contains(where: problem.hasPrefix)
    transcript.emit(isCutShort ? .unfinished(file.id) : .failed(file.id, .unknown), at: line)
    let message: String = file.lastError.map { "\($0) (\(problem))" } ?? problem
    transcript.emit(.explained(file.id, FailureReason(message: message)), at: line)
    return [isCutShort ? .unfinished : .failed]
  }

  /// Gives the failed tests of a file their diagnostics, which come in the same order.
  private static func explain(
    _ tree: ResultTree, by diagnostics: [Diagnostic], in transcript: inout Transcript
  ) {
    var rest: ArraySlice<Diagnostic> = diagnostics[...]
    for result in tree.results where result.status == .failed {
      let name: String = Int(result.name) == nil ? result.name : ""
      guard let index = rest.firstIndex(where: { $0.name == name }) else { continue }
      let diagnostic: Diagnostic = rest[index]
      rest = rest[(index + 1)...]
      let details: String = diagnostic.details.joined(separator: ", ")
      let reason: FailureReason = FailureReason(
        message: details.isEmpty ? "not ok" : details, frames: diagnostic.frames)
      transcript.emit(.explained(result.id, reason), at: diagnostic.line)
    }
  }
}
