import Exploration
import Reporting
import Terminal

/// How the scoreboard of known bugs is shown.
struct ZooText {
  static let markdownHead = [
    "| known bug | breaks | found | runs | seconds | events of the run | once shrunk | clean without it |",
    "|---|---|---|---|---|---|---|---|",
  ]

  private let context: CommandContext

  init(_ context: CommandContext) {
    self.context = context
  }

  func show(_ search: ZooSearch) {
    let found = "\(search.foundCount) of \(search.starts.count)"
    let runs = search.median(of: \.runs).map { TextLayout.grouped($0) } ?? "-"
    let seconds = search.median(of: \.seconds).map { "\(Int($0.rounded(.up)))" } ?? "-"
    let events = search.median(of: \.events).map { TextLayout.grouped($0) } ?? "-"
    let shrunk = search.shrunk.map { TextLayout.grouped($0.median) } ?? "-"
    let property = search.property ?? "-"
    let clean =
      search.falseAlarm.map { "FALSE ALARM \($0.property) \(SeedText.format($0.seed))" }
      ?? "\(TextLayout.grouped(search.cleanRuns)) runs"
    if context.options.wantsJSON {
      context.print(StableJSON.line(ZooRecord(search)))
    } else if context.arguments.has(.markdown) {
      let cells = ["`\(search.scenario)`", property, found, runs, seconds, events, shrunk, clean]
      context.print("| \(cells.joined(separator: " | ")) |")
    } else if context.options.wantsPlain {
      context.print([search.scenario, property, found, runs, seconds].joined(separator: "\t"))
    } else {
      let isGood = search.foundCount == search.starts.count && search.falseAlarm == nil
      context.print(context.palette.apply(isGood ? .ok : .failure, to: search.scenario))
      context.print(
        "  \(property): found \(found), median \(runs) runs, \(seconds) s; "
          + "without the bug: \(clean)\(search.falseAlarm == nil ? ", clean" : "")"
      )
    }
  }

  func summarise(_ searches: [ZooSearch]) {
    guard !context.options.wantsJSON, !context.options.isQuiet else { return }
    let found = searches.count { $0.foundCount == $0.starts.count }
    let alarms = searches.count { $0.falseAlarm != nil }
    StandardError.write(
      "\(found) of \(TextLayout.counted(searches.count, noun: "known bug")) found by every campaign, "
        + "\(TextLayout.counted(alarms, noun: "false alarm"))\n")
    let shrunk = searches.compactMap(\.shrunk)
    guard !shrunk.isEmpty else { return }
    let fixable = searches.count { $0.shrunk != nil && $0.isFixable }
    StandardError.write(
      "\(fixable) of \(shrunk.count) have capsules that say FIXED without the bug\n")
    // A single campaign would be compared with itself.
    guard searches.contains(where: { $0.starts.count > 1 }) else { return }
    let short = shrunk.count { $0.median <= 2 * $0.least }
    StandardError.write(
      "\(short) of \(shrunk.count) shrink to at most twice the shortest known run\n")
  }
}

/// What campaigns made of one known bug, for machines.
struct ZooRecord: Encodable {
  let kind = "zoo"
  let scenario: String
  let property: String?
  let starts: Int
  let found: Int
  let median_runs: UInt64?
  let median_seconds: Double?
  let median_events_shrunk: UInt64?
  let least_events_shrunk: UInt64?
  let clean_runs: UInt64
  let false_alarm: String?

  init(_ search: ZooSearch) {
    scenario = search.scenario
    property = search.property
    starts = search.starts.count
    found = search.foundCount
    median_runs = search.median(of: \.runs)
    median_seconds = search.median(of: \.seconds)
    median_events_shrunk = search.shrunk?.median
    least_events_shrunk = search.shrunk?.least
    clean_runs = search.cleanRuns
    false_alarm = search.falseAlarm.map { "\($0.property)@\(SeedText.format($0.seed))" }
  }
}
