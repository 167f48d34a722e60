import Terminal
import Exploration
import OrreryPlatform
import Reporting

/// What a campaign writes for engines of continuous integration, beside its own output.
struct CampaignOutputs {
  private let context: CommandContext

  init(_ context: CommandContext) {
    self.context = context
  }

  private static let summaryRole = "the summary of the job"

  private var isOnGitHub: Bool { ProcessInfo.processInfo.environment["GITHUB_ACTIONS"] == "true" }
  private var summaryPath: String? {
    isOnGitHub ? ProcessInfo.processInfo.environment["GITHUB_STEP_SUMMARY"] : nil
  }

  /// Refuses places where no report could or may be written, before any is.
  func prepare(also others: [OptionName<String>] = []) throws(CommandFailure) {
    _ = try KeptFindings()
    if let summaryPath { try FileClaims.claim(summaryPath, as: Self.summaryRole) }
    for option in [OptionName.junit, .sarif, .page] + others {
      if let path = context.arguments[option] { try OutputFile.prepare(path, as: option.role) }
    }
  }

  /// Writes the reports that were asked for, and those that the surroundings can show.
  func write(_ review: CampaignReview, of header: CampaignHeader) throws(CommandFailure) {
    var findings = try KeptFindings()
    findings.add(review.result, of: header)
    try write(.junit) { JUnitReport(review, replay: header.replay).text }
    try write(.sarif) {
      StableJSON.line(SarifReport(review, replay: header.replay, file: header.file)) + "\n"
    }
    if let coverage = review.coverage { try write(.lcov) { coverage.lcov } }
    try write(.page) {
      // A range of seeds is its own limit, and excludes --runs.
      let limit = header.seeds.hasPrefix("--seeds") ? "" : " --runs \(review.result.runs)"
      let command = header.command + limit
      let examples = PageExamples(header: header, context: context).all(of: review.result)
      return CampaignPage(review, command: command, examples: examples, replay: header.replay).html
    }
    guard isOnGitHub else { return }
    let report = GitHubReport(review, replay: header.replay, file: header.file)
    for annotation in report.annotations { StandardError.writeVerbatim(annotation + "\n") }
    guard let summaryPath else { return }
    // Other steps may have written there before.
    let earlier = FileManager.default.contents(atPath: summaryPath) ?? Data()
    try OutputFile.write(
      String(decoding: earlier, as: UTF8.self) + report.summary, to: summaryPath,
      as: Self.summaryRole)
  }

  private func write(_ option: OptionName<String>, text: () -> String) throws(CommandFailure) {
    guard let path = context.arguments[option] else { return }
    try OutputFile.write(text(), to: path, as: option.role)
  }
}

extension OptionName<String> {
  /// What the file of this option is to a command.
  fileprivate var role: String { "the file of --\(text)" }
}
