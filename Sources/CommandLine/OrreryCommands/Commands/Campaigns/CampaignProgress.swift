import ProtocolKit
import Determinism
import Exploration
import OrreryPlatform
import Reporting
import Supervisor
import Terminal

/// What a campaign shows while it runs: a status line on a terminal, plain lines elsewhere.
struct CampaignProgress {
  /// What a test runner gets in their place.
  private struct Record: Encodable {
    let kind: String = "progress"
    let runs: Int
    let virtual_ns: Int64
    let failing_seeds: [String]
    let failures: [String]?
    let status: String?
  }

  /// How often a line is printed where nothing can be repainted.
  private static let plainInterval: TimeInterval = 30
  /// After so long without the end of a run, the status is that of real servers under way.
  private static let slowRun: TimeInterval = 3
  private static let plainIntervalOfFirstRun: TimeInterval = 5

  private let context: CommandContext
  private let began: Date
  private let extent: CampaignExtent
  /// How many runs an earlier process has made.
  private let earlierRuns: Int
  private var line: ProgressLine
  private var lastPlainLine: Date
  private var lastRun: (count: Int, end: Date)
  /// What a worker has said of its run since then.
  private var cluster: String?
  private var reportedFindings: Int = 0

  init(
    _ context: CommandContext, began: Date, extent: CampaignExtent, from earlier: CampaignResult
  ) {
    self.context = context
    self.began = began
    self.extent = extent
    earlierRuns = earlier.runs
    line = ProgressLine(on: context.diagnostics)
    lastPlainLine = began
    lastRun = (earlier.runs, began)
    RunProgress.startClock()
  }

  mutating func show(_ result: CampaignResult) {
    guard !context.options.isQuiet || context.options.runner != nil else { return }
    let now = Date()
    cluster = RunProgress.feed.take()?.text ?? cluster
    if lastRun.count == earlierRuns, result.runs > earlierRuns,
      let forecast = extent.forecast(now.timeIntervalSince(began))
    {
      StandardError.writeVerbatim(line.clear())
      write("\(clock) \(forecast)\n")
    }
    if result.runs != lastRun.count { (lastRun, cluster) = ((result.runs, now), nil) }
    guard context.options.runner == nil else { return report(result, at: now) }
    let isFirst: Bool = cluster != nil && lastPlainLine == began
    let interval: TimeInterval = isFirst ? Self.plainIntervalOfFirstRun : Self.plainInterval
    if context.diagnostics.canRepaint {
      let milliseconds = UInt64(now.timeIntervalSince(began) * 1_000)
      let status = status(result, now: now)
      StandardError.writeVerbatim(line.update(status, at: milliseconds))
    } else if now.timeIntervalSince(lastPlainLine) >= interval {
      lastPlainLine = now
      write(status(result, now: now) + "\n")
    }
  }

  /// A failing seed is told at once, since the rerun that checks it may be interrupted.
  private mutating func report(_ result: CampaignResult, at now: Date) {
    let seeds: [String] = result.groups.map { RunReport.seedText($0.example.seed) }
    guard seeds.count != reportedFindings || now.timeIntervalSince(lastPlainLine) >= 0.5 else {
      return
    }
    (lastPlainLine, reportedFindings) = (now, seeds.count)
    let failures: [String] = result.groups.map {
      $0.example.subject?.test?.message ?? $0.example.kind
    }
    let record: Record = Record(
      runs: result.runs, virtual_ns: result.virtualTime.count, failing_seeds: seeds,
      failures: failures.isEmpty ? nil : failures, status: cluster
    )
    context.print(StableJSON.line(record))
  }

  /// Tells of a finding as soon as it is made.
  mutating func announce(_ group: CampaignResult.Group, replay: String, isNew: Bool) {
    if context.options.wantsJSON {
      context.print(StableJSON.line(CampaignReport.FindingRecord(group, replay: replay)))
    }
    let example = group.example
    guard !context.options.isQuiet, !example.isToldBySubtest else { return }
    StandardError.writeVerbatim(line.clear())
    let run: String =
      example.knownSeed.map {
        context.arguments.command.name == "test"
          ? "seed \(SeedText.format($0))" : "\(RunReference(scenario: group.scenario, seed: $0))"
      }
      ?? (example.isOfLaps ? "in a lap" : "control run")
    let subject: String = Self.test(failingIn: example) ?? example.property
    let state = isNew ? "NEW" : "ONGOING"
    write("\(clock) \(state)  \(example.signature) \(subject)  \(run)\n")
  }

  /// Tells the cause of a test's failure as soon as it is found.
  mutating func announce(causeOf group: CampaignResult.Group) {
    let example: Finding = group.example
    guard !context.options.isQuiet, !example.isToldBySubtest, let cause = group.cause,
      !cause.kinds.isEmpty
    else { return }
    StandardError.writeVerbatim(line.clear())
    let subject: String = Self.test(failingIn: example) ?? example.property
    write("\(clock) CAUSE  \(example.signature) \(subject): \(PrintableText(cause.text))\n")
  }

  /// Tells a verdict before the rerun that checks it.
  mutating func announce(unchecked finding: Finding) {
    guard !context.options.isQuiet, !finding.isFailedStart else { return }
    StandardError.writeVerbatim(line.clear())
    let seed: String = RunReport.seedText(finding.seed)
    let failure: String =
      Self.test(failingIn: finding).map { "fails \($0)" } ?? "violates \(finding.property)"
    write("\(clock) seed \(seed) \(failure); repeating it\n")
  }

  /// The name of the test that a finding is about, which says more than the property `test-passes`.
  private static func test(failingIn finding: Finding) -> String? {
    finding.subject?.test.map { "\(PrintableText($0.fullName))" }
  }

  /// Takes the status line away and says why the campaign ended.
  mutating func end(because reason: String) {
    StandardError.writeVerbatim(line.clear())
    guard !context.options.isQuiet else { return }
    write("\(clock) stopped: \(reason)\n")
  }

  /// Tells somebody who has waited in vain for external programs how to follow their logs.
  func suggestFollowing(_ run: Question?, among files: [ScenarioFile], hasResults: Bool) {
    guard let run, files[run.scenario].runsPrograms, !context.options.isQuiet,
      !hasResults || Interrupt.isRequested
    else { return }
    let file: ScenarioFile = files[run.scenario]
    let command: String = CommandText.replay(file.reference, seed: run.seed)
    write(
      "seed \(SeedText.format(run.seed)) has not ended; this shows its logs:\n"
        + "  \(command) \(file.runsServers ? "--follow" : "--log")\n")
  }

  private func status(_ result: CampaignResult, now: Date) -> String {
    let seconds = max(0.001, now.timeIntervalSince(began))
    let perSecond: Double = Double(result.runs - earlierRuns) / seconds
    let rate: String = perSecond < 1 ? "\(Int(perSecond * 60))/min" : "\(Int(perSecond))/s"
    let runs: String =
      extent.runLimit.map {
        "\(TextLayout.grouped(result.runs)) of \(TextLayout.counted($0, noun: "run"))"
      }
      ?? TextLayout.counted(result.runs, noun: "run")
    let rest = extent.deadline.map { "  \(Int(max(0, $0.timeIntervalSince(now)))) s left" } ?? ""
    let findings: Int = result.groups.count { !$0.example.isToldBySubtest }
    if let cluster, now.timeIntervalSince(lastRun.end) >= Self.slowRun {
      let found: String = findings == 0 ? "" : "findings \(findings)  "
      return "\(clock)  \(runs)  \(found)\(cluster)"
    }
    let behaviours: Int = result.behaviours.count
    return "\(clock)  \(runs) (\(rate))  "
      + (behaviours == 0 ? "" : "behaviours \(TextLayout.grouped(behaviours))  ")
      + "findings \(findings)\(rest)"
  }

  private var clock: String { RunProgress.clock }

  private func write(_ text: String) {
    if !text.isEmpty { StandardError.write(text) }
  }
}
