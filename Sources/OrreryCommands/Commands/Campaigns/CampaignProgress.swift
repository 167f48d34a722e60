import Exploration
import OrreryPlatform
import Reporting
import Terminal

/// What a campaign shows while it runs: a status line on a terminal, plain lines elsewhere.
struct CampaignProgress {
  /// How often a line is printed where nothing can be repainted.
  private static let plainInterval: TimeInterval = 30

  private let context: CommandContext
  private let began: Date
  private let extent: CampaignExtent
  /// How many runs an earlier process has made.
  private let earlierRuns: Int
  private var line: ProgressLine
  private var lastPlainLine: Date

  init(
    _ context: CommandContext, began: Date, extent: CampaignExtent, from earlier: CampaignResult
  ) {
    self.context = context
    self.began = began
    self.extent = extent
    earlierRuns = earlier.runs
    line = ProgressLine(on: context.diagnostics)
    lastPlainLine = began
  }

  mutating func show(_ result: CampaignResult) {
    guard !context.options.isQuiet else { return }
    let now = Date()
    if context.diagnostics.canRepaint {
      let milliseconds = UInt64(now.timeIntervalSince(began) * 1_000)
      let status = status(result, now: now)
      StandardError.writeVerbatim(line.update(status, at: milliseconds))
    } else if now.timeIntervalSince(lastPlainLine) >= Self.plainInterval {
      lastPlainLine = now
      write(status(result, now: now) + "\n")
    }
  }

  /// Tells of a finding as soon as it is made.
  mutating func announce(_ group: CampaignResult.Group, replay: String, isNew: Bool) {
    if context.options.wantsJSON {
      context.print(StableJSON.line(CampaignReport.FindingRecord(group, replay: replay)))
    }
    guard !context.options.isQuiet else { return }
    let example = group.example
    StandardError.writeVerbatim(line.clear())
    let run = RunReference(scenario: group.scenario, seed: group.example.seed)
    let state = isNew ? "NEW" : "ONGOING"
    write("\(clock(Date())) \(state)  \(example.signature) \(example.property)  \(run)\n")
  }

  /// Takes the status line away and says why the campaign ended.
  mutating func end(because reason: String) {
    StandardError.writeVerbatim(line.clear())
    guard !context.options.isQuiet else { return }
    write("\(clock(Date())) stopped: \(reason)\n")
  }

  private func status(_ result: CampaignResult, now: Date) -> String {
    let seconds = max(0.001, now.timeIntervalSince(began))
    let perSecond: Double = Double(result.runs - earlierRuns) / seconds
    let rate: String = perSecond < 1 ? "\(Int(perSecond * 60))/min" : "\(Int(perSecond))/s"
    let target = extent.runLimit.map { " of \(TextLayout.grouped($0))" } ?? ""
    let rest = extent.deadline.map { "  \(Int(max(0, $0.timeIntervalSince(now)))) s left" } ?? ""
    return "\(clock(now))  \(TextLayout.grouped(result.runs))\(target) runs (\(rate))  "
      + "behaviours \(TextLayout.grouped(result.behaviours.count))  "
      + "findings \(result.groups.count)\(rest)"
  }

  private func clock(_ now: Date) -> String {
    let seconds = Int(now.timeIntervalSince(began))
    return [seconds / 3_600, seconds / 60 % 60, seconds % 60]
      .map { ($0 < 10 ? "0" : "") + String($0) }.joined(separator: ":")
  }

  private func write(_ text: String) {
    if !text.isEmpty { StandardError.write(text) }
  }
}
