import Exploration
import OrreryPlatform
import Reporting
import Terminal

/// The campaign of `orrery test`, which has consecutive seeds, ends soon by default, and reports test by test.
struct TestCampaign {
  /// The number of runs without `--runs` or `--for`, in which a test that fails once in 20 runs almost always shows.
  private static let defaultRuns: Int = 100
  /// The number of seeds with only `--for`, which is more than any campaign can make.
  private static let unlimitedRuns: Int = 1_000_000_000
  /// Without `--runs` or `--for` the campaign ends after this time, so that a slow suite gets an answer soon.
  private static let defaultSeconds: TimeInterval = 60
  /// The default time limit only applies after this many runs, which include two seeds that starve a thread.
  private static let leastRuns: Int = 8
  /// Without `--seed` the first seed is drawn from this range, so that replay commands are short.
  private static let firstSeeds: ClosedRange<UInt64> = 1...0xffff_ffff
  /// The summary shows this many failing tests, to stay readable; `--junit` lists all.
  private static let mostRows: Int = 20
  /// The summary shows this many of the ways in which one test fails.
  private static let mostExamples: Int = 3
  /// The summary names this many of the tests that always pass.
  private static let mostPassingNames: Int = 6

  private var context: CommandContext
  private let began: Date = Date()

  init(_ context: CommandContext) {
    self.context = context
    // The summary gives a replay command for each failure, and that command tells the story.
    self.context.presentation.tellsStories = false
  }

  /// Runs the campaign of the scenario that `orrery test` has written, and reports its result.
  func run(scenarioAt path: String) throws(CommandFailure) -> ExitCode {
    var campaign: FinishedCampaign = try CampaignRunner.run(options(for: path), in: context)
    campaign.review.replayOfRun = { replay($1) }
    // The tests start after the boot, so few boots leave nothing about them untested.
    campaign.review.bootShortages = []
    if context.options.wantsJSON || context.options.wantsPlain {
      try CampaignReporter(campaign).write()
    } else {
      try CampaignReporter(campaign).write {
        writeSummary(campaign.review, effort: campaign.effort)
      }
    }
    return campaign.exitCode
  }

  /// Returns the campaign options on the command line, with `--seed` and `--runs` turned into a range of seeds.
  private func options(for path: String) throws(CommandFailure) -> CampaignOptions {
    var options: CampaignOptions = try CampaignOptions(of: .named([path]), readingFrom: context)
    let isTimed: Bool = options.limits.seconds != nil
    if !isTimed, options.limits.runs == nil { options.reasonToStop = defaultReasonToStop }
    let count: Int = options.limits.runs ?? (isTimed ? Self.unlimitedRuns : Self.defaultRuns)
    let first: UInt64 =
      if case .drawn(let base)? = options.seeds { base } else { UInt64.random(in: Self.firstSeeds) }
    options.seeds = .range(first...(first + min(UInt64(count - 1), .max - first)))
    options.limits.runs = nil
    options.printsHeading = false
    return options
  }

  /// Returns why a campaign without `--runs` or `--for` has to stop, or nil if it may go on.
  private func defaultReasonToStop(_ result: CampaignResult) -> String? {
    guard result.runs >= Self.leastRuns else { return nil }
    guard result.unknown.count < result.runs else { return "no run could be judged" }
    let isOver: Bool = Date().timeIntervalSince(began) >= Self.defaultSeconds
    return isOver ? "a minute is over; --runs or --for searches longer" : nil
  }

  /// Returns the command that repeats a run.
  ///
  /// It names no file, so it also works in another checkout.
  private func replay(_ seed: UInt64) -> String {
    let options: [String] = [OptionName<String>.with, .faults].flatMap { option in
      context.arguments[option].map { ["--\(option.text)", $0] } ?? []
    }
    let run: [String] = ["--replay", SeedText.format(seed)]
    return CommandText.line(["test"] + options + run, running: context.arguments.words)
  }

  /// Prints the counts, a row for each flaky or failing test, and the notes about what was and was not tested.
  private func writeSummary(_ review: CampaignReview, effort: String) {
    let table: TestTable = TestTable(review.result)
    let text: LabelledText = LabelledText(context: context, margin: 0, indent: 10)
    let isPass: Bool = table.rows.isEmpty && review.gaps.isEmpty
    let counts: [String] =
      (table.rows.isEmpty && !isPass ? ["inconclusive"] : [])
      + (table.runs > 0 ? table.headline : [])
    let style: Style = isPass ? .ok : table.rows.isEmpty ? .caution : .failure
    context.print(
      context.palette.apply(style, to: counts.joined(separator: ", "))
        + " (\(TextLayout.counted(review.result.runs, noun: "run")), \(effort))")
    if let doubt = table.doubt { text.write("doubt", sentences: ["\(PrintableText(doubt))."]) }
    let rows: [TestTable.Row] = table.rows.filter(\.isFlaky) + table.rows.filter { !$0.isFlaky }
    for row in rows.prefix(Self.mostRows) {
      context.print()
      text.write(row.isFlaky ? "flaky" : "fails", lines: lines(of: row, in: text), style: .failure)
    }
    let notes: [(label: String, sentences: [String])] = notes(on: table, of: review)
    if !notes.isEmpty { context.print() }
    for (label, sentences) in notes { text.write(label, sentences: sentences) }
    if let run = review.result.firstUnknownRun { text.write("", lines: [replay(run.seed)]) }
  }

  private func lines(of row: TestTable.Row, in text: LabelledText) -> [String] {
    let wrap = { (words: String) -> [String] in
      TextLayout.wrap("\(PrintableText(words))", width: text.width)
    }
    let examples: [String] = row.examples.prefix(Self.mostExamples).flatMap { example in
      let obstacle: [String]? = example.obstacle.map {
        $0.lines.flatMap(wrap) + ["seed \(SeedText.format(example.seed))"]
      }
      return wrap(example.text) + (obstacle ?? [replay(example.seed)])
    }
    return wrap(row.name) + [row.rate] + examples
  }

  private func notes(on table: TestTable, of review: CampaignReview) -> [(String, [String])] {
    let omitted: Int = table.rows.count - Self.mostRows
    let names: [String] = TextLayout.first(Self.mostPassingNames, of: table.passing).map {
      "\(PrintableText($0))"
    }
    let isSilent: Bool = table.passingCount == nil && table.rows.isEmpty && table.runs > 0
    let uncounted: [String] =
      isSilent ? ["the command, by its exit code; its output has no count of tests"] : []
    let hits: [String] = review.result.faults.filter { $0.count > 0 }.map {
      "\($0.name) \($0.count)"
    }
    let advice: String =
      "A test that always fails may need what a simulated machine lacks, such as the internet or a "
      + "server of yours; check that it passes without \(Program.name)."
    let gaps: [String] =
      table.rows.isEmpty || review.result.unknown.count > 0 ? review.gaps : review.omissions
    let all: [(String, [String])] = [
      ("fails", omitted > 0 ? ["\(omitted) more, which --junit lists"] : []),
      ("passes", names.isEmpty ? uncounted : [names.joined(separator: ", ")]),
      ("faults", hits.isEmpty ? [] : [hits.joined(separator: ", ")]),
      ("note", table.rows.contains { !$0.isFlaky && $0.runs > 1 } ? [advice] : []),
      ("untested", review.unexplored), ("undecided", gaps),
    ]
    return all.filter { !$1.isEmpty }
  }
}
