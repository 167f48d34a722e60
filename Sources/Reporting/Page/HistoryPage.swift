import Exploration
public import Checking
public import Histories

/// The verdict on a history as one page for a browser: what is wrong with it, and the operations that show it.
public struct HistoryPage {
  /// The page.
  public let html: String

  private static let mostCharts = 12

  /// Makes the page; `text` is the verdict as people read it in a terminal, `command` the one that gives it.
  public init(
    _ report: CheckReport, after assessment: Assessment, of history: History, text: CheckText,
    command: String
  ) {
    let subject = report.model.map { "\(report.checker), model \($0)" } ?? report.checker
    html =
      HTMLPage(
        title: report.file ?? "history",
        headline: "\(report.file ?? "history"): \(report.verdict), \(subject)",
        holds: report.verdict == .valid, facts: [HTMLPage.command(command)],
        main: Self.charts(of: assessment, in: history) + [
          HTMLPage.section("In words", content: HTMLPage.lines(text.lines))
        ]
      ).text
  }

  private static func charts(of assessment: Assessment, in history: History) -> [String] {
    if let explanation = assessment.explanation {
      let resting =
        explanation.minimal ?? explanation.conflict?.operations
        ?? explanation.linearization.suffix(mostCharts)
      let chart = OperationChart(of: explanation, resting: resting, in: history)
      return [HTMLPage.section("What cannot be", content: chart.svg)]
    }
    let partitions = assessment.linearization?.partitions ?? []
    return partitions.filter { !$0.order.isEmpty }.prefix(mostCharts).map { partition in
      let key = partition.key.flatMap { $0 == .none ? nil : " of key \($0)" } ?? ""
      return HTMLPage.section(
        "An order that fits the operations\(key)",
        content: OperationChart(of: partition, in: history).svg)
    }
  }
}
