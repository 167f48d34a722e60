import Determinism
import Exploration
import Reporting
import Terminal

/// What came of a comparison, as machines read it.
struct ComparisonReport: Encodable {
  /// What the runs with one value cost.
  struct Variant: Codable {
    let value: String
    let ok: Int
    let fail: Int
    let info: Int
    /// The most operations of one client that failed in a row.
    let fail_in_a_row: Int
    /// Messages and syncs for each operation that succeeded.
    let messages: Double?
    let syncs: Double?
    /// How long half of the operations took at the most, and 99 of a hundred.
    let latency_half_ns: Int64?
    let latency_most_ns: Int64?
    /// The median and the maximum of the runs' longest outages.
    let outage_p50_ns: Int64?
    let outage_max_ns: Int64?
    let stretches: Int?
    let stretches_unended: Int?
    let stretch_mean_ns: Int64?
    let stretch_longest_ns: Int64?
    /// The number of runs that broke a property.
    let broken: [String: Int]
    /// What the rules measured; absent if nothing.
    let metrics: [MetricSummary]?
  }

  let schema = "orrery/1"
  let scenario: String
  let setting: String
  let runs: Int
  /// The marks between which time was measured.
  let between: [String]?
  let variants: [Variant]
}

extension ComparisonReport.Variant {
  init(_ value: String, measures: RunMeasures, stretch: RunMeasures.Stretch?) {
    let each = { (count: Int) in
      measures.ok == 0
        ? nil : (Double(count) / Double(measures.ok) * 10).rounded() / 10
    }
    self.init(
      value: value, ok: measures.ok, fail: measures.fail,
      info: measures.info, fail_in_a_row: measures.failuresInARow,
      messages: each(measures.messages),
      syncs: each(measures.syncs), latency_half_ns: measures.latency.most(50)?.count,
      latency_most_ns: measures.latency.most(99)?.count,
      outage_p50_ns: measures.outages.most(50)?.count,
      outage_max_ns: measures.outages.longest?.count,
      stretches: stretch == nil ? nil : measures.stretches.count,
      stretches_unended: stretch == nil ? nil : measures.unended,
      stretch_mean_ns: measures.stretches.mean?.count,
      stretch_longest_ns: measures.stretches.longest?.count,
      broken: Dictionary(uniqueKeysWithValues: measures.broken.map { ($0.property, $0.runs) }),
      metrics: measures.metrics.isEmpty ? nil : measures.metrics)
  }
}

/// A comparison as people read it: a line for each value.
struct ComparisonText {
  private let report: ComparisonReport
  private let context: CommandContext

  init(_ report: ComparisonReport, in context: CommandContext) {
    self.report = report
    self.context = context
  }

  func write() {
    if context.options.wantsPlain {
      for row in rows { context.print(row.joined(separator: "\t")) }
      return
    }
    context.print(
      "\(report.scenario), \(TextLayout.counted(report.runs, noun: "run")) each, with the same seeds"
    )
    context.print("varies  \(report.setting)")
    if let marks = report.between { context.print("between \(marks[0]) and \(marks[1])") }
    context.print()
    context.print(
      blanks(width) + "  operations        per ok op     latency (ms)"
        + (report.between == nil ? "" : "     between (ms)"))
    let heads = ["", "ok", "fail", "info", "msgs", "syncs", "p50", "p99"]
    for row in [heads + (report.between == nil ? [] : ["mean", "max"])] + rows {
      context.print(line(row))
    }
    writeOutages()
    writeMetrics()
    writeStarvation()
    writeUnended()
    writeBroken()
  }

  private var width: Int { report.variants.map(\.value.count).max() ?? 0 }

  private func blanks(_ count: Int) -> String { String(repeating: " ", count: count) }

  private func line(_ cells: [String]) -> String {
    let widths = [7, 6, 6, 7, 7, 7, 7, 8, 9]
    return TextLayout.padded(cells[0], to: width)
      + zip(cells.dropFirst(), widths).map { TextLayout.paddedLeft($0, to: $1) }.joined()
  }

  private var rows: [[String]] {
    report.variants.map { variant in
      let counts = [variant.ok, variant.fail, variant.info].map { "\($0)" }
      let costs = [variant.messages, variant.syncs].map { $0.map { "\($0)" } ?? "-" }
      let times =
        [variant.latency_half_ns, variant.latency_most_ns]
        + (report.between == nil ? [] : [variant.stretch_mean_ns, variant.stretch_longest_ns])
      return [variant.value] + counts + costs + times.map(milliseconds)
    }
  }

  private func milliseconds(_ span: Int64?) -> String {
    span.map { "\($0 / 1_000_000).\($0 / 100_000 % 10)" } ?? "-"
  }

  /// Shows the time without service, which the percentiles of latency hide.
  private func writeOutages() {
    guard report.variants.contains(where: { $0.outage_max_ns != nil }) else { return }
    context.print("\nlongest outage of a run")
    for variant in report.variants {
      let (median, most) = (variant.outage_p50_ns, variant.outage_max_ns)
      let words = most == nil ? "-" : "p50 \(milliseconds(median)) ms, max \(milliseconds(most)) ms"
      context.print("  " + TextLayout.padded(variant.value, to: width + 2) + words)
    }
  }

  /// Shows each metric of the system's rules for all values.
  private func writeMetrics() {
    var names: [String] = []
    for metric in report.variants.flatMap({ $0.metrics ?? [] }) where !names.contains(metric.name) {
      names.append(metric.name)
    }
    for name in names {
      context.print("\n\(name)")
      for variant in report.variants {
        let words = variant.metrics?.first { $0.name == name }?.words ?? "-"
        context.print("  " + TextLayout.padded(variant.value, to: width + 2) + words)
      }
    }
  }

  /// Says how often somebody failed on end, which sums do not show.
  private func writeStarvation() {
    let counts = report.variants.map { "\($0.value) \($0.fail_in_a_row)" }
    context.print("\nlongest streak of failed operations at one client:")
    context.print("  " + counts.joined(separator: ", "))
  }

  /// Says where times between marks are too long: what never ended is taken for what began later.
  private func writeUnended() {
    for variant in report.variants {
      guard let marks = report.between, let unended = variant.stretches_unended, unended > 0
      else { continue }
      context.print(
        "\n\(variant.value): \(unended) times \(marks[0]) was not followed by \(marks[1]), "
          + "which inflates later intervals")
    }
  }

  /// Says which values broke what: a cheap answer may be a wrong one.
  private func writeBroken() {
    for variant in report.variants {
      for (property, runs) in variant.broken.sorted(by: { $0.key < $1.key }) {
        context.print(
          "\n\(variant.value) violated \(property) in \(runs) of \(report.runs) runs, which ended early"
        )
      }
    }
  }
}
