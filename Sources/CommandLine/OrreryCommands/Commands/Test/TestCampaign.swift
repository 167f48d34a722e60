import Exploration
import OrreryPlatform
import Reporting
import Terminal

/// What a campaign of `orrery test` does differently: how long it lasts, and that it answers test by test.
struct TestCampaign {
  private static let usualRuns: Int = 100
  /// Without limits it ends after this time, once it has had two seeds that starve a thread.
  private static let usualSeconds: TimeInterval = 60
  private static let leastRuns: Int = 8
  private static let (mostRows, mostExamples): (Int, Int) = (20, 3)

  let seeds: ClosedRange<UInt64>
  private let hasLimit: Bool
  private let began: Date = Date()
  /// The words of the repeat command before and after its seed.
  private let repetition: (options: [String], command: [String])

  init(_ arguments: ParsedArguments) {
    let isTimed: Bool = arguments[.budget] != nil
    let count: Int = arguments[.runs] ?? (isTimed ? 1_000_000_000 : Self.usualRuns)
    let first: UInt64 = arguments[.seed] ?? UInt64.random(in: 1...0xffff_ffff)
    seeds = first...(first + min(UInt64(count - 1), .max - first))
    hasLimit = isTimed || arguments[.runs] != nil
    let options: [String] = [OptionName<String>.with, .faults].flatMap { option in
      arguments[option].map { ["--\(option.text)", $0] } ?? []
    }
    repetition = (options, arguments.words)
  }

  func reasonToStop(_ result: CampaignResult) -> String? {
    guard !hasLimit, result.runs >= Self.leastRuns else { return nil }
    guard result.unknown.count < result.runs else { return "no run could be judged" }
    let isOver: Bool = Date().timeIntervalSince(began) >= Self.usualSeconds
    return isOver ? "a minute is over; --runs or --for searches longer" : nil
  }

  /// The tests start after the boot, so that few boots leave nothing about them untested.
  func amend(_ review: inout CampaignReview) {
    review.replayOfRun = { replay($1) }
    review.bootShortages = []
  }

  /// The command that repeats a run; it needs no file, so it also works in another checkout.
  private func replay(_ seed: UInt64) -> String {
    CommandText.line(
      ["test"] + repetition.options + ["--replay", SeedText.format(seed), "--"]
        + repetition.command, permissions: [])
  }

  func write(_ review: CampaignReview, effort: String, in context: CommandContext) {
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
    let names: [String] = TextLayout.first(6, of: table.passing).map { "\(PrintableText($0))" }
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
