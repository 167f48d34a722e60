public import Exploration
import Terminal

/// What a campaign found as GitHub Actions shows it: remarks beside a change, and a summary of the job.
public struct GitHubReport {
  /// GitHub shows ten remarks of a step and hides the others.
  private static let mostAnnotations = 10
  /// A longer summary than a mebibyte is thrown away whole.
  private static let mostBytes = 900_000

  /// Workflow commands, one a line, at most ten.
  public let annotations: [String]
  /// The summary as Markdown, below 900 kB.
  public let summary: String

  /// Writes both; `replay` is the command that repeats the example of a group, `file` where its scenario
  /// lies.
  public init(
    _ result: CampaignResult, besides checks: [SideCheck] = [],
    replay: (CampaignResult.Group) -> String,
    file: (CampaignResult.Group) -> String? = { _ in nil }
  ) {
    let alerts = Alert.all(of: result, besides: checks, replay: replay, file: file)
    annotations = alerts.prefix(Self.mostAnnotations).map { alert in
      let title = Self.property("\(alert.identity) \(alert.rule)")
      let place = alert.file.map { "file=\(Self.property($0)),line=1," } ?? ""
      return "::error \(place)title=\(title)::"
        + Self.data("\(alert.text)\n\(alert.replay)")
    }
    let failed = alerts.count - result.groups.count
    let besides = failed > 0 ? "\(failed) of \(checks.count) other checks failed; " : ""
    var text = "### \(besides)\(result.headline)\n\n"
    if !alerts.isEmpty {
      text += "| finding | property | seen | scenario | repeat it |\n|---|---|---|---|---|\n"
    }
    for (place, alert) in alerts.enumerated() {
      let cells = [
        alert.identity, alert.rule, "\(alert.count)x", alert.scenario,
        "`\(alert.replay)`",
      ]
      let row = "| \(cells.map(Self.cell).joined(separator: " | ")) |\n"
      guard text.utf8.count + row.utf8.count < Self.mostBytes else {
        text += "\n\(alerts.count - place) more are left out\n"
        break
      }
      text += row
    }
    for goal in result.missedGoals { text += "\nnever reached: \(goal)\n" }
    summary = text
  }

  private static func cell(_ text: String) -> String {
    text.map { $0 == "|" ? "\\|" : $0.isNewline ? " " : String($0) }.joined()
  }

  private static func data(_ text: String) -> String {
    text.map { character in
      switch character {
      case "%": "%25"
      case "\r": "%0D"
      case "\n": "%0A"
      default: String(character)
      }
    }.joined()
  }

  private static func property(_ text: String) -> String {
    data(text).map { $0 == ":" ? "%3A" : $0 == "," ? "%2C" : String($0) }.joined()
  }
}
