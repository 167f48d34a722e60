import Determinism
import OrreryBase
import ProtocolKit
import Text

/// Reads the output of Swift Testing, which runs tests in parallel and prints a line when each begins and ends.
///
/// Its own lines name a test without its suite, so namesakes share one outcome. The lines that `SwiftTestScript`
/// makes of its event stream have each test's full identifier.
struct SwiftTesting: Runner {
  /// A parsed line of Swift Testing's output about one test, such as its start or its result.
  private struct Remark {
    let symbol: Character
    let test: TestID
    /// Where the test is declared; nil if the line has only the test's name, and not its identifier with file and line.
    let place: (file: String, line: Int)?
    /// The text after the test's name, such as `started.` or `passed after 0.1 seconds.`.
    let predicate: String
  }

  private static let symbols: String = "◇✔✘➜━"
  private static let verbs: [String] = [
    "started.", "passed after ", "failed after ", "was cancelled after ", "skipped.", "skipped: ",
    "recorded a", "with ", "(aka '",
  ]

  /// The start of each test of the current run, with its line.
  private var starts: [(remark: Remark, line: Int)] = []
  /// How many tests of each name have begun and not ended.
  private var running: SortedMap<String, Int> = SortedMap()
  /// The names that have been counted as failed.
  private var failedNames: SortedMap<String, Bool> = SortedMap()
  private var outcomes: [TestResult.Status] = []
  private var trap: SwiftTrap?
  /// The number of the latest log line that Swift Testing has printed; zero outside a run.
  private var lastLine: Int = 0

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    guard let (symbol, text) = Self.message(in: line.text) else {
      if lastLine > 0 { trap = SwiftTrap(line.text) ?? trap }
      return
    }
    if text == "run started." {
      finish(&transcript)
      transcript.beginRun(hasBanner: true)
      lastLine = line.number
    } else if let rest = text.following("run with "), let total = Int(rest.before(" test") ?? "") {
      endRun(of: total, hasFailed: symbol == "✘", in: &transcript)
    } else if let remark = Self.remark(text, with: symbol) {
      transcript.enterRun()
      lastLine = line.number
      read(remark, into: &transcript)
    }
  }

  /// Ends a run that has not reached its summary.
  mutating func finish(_ transcript: inout Transcript) {
    defer { self = SwiftTesting() }
    guard lastLine > 0 else { return }
    let open: [(remark: Remark, line: Int)] = starts.filter { isRunning($0.remark.test) }
    for start in trappedTest.map({ [$0] }) ?? open {
      if let trap { transcript.emit(trap.explanation(of: start.remark.test), at: start.line) }
      transcript.emit(.unfinished(start.remark.test), at: start.line)
    }
    if !outcomes.isEmpty { transcript.emit(.totals(TestCount(of: outcomes)), at: lastLine) }
  }

  /// The running test that is declared closest above the source line of a fatal error; nil if there is none.
  ///
  /// It alone is blamed for the crash, and not the tests that ran in parallel with it.
  private var trappedTest: (remark: Remark, line: Int)? {
    guard let trap else { return nil }
    let above: [(remark: Remark, line: Int)] = starts.filter { start in
      start.remark.place.map { $0.file == trap.file && $0.line <= trap.line } ?? false
    }
    return above.max { $0.remark.place?.line ?? 0 < $1.remark.place?.line ?? 0 }
      .flatMap { isRunning($0.remark.test) ? $0 : nil }
  }

  private func isRunning(_ test: TestID) -> Bool { running[test.name] ?? 0 > 0 }

  private mutating func read(_ remark: Remark, into transcript: inout Transcript) {
    let (test, text): (TestID, String) = (remark.test, remark.predicate)
    if text == "started." {
      starts.append((remark, lastLine))
      running[test.name, default: 0] += 1
      transcript.emit(.began(test))
    } else if text.hasPrefix("skipped") {
      end(with: .skipped(test, reason: Self.reason(in: text)), in: &transcript)
    } else if text.hasPrefix("recorded ") {
      if remark.symbol == "✘" { read(issue: text, of: test, into: &transcript) }
    } else if isRunning(test) {
      running[test.name, default: 0] -= 1
      let event: TestEvent =
        switch remark.symbol {
        case "✘": .failed(test, .sinceStartOfLine)
        case "➜": .skipped(test, reason: Self.reason(in: text))
        case "━": .skipped(test, reason: "known issue")
        default: .passed(test)
        }
      end(with: event, in: &transcript)
    }
  }

  private mutating func read(issue text: String, of test: TestID, into transcript: inout Transcript)
  {
    let file: Substring? = text.before(".swift:")?.split(separator: " ").last
    let rest: String = text.after(".swift:") ?? text
    let frames: [String] = file.map { ["\($0).swift:\(rest.prefix(while: \.isNumber))"] } ?? []
    let reason: FailureReason = FailureReason(message: rest.after(": ") ?? rest, frames: frames)
    transcript.emit(.explained(test, reason))
    // No result follows under `--quiet`, or if the issue is of a trait, a suite or a task that outlives its test.
    guard !isRunning(test), !failedNames.contains(key: test.name) else { return }
    end(with: .failed(test, .unknown), in: &transcript)
  }

  private mutating func end(with event: TestEvent, in transcript: inout Transcript) {
    if case .failed(let test, _) = event { failedNames[test.name] = true }
    outcomes.append(event.status ?? .failed)
    transcript.emit(event)
  }

  private mutating func endRun(of total: Int, hasFailed: Bool, in transcript: inout Transcript) {
    let seen: TestCount = TestCount(of: outcomes)
    if !hasFailed {
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
    }
    let failed: Int = hasFailed ? max(1, seen.failed) : 0
    let ran: Int = max(failed, min(total, Int(UInt32.max)) - seen.skipped)
    transcript.emit(.totals(TestCount(ran: ran, skipped: seen.skipped, failed: failed)))
    transcript.endRun()
    self = SwiftTesting()
  }

  /// The symbol of a line and its text after the word `Test`; a test's own output may precede both.
  private static func message(in line: String) -> (symbol: Character, text: String)? {
    guard let symbol = line.before(" Test ")?.last, symbols.contains(symbol) else { return nil }
    return line.after(" Test ").map { (symbol, $0) }
  }

  /// Splits a text at the end of the test's name, which may itself contain any words.
  private static func remark(_ text: String, with symbol: Character) -> Remark? {
    guard !text.hasPrefix("case passing ") else { return nil }
    let words: [Substring] = text.split(separator: " ", omittingEmptySubsequences: false)
    for count in words.indices.dropFirst() {
      let last: Substring = words[count - 1]
      let isEnd: Bool =
        text.hasPrefix("\"")
        ? last.hasSuffix("\"") : count == 1 || last.hasSuffix(")") || last.contains(".swift:")
      let rest: String = isEnd ? words[count...].joined(separator: " ") : ""
      let name: String = isEnd ? words[..<count].joined(separator: " ") : ""
      // A raw identifier stands between backticks.
      guard verbs.contains(where: rest.hasPrefix),
        text.hasPrefix("\"") || name.count(where: { $0 == "`" }).isMultiple(of: 2)
      else { continue }
      let predicate: String = rest.hasPrefix("(aka '") ? rest.after("') ") ?? rest : rest
      return remark(on: name, saying: predicate, with: symbol)
    }
    return nil
  }

  /// Builds the parsed form of a line about a test from the test's name and the text after that.
  ///
  /// A trailing `/File.swift:line:column` is split off the name, since any edit of the file changes it.
  private static func remark(on name: String, saying predicate: String, with symbol: Character)
    -> Remark
  {
    let parts: [Substring] = name.fileName.split(separator: ":")
    guard parts.count == 3, parts[0].hasSuffix(".swift"), let line = Int(parts[1]) else {
      let title: String = name.hasPrefix("\"") ? String(name.dropFirst().dropLast()) : name
      return Remark(symbol: symbol, test: TestID(name: title), place: nil, predicate: predicate)
    }
    let test: TestID = TestID(name: String(name.dropLast(name.fileName.count + 1)))
    return Remark(symbol: symbol, test: test, place: (String(parts[0]), line), predicate: predicate)
  }

  /// The quoted comment at the end of a line about a skipped or cancelled test.
  private static func reason(in text: String) -> String? {
    text.after(": \"").map { $0.hasSuffix("\"") ? String($0.dropLast()) : $0 }
  }
}
