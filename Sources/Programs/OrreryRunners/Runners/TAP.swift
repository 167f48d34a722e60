import Determinism
import Text

/// Reads the Test Anything Protocol, which Perl, Bats, `node --test` and many scripts print.
///
/// Each `ok` or `not ok` line is a test of its own, even if its description repeats. Comments and blocks of YAML are
/// diagnostics. The protocol lets tests print any other line, also after the last result.
struct TAP: Runner {
  /// A line that looks like a result.
  private struct Result {
    let line: Int
    let isSkipped: Bool
    let isNested: Bool
    /// Whether it lacks what a real result has: the next number, or a subtest's header or plan.
    var isStray: Bool
  }

  /// The output of one producer of TAP.
  private struct Stream {
    let start: Int
    /// The indentation of its top-level lines.
    let margin: Int
    var results: [Result] = []
    var topLevelCount: Int = 0
    /// The number of top-level tests that it promises.
    var plan: Int?
    var hasNestedPlan: Bool = false
    /// The number of top-level results whose numbers count up from 1.
    var numbered: Int = 0
    /// Whether `node --test` has printed its own totals, which leave out the lines of suites.
    var hasNodeTotals: Bool = false
  }

  private var stream: Stream?
  /// The headers of the subtests that have no result yet, outermost first.
  private var parents: [(name: String, indentation: Int)] = []
  /// The indentation of the block of YAML that is being read; nil outside one.
  private var yamlIndentation: Int?
  private var followsResult: Bool = false
  private var nodeTotals: NodeTest.Totals = NodeTest.Totals()

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if let indentation = yamlIndentation, line.indentation >= indentation {
      if text == "...", line.indentation == indentation { yamlIndentation = nil }
      return
    }
    yamlIndentation =
      text == "---" && followsResult && line.indentation > 0 ? line.indentation : nil
    followsResult = false
    let isNested: Bool = line.indentation > stream?.margin ?? (parents.isEmpty ? .max : 0)
    if text.hasPrefix("TAP version "), !isNested {
      begin(at: line, hasBanner: true, in: &transcript)
    } else if let plan = text.following("1..").flatMap({ Int($0.before(" #") ?? $0) }) {
      read(plan: plan, in: line, isNested: isNested, into: &transcript)
    } else if let name = text.following("# Subtest: ") {
      parents = parents.filter { $0.indentation < line.indentation } + [(name, line.indentation)]
    } else if let rest = text.following("# ") {
      read(comment: rest, into: &transcript)
    } else if Self.rest(ofResult: text) != nil, ProgramScript.failedTest(in: text) == nil {
      read(result: line, into: &transcript)
    }
  }

  /// Withdraws the results of the current stream that its tests have printed, and counts the others.
  mutating func finish(_ transcript: inout Transcript) {
    guard let stream = stream.take(), stream.plan != nil || stream.hasNestedPlan else { return }
    // Only a complete sequence of numbers shows that the other top-level lines are no results.
    let isComplete: Bool = stream.numbered > 0 && stream.numbered == stream.plan
    let isPrinted = { (result: Result) -> Bool in result.isStray && (result.isNested || isComplete)
    }
    let printed: [Int] = stream.results.filter(isPrinted).map(\.line)
    if !printed.isEmpty { transcript.withdraw(since: stream.start) { printed.contains($0.line) } }
    guard !stream.hasNodeTotals else { return }
    let real: [Result] = stream.results.filter { !isPrinted($0) }
    let count: TestCount = TestCount(total: real.count, skipped: real.count(where: \.isSkipped))
    transcript.emit(.totals(count), at: stream.results.last?.line ?? stream.start)
  }

  private mutating func begin(at line: OutputLine, hasBanner: Bool, in transcript: inout Transcript)
  {
    finish(&transcript)
    transcript.beginRun(hasBanner: hasBanner)
    stream = Stream(start: line.number, margin: hasBanner ? line.indentation : 0)
  }

  private mutating func read(
    plan: Int, in line: OutputLine, isNested: Bool, into transcript: inout Transcript
  ) {
    if isNested {
      if stream == nil { begin(at: line, hasBanner: false, in: &transcript) }
      stream?.hasNestedPlan = true
      // The plan vouches for the nested results since the last top-level one.
      let results: [Result] = stream?.results ?? []
      for index in results.indices.reversed().prefix(while: { results[$0].isNested }) {
        stream?.results[index].isStray = false
      }
      return
    }
    if stream == nil || stream?.plan != nil { begin(at: line, hasBanner: true, in: &transcript) }
    stream?.plan = plan
    transcript.recogniseRun()
    if let reason = Self.skipReason(in: line.text) {
      transcript.emit(.skipped(nil, reason: reason))
    }
    endIfComplete(in: &transcript)
  }

  private func endIfComplete(in transcript: inout Transcript) {
    guard let stream, let plan = stream.plan, stream.topLevelCount >= plan else { return }
    if transcript.isInRun { transcript.endRun(coveringLaterLines: true) }
    transcript.extendRun()
  }

  private mutating func read(comment: String, into transcript: inout Transcript) {
    guard let totals = nodeTotals.read(comment) else { return }
    stream?.hasNodeTotals = true
    transcript.emit(.totals(totals))
    guard let start = stream?.start, !transcript.isInRun else { return }
    // Node.js may print its banner only after the first test has run.
    let previousEnd: Int = transcript.runs.dropLast().last?.last ?? 0
    transcript.withdraw(since: previousEnd + 1) { $0.line < start }
    transcript.coverEarlierLines()
  }

  private mutating func read(result line: OutputLine, into transcript: inout Transcript) {
    let isOver: Bool =
      stream.map { $0.numbered == $0.plan && line.indentation <= $0.margin } ?? true
    if isOver { begin(at: line, hasBanner: false, in: &transcript) }
    guard var current = stream.take() else { return }
    let rest: String = Self.rest(ofResult: line.text) ?? ""
    let number: Int? = Int(rest.trimmed.prefix(while: \.isNumber))
    let isNested: Bool = line.indentation > current.margin
    let isStray: Bool =
      isNested
      ? parents.isEmpty && !current.hasNestedPlan : number.map { $0 > current.numbered + 1 } ?? true
    let reason: String? = Self.skipReason(in: line.text)
    current.results.append(
      Result(line: line.number, isSkipped: reason != nil, isNested: isNested, isStray: isStray))
    if !isNested { current.topLevelCount += 1 }
    if !isNested, number == current.numbered + 1 { current.numbered += 1 }
    stream = current
    parents.removeAll { $0.indentation >= line.indentation }
    followsResult = true
    if !parents.isEmpty {
      transcript.suiteNames[line.number] = parents.map(\.name).joined(separator: " > ")
    }
    transcript.emit(Self.event(of: line, description: rest, skipReason: reason))
    endIfComplete(in: &transcript)
  }

  private static func event(of line: OutputLine, description: String, skipReason: String?)
    -> TestEvent
  {
    if let name = failedTest(in: line.text) {
      return .failed(TestID(name: name.trimmed, scope: line.number), .sincePreviousResult)
    }
    let name: String = String(description.drop { $0.isNumber || $0 == " " || $0 == "-" })
    let test: TestID = TestID(name: (name.before(" # ") ?? name).trimmed, scope: line.number)
    if skipReason != nil { return .skipped(test, reason: skipReason) }
    let isNamedPass: Bool =
      line.text.hasPrefix("ok ") && description.dropFirst().first?.isNumber == true
      && !name.isEmpty && !description.has(" # ")
    return isNamedPass ? .passed(test) : .began(test)
  }

  /// The text after `ok` or `not ok`; nil if the line is no result.
  private static func rest(ofResult text: String) -> String? {
    (text.following("not ok") ?? text.following("ok")).flatMap {
      // Go's line for a package that has passed begins with `ok` too.
      ($0.isEmpty || $0.hasPrefix(" ")) && !$0.hasPrefix("  \t") ? $0 : nil
    }
  }

  /// The reason after a directive to skip a test or to expect its failure; nil without such a directive.
  private static func skipReason(in text: String) -> String? {
    guard let directive = text.after(" # "),
      ["skip", "todo"].contains(where: directive.lowercased().hasPrefix)
    else { return nil }
    return directive.after(" ") ?? ""
  }

  static func failedTest(in text: String) -> String? {
    guard text.hasPrefix("not ok"), let rest = rest(ofResult: text),
      !["# todo", "# skip"].contains(where: rest.lowercased().has)
    else { return nil }
    let name: String = String(rest.drop { $0.isNumber || $0 == " " || $0 == "-" })
    return name.isEmpty ? rest : name.before(" # ") ?? name
  }

  /// Whether a line begins with `not ok`, even without the space that a result needs.
  static func isHeading(_ line: String) -> Bool {
    let text: String = line.trimmed
    return text.hasPrefix("not ok") && rest(ofResult: text) == nil
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("ok ") ? [.boundary] : []
  }

  /// The type and message of the error in the YAML of `node --test`; nil if the trimmed lines have none.
  static func message(in lines: [String]) -> String? {
    guard let index = lines.firstIndex(where: { $0.hasPrefix("error: ") }) else { return nil }
    let unquoted = { (line: String) -> String in line.after(": ")?.filter { $0 != "'" } ?? "" }
    // A long message begins on the next line.
    let text: String? =
      lines[index].hasSuffix("|-") ? lines.dropFirst(index + 1).first : unquoted(lines[index])
    return [lines.first { $0.hasPrefix("name: ") }.map(unquoted), text].compactMap(\.self)
      .joined(separator: ": ")
  }
}
