import Exploration
import OrreryPlatform
import OrrerySuites
import ProtocolKit
import Reporting
import Supervisor
import Terminal

/// Prints the answer of `orrery test`: the counts, a row for each failing test, and what was and was not tested.
struct TestSummary {
  /// The summary shows this many failing tests, to stay readable; `--json` and `--junit` list all.
  private static let mostRows: Int = 20
  /// The summary shows this many of the ways in which one test fails.
  private static let mostExamples: Int = 3
  /// The summary names this many of the tests that pass, are skipped or are undecided.
  private static let mostNames: Int = 6

  private let review: CampaignReview
  private let verdict: CommandVerdict
  private let context: CommandContext
  private let table: TestTable
  private let rows: [TestTable.Row]
  private let text: LabelledText

  /// Takes the review of a campaign of `orrery test`, which has one scenario.
  init(_ review: CampaignReview, in context: CommandContext) {
    precondition(review.result.judged.count == 1, "a test command is one scenario")
    (self.review, verdict) = (review, review.verdict)
    self.context = context
    table = TestTable(of: review.result.judged[0], in: review)
    rows = table.rows
    text = LabelledText(context: context, margin: 0, indent: 10)
  }

  /// Prints the summary; `effort` says what the campaign took.
  func write(effort: String) {
    let isPass: Bool = verdict.answer == .valid
    let word: [String] = verdict.isInconclusive ? ["inconclusive"] : isPass ? ["no failures"] : []
    let style: Style = isPass ? .ok : verdict.fails ? .failure : .caution
    let counts: String = (word + table.headline(with: rows)).joined(separator: ", ")
    context.print(
      context.palette.apply(style, to: counts)
        + " (\(TextLayout.counted(review.result.runs, noun: "run")), \(effort))")
    for (row, others) in Self.grouped(rows).prefix(Self.mostRows) {
      context.print()
      text.write(
        Self.label(of: row), lines: lines(of: row),
        style: row.isKnown == true ? .caution : .failure)
      let names: [String] = others.map { "\($0.name), \($0.rate)" }
      text.write(
        "also",
        lines: names.isEmpty
          ? [] : ["with the same cause:"] + TextLayout.first(Self.mostRows, of: names).flatMap(wrap)
      )
    }
    writeLoadSensitiveRows()
    writeRepetitions()
    writeWarnings()
    writeExpectedErrors()
    let notes: [(label: String, sentences: [String])] = notes
    if !notes.isEmpty { context.print() }
    for (label, sentences) in notes { text.write(label, sentences: sentences) }
    if let run = review.result.firstUnknownRun {
      text.write("", lines: [review.replayOfRun(run.scenario, run.seed)])
    }
  }

  private static func label(of row: TestTable.Row) -> String {
    row.verdict == .wrongAnswer || row.verdict == .wrongWrite
      ? "wrong" : row.standing == .flaky && row.verdict == nil ? "flaky" : "fails"
  }

  /// The rows, each with the later ones that have its cause; tests that fail by chance have nothing in common.
  private static func grouped(_ rows: [TestTable.Row]) -> [(
    row: TestTable.Row, others: [TestTable.Row]
  )] {
    var groups: [(row: TestTable.Row, others: [TestTable.Row])] = []
    var places: [String: Int] = [:]
    for row in rows {
      let cause: FailureCause? = row.examples.count == 1 ? row.examples[0].cause : nil
      let isShared: Bool =
        cause?.kinds.isEmpty == false
        && cause?.kinds.contains { Variation(rawValue: $0)?.isRandomSource != false } == false
        || cause?.kinds == [FailureCause.faultKind] && row.verdict == .afterHeal
      let key: String? = cause.flatMap { isShared ? "\(row.isKnown == true) \($0.text)" : nil }
      if let key, let place = places[key] {
        groups[place].others.append(row)
      } else {
        if let key { places[key] = groups.count }
        groups.append((row, []))
      }
    }
    return groups
  }

  private func writeLoadSensitiveRows() {
    let sensitive: [TestTable.Row] = table.loadSensitiveRows
    guard !sensitive.isEmpty else { return }
    context.print()
    text.write(
      "load",
      lines: wrap(
        "These fail only under a longer stall than --tolerance, and do not fail the command:"),
      style: .caution)
    for row in sensitive.prefix(Self.mostNames) {
      let example: TestTable.Example? = row.examples.first
      text.write(
        "",
        lines: wrap(row.name) + wrap(example?.cause?.line ?? "")
          + [example?.replay].compactMap(\.self))
    }
    let omitted: Int = sensitive.count - Self.mostNames
    text.write("", lines: Self.rest(omitted, listedBy: "--json or --junit"))
  }

  private func writeRepetitions() {
    let all: [String] = table.tests.compactMap { test in
      test.laps?.repetition.map { "\(test.name) \($0)" }
    }
    guard !all.isEmpty else { return }
    context.print()
    text.write(
      "repeated",
      lines: wrap("These have failed only after an earlier lap, and do not fail the command:")
        + all.prefix(Self.mostNames).flatMap(wrap)
        + Self.rest(all.count - Self.mostNames, listedBy: "--json"), style: .caution)
  }

  private func writeWarnings() {
    let all: [String] = table.tests.compactMap { test in
      test.tally.warning.map { "\(test.name): \($0.message)" }
    }
    guard !all.isEmpty else { return }
    context.print()
    text.write(
      "warning",
      lines: wrap("These may be mistakes, and do not fail the command:")
        + all.prefix(Self.mostNames).flatMap(wrap)
        + Self.rest(all.count - Self.mostNames, listedBy: "--json"), style: .caution)
  }

  private func writeExpectedErrors() {
    let tests: [TestTable.Test] = table.tests.filter { $0.tally.expected != nil }
    guard !tests.isEmpty else { return }
    context.print()
    text.write(
      "expected", lines: wrap("Faults account for these errors, which do not fail the command:"))
    for test in tests.prefix(Self.mostExamples) {
      let runs: String = TextLayout.counted(test.tally.expected ?? 0, noun: "run")
      text.write(
        "", lines: wrap("\(test.name), in \(runs)") + wrap(test.tally.expectedError?.message ?? ""))
    }
    let omitted: Int = tests.count - Self.mostExamples
    text.write("", lines: Self.rest(omitted, listedBy: "--json"))
  }

  /// Says how many tests a list has left out, and how to see them; nothing if it is complete.
  private static func rest(_ omitted: Int, listedBy options: String) -> [String] {
    guard omitted > 0 else { return [] }
    return ["and \(TextLayout.counted(omitted, noun: "more test")); add \(options) to list all"]
  }

  private func wrap(_ words: String) -> [String] {
    words.isEmpty ? [] : TextLayout.wrap("\(PrintableText(words))", width: text.width)
  }

  private func lines(of row: TestTable.Row) -> [String] {
    let examples: [String] = row.examples.prefix(Self.mostExamples).flatMap { example -> [String] in
      let obstacle: [String]? = example.obstacle.map {
        $0.lines.flatMap(wrap) + ["seed \(SeedText.format(example.seed))"]
      }
      let commands: [String] = [example.replay, example.cause?.nativeLine].compactMap(\.self)
      return wrap(example.text) + wrap(example.cause?.line ?? "") + (obstacle ?? commands)
    }
    let state: String = row.isKnown.map { $0 ? "known: " : "new: " } ?? ""
    return wrap(row.name) + wrap(state + row.rate) + examples
  }

  /// How many tests have met a stall; nothing if the runner does not name its tests as they run.
  private var stalls: [String] {
    let count: Int = table.tests.count { ![.skipped, .passesInControl].contains($0.standing) }
    return table.stalled == 0
      ? []
      : [
        "\(TextLayout.grouped(table.stalled)) of \(TextLayout.counted(count, noun: "test")) met a stall, "
          + "an injected delay of a thread"
      ]
  }

  /// How many tests have met a fault, and how often each kind has hit.
  private var faults: [String] {
    let count: Int = table.tests.count { $0.standing != .skipped }
    let hits: [String] = review.result.faults.filter { $0.count > 0 }.map {
      "\($0.name) \($0.count)"
    }
    let met: String =
      "\(TextLayout.grouped(table.faulted)) of \(TextLayout.counted(count, noun: "test")) met a fault"
    let tested: [String] =
      ReachReport(review).requests.map {
        [
          "\($0.testedWrites) of \(TextLayout.counted($0.writes, noun: "write")) and "
            + "\($0.testedReads) of \(TextLayout.counted($0.reads, noun: "read")) tested"
        ]
      } ?? []
    return (table.faulted == 0 ? [] : [met]) + tested
      + (hits.isEmpty ? [] : [hits.joined(separator: ", ")])
  }

  /// How many runs the tests have had, if focused runs have left some out.
  private var focus: [String] {
    let rare: [Int] = table.tests.filter { $0.tally.leftOut != nil }.map(table.runs(of:))
    guard let least = rare.min() else { return [] }
    let others: Int = table.tests.count { $0.standing != .skipped && $0.tally.leftOut == nil }
    return [
      "\(TextLayout.grouped(table.runs)) for \(TextLayout.counted(others, noun: "test")) with threads or timers, "
        + "and \(TextLayout.grouped(least)) for the other \(TextLayout.grouped(rare.count))"
    ]
  }

  /// How many draws the passing tests have had, and so which rate of failure they may still have.
  private var draws: [String] {
    let counts: [Int] = table.tests.filter {
      [.alwaysPasses, .passesWhenRun].contains($0.standing)
    }
    .map(\.draws)
    let all: [Int] = table.tests.isEmpty && rows.isEmpty ? [table.runs] : counts
    guard table.runs > 1, table.faulted == 0, let least = all.min(), let most = all.max() else {
      return []
    }
    let first: String =
      "each pass rests on \(most > least ? "at least " : "")\(TextLayout.counted(least, noun: "draw")) "
      + "of random numbers and schedules, which makes a failure rate above \(Self.rate(excludedBy: least)) unlikely"
    let native: [String] =
      review.result.control?.repetitions.map {
        ["the command also ran \(TextLayout.grouped($0 + 1)) times without the simulation"]
      } ?? []
    guard most >= least * 2 else { return [first] + native }
    let best: [Int] = all.filter { $0 * 2 > most }
    let bound: Int = best.min() ?? most
    return [
      first + "; \(TextLayout.counted(best.count, noun: "test")) had \(TextLayout.grouped(bound)) "
        + "or more (\(Self.rate(excludedBy: bound)))"
    ] + native
  }

  /// The rate of failure at which a test would pass so many draws only once in twenty tries, rounded up.
  private static func rate(excludedBy draws: Int) -> String {
    let tenths: Int = Int((1_000 * (1 - pow(0.05, 1 / Double(draws)))).rounded(.up))
    return tenths >= 100 ? "\((tenths + 9) / 10) %" : "\(tenths / 10).\(tenths % 10) %"
  }

  /// The first few names of the tests with a standing, as one sentence; none if there are no such tests.
  private func names(of standing: TestTable.Standing, after opening: String = "") -> [String] {
    let all: [String] = table.tests.filter { $0.standing == standing }.map(\.name)
    let shown: [String] = TextLayout.first(Self.mostNames, of: all).map { "\(PrintableText($0))" }
    return all.isEmpty ? [] : [opening + shown.joined(separator: ", ")]
  }

  /// What the runner has counted as passed without naming it, or that it has counted nothing.
  private var unnamedPasses: [String] {
    if table.unnamed == nil, table.tests.isEmpty, rows.isEmpty, table.runs > 0 {
      return ["the command, by its exit code; its output has no count of tests"]
    }
    let hasUnnamed: Bool = table.unnamed?.passed ?? 0 > 0
    return hasUnnamed ? ["tests that the runner counts and does not name"] : []
  }

  private var notes: [(label: String, sentences: [String])] {
    let omitted: Int = Self.grouped(rows).count - Self.mostRows
    let advice: String =
      "A test that always fails may need what a simulated machine lacks, such as the internet or a "
      + "server of yours."
    let needsAdvice: Bool =
      table.runs > 1
      && rows.contains { $0.standing == .alwaysFails && $0.isKnown != true && $0.verdict == nil }
    let partial: [String] = names(of: .passesWhenRun, after: "in the runs that ran them: ")
    let all: [(String, [String])] = [
      ("fails", Self.rest(omitted, listedBy: "--json or --junit")),
      ("passes", names(of: .alwaysPasses) + partial + unnamedPasses),
      ("skipped", names(of: .skipped)),
      ("runs", focus), ("draws", draws), ("stalls", stalls),
      ("faults", faults),
      ("note", needsAdvice ? [advice] : []), ("waived", ClientSummary(review.result).waived),
      ("undecided", names(of: .undecided)),
    ]
    return all.filter { !$1.isEmpty } + CaveatRows(verdict).rows
  }
}
