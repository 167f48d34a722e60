import Determinism
import Exploration
import ProtocolKit
import Reporting
import Scenarios
import Simulation
import Terminal

/// One run of `orrery test` as people read it: the answer, the story of one test, and then the rest of the run.
struct TestReplayText {
  /// This many of the run's other failures are listed, which keeps the story on the screen.
  private static let mostOthers: Int = 5
  /// The column at which the text of a row begins, as in a campaign's summary.
  private static let indent: Int = 10

  private let outcome: Outcome
  private let choice: TestChoice
  private let file: ScenarioFile
  private let context: CommandContext

  init(
    _ outcome: Outcome, about choice: TestChoice, of file: ScenarioFile, in context: CommandContext
  ) {
    (self.outcome, self.choice, self.file, self.context) = (outcome, choice, file, context)
  }

  private var rows: LabelledText { LabelledText(context: context, margin: 0, indent: Self.indent) }
  private var hasServers: Bool { !file.scenario.cluster.servers.isEmpty }

  /// Prints what became of the chosen test, or else of the whole run.
  func writeAnswer() {
    // This sets the answer off from the tests' output.
    context.hint("")
    if let finding = choice.finding {
      write("FAIL", saying: [finding.headline], style: .failure)
      if finding.isFailedStart {
        rows.write("", lines: FailedStartText(finding: finding, width: rows.width).lines)
      } else {
        write("", saying: finding.reasons)
      }
    } else if let remark = choice.remark {
      write("test", saying: [remark], style: .caution)
    }
    // Only one finding carries the remarks, which are about the whole run.
    let remarks: [Remark] = outcome.findings.flatMap { $0.subject?.remarks ?? [] }
    if outcome.finding?.isFailedStart != true {
      write("note", saying: remarks.map(\.text))
    }
    let verdict: CommandVerdict = CommandVerdict(outcome)
    defer { rows.write(CaveatRows(verdict)) }
    guard verdict.answer == .valid else { return }
    let pass: String =
      counts == nil
      ? "the command exited with code 0; its output has no count of tests" : "no failures"
    write("ok", saying: [pass], style: .ok)
  }

  /// Prints the story, the run's other failures and figures, and how to go on; `obstacle` says why it does not replay.
  func writeRest(story: Story?, obstacle: [String]?, logs: String?) {
    let telling: StoryTelling = StoryTelling(context)
    let lines: [StyledLine] =
      story.map { story in
        var layout: StoryText = telling.layout(of: story)
        layout.restOfEvents =
          context.presentation.isVerbose
          ? "the last command below shows all" : "--verbose says how to see all"
        layout.showsRerunCommands = context.presentation.isVerbose
        return layout.linesAboutTest(hasServers: hasServers)
      } ?? []
    if !lines.isEmpty { context.print() }
    telling.show(lines)
    context.print()
    writeOtherFailures()
    writeFigures()
    if let obstacle { write("replay", saying: obstacle, style: .caution) }
    guard !context.options.isQuiet else { return }
    if let logs { rows.write("logs", lines: ["\(logs)/"]) }
    // These commands name the scenario that Orrery has written for the tests.
    guard obstacle == nil, context.presentation.isVerbose else { return }
    let run: String = RunReference(scenario: file.reference, seed: outcome.seed).description
    if story?.faults.isEmpty == false {
      rows.write("explain", lines: [CommandText.line(["explain", CommandText.operand(run)])])
    }
    rows.write("events", lines: ["\(CommandText.replay(run)) --log"])
  }

  private func writeOtherFailures() {
    let others: [Finding] = outcome.findings.filter {
      $0.signature != choice.finding?.signature && !$0.isToldBySubtest
    }
    let hint: [String] =
      others.contains { $0.subject?.test != nil || $0.subject?.interruption != nil }
      ? ["--test NAME tells the story of such a test"] : []
    write(
      choice.finding == nil ? "FAIL" : "also",
      saying: TextLayout.first(Self.mostOthers, of: others.map(\.headline)) + hint, style: .failure)
  }

  private func writeFigures() {
    write("tests", saying: counts.map { [$0] } ?? [])
    let errors: [String] = outcome.testResults.compactMap { result in
      result.expectedError.map { "\(result.name): \($0)" }
    }
    write("expected", saying: TextLayout.first(Self.mostOthers, of: errors))
    let hits: [String] = outcome.faults.filter { $0.count > 0 }.map {
      "\($0.name) \(TextLayout.grouped($0.count))"
    }
    rows.write("faults", lines: TextLayout.wrap(items: hits, width: rows.width))
    write("waived", saying: ClientSummary(outcome).waived)
    rows.write(outcome.warningReport)
    let facts: [String?] = [
      "seed \(SeedText.format(outcome.seed))", "virtual time \(outcome.virtualTime.rounded)",
      "digest \(outcome.digest)", choice.finding.map { "signature \($0.signature)" },
    ]
    rows.write("run", lines: TextLayout.wrap(items: facts.compactMap(\.self), width: rows.width))
  }

  /// How many tests had each outcome; nil if the runner has reported none.
  private var counts: String? {
    let words: [(status: TestResult.Status, text: String)] = [
      (.failed, "failed"), (.unfinished, "did not end"), (.passedOnRetry, "passed on a retry"),
      (.undecided, "undecided"), (.passed, "passed"), (.skipped, "skipped"),
    ]
    let items: [String] = words.compactMap { status, text in
      let count: Int = outcome.testResults.total { $0 == status }
      return count > 0 ? "\(TextLayout.grouped(count)) \(text)" : nil
    }
    return items.isEmpty ? nil : items.joined(separator: ", ")
  }

  /// Writes a row whose sentences may quote the tests' output.
  private func write(_ label: String, saying sentences: [String], style: Style? = nil) {
    let lines: [String] = sentences.flatMap {
      TextLayout.wrap("\(PrintableText($0))", width: rows.width)
    }
    rows.write(label, lines: lines, style: style)
  }
}

extension Finding {
  /// What failed and how, in a few words; for a test they begin with the name that `--test` takes.
  fileprivate var headline: String {
    guard let subject else { return kind }
    if let test = subject.test { return "\(test.fullName) \(test.course)" }
    if let interruption = subject.interruption { return interruption }
    guard subject.role == "client", let symptom = subject.symptom else { return kind }
    return subject.programEnd == nil ? "the command \(symptom)" : "the command failed"
  }

  /// The test's message or the finding's own words, followed by its hints and the lines that it quotes.
  fileprivate var reasons: [String] {
    guard let subject else { return [detail] }
    guard let test = subject.test else { return [subject.statement] }
    let end: String? = subject.programEnd.flatMap {
      $0.exitCode == nil || test.status == .unfinished ? "the command \($0.text)" : nil
    }
    return [test.message, end].compactMap(\.self) + subject.clauses.dropFirst()
      + [subject.log?.text].compactMap(\.self)
  }
}
