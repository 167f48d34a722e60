import Determinism
import Exploration
import Reporting
import Scenarios
import Simulation
import Terminal
import Text

/// `orrery compare`: the same seeds with other values of one setting, and what each costs.
///
/// All that is measured is measured in the simulated world: it is the same on every machine.
struct CompareCommand {
  /// One value of the setting, and what came of its runs.
  struct Variant {
    let value: String
    let file: ScenarioFile
    var measures: RunMeasures
  }

  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    Interrupt.install()
    let setting = try setting()
    let stretch = try stretch()
    // Every value is understood before the first of them runs.
    var variants: [Variant] = []
    for value in setting.values {
      let file = try file(with: ScenarioSetting(name: setting.name, text: value))
      if let stretch { try check(stretch, of: file) }
      variants.append(Variant(value: value, file: file, measures: RunMeasures(of: stretch)))
    }
    // A trap cannot be caught, so the runs happen in a child.
    guard context.arguments.has(.inProcess) else {
      return try ChildRun.code(of: context) { _ in .violation }
    }
    for place in variants.indices { measure(&variants[place]) }
    if let interrupted = Interrupt.exitCode { return interrupted }
    let report = ComparisonReport(
      scenario: context.arguments.words[0], setting: setting.name, runs: runs, stretch: stretch,
      variants: variants)
    if context.options.wantsJSON {
      context.print(StableJSON.line(report))
    } else {
      ComparisonText(report, in: context).write()
    }
    return .clean
  }

  private var runs: Int { context.arguments[.runs] ?? 20 }

  private func measure(_ variant: inout Variant) {
    let seeds = CampaignSeeds.drawn(from: context.arguments[.seed] ?? 1)
    for ordinal in 0..<UInt64(runs) {
      guard !Interrupt.isRequested, let seed = seeds.seed(ordinal) else { return }
      variant.measures.add(variant.file.experiment.run(seed: seed, recording: .events))
    }
    if !context.options.isQuiet { StandardError.write("  \(variant.value): done\n") }
  }

  private func file(with setting: ScenarioSetting) throws(CommandFailure) -> ScenarioFile {
    let reference = context.arguments.words[0]
    let separator = reference.contains("?") ? "&" : "?"
    return try context.product.scenario(
      "\(reference)\(separator)\(setting.name)=\(setting.text)")
  }
}

/// What the options mean.
extension CompareCommand {
  private func setting() throws(CommandFailure) -> (name: String, values: [String]) {
    let text = context.arguments[.vary] ?? ""
    let halves = text.split(separator: "=", maxSplits: 1).map(String.init)
    let values = halves.count == 2 ? Self.list(halves[1]) : []
    guard values.count > 1, !values.contains("") else {
      throw refusal(
        "--vary needs a setting and its values",
        hint: "such as --vary clients.count=2,4,8")
    }
    return (halves[0], values)
  }

  /// The values between commas; those within brackets belong to one value.
  static func list(_ text: String) -> [String] {
    var values = [""]
    var depth = 0
    for letter in text {
      if "[{".contains(letter) { depth += 1 }
      if "]}".contains(letter) { depth -= 1 }
      if letter == ",", depth == 0 {
        values.append("")
      } else {
        values[values.count - 1].append(letter)
      }
    }
    return values
  }

  private func stretch() throws(CommandFailure) -> RunMeasures.Stretch? {
    guard let text = context.arguments[.between] else { return nil }
    let marks = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard marks.count == 2 else {
      throw refusal(
        "--between must name two marks", hint: "such as --between prepared,ended")
    }
    return RunMeasures.Stretch(from: marks[0], to: marks[1])
  }

  private func check(
    _ stretch: RunMeasures.Stretch, of file: ScenarioFile
  ) throws(CommandFailure) {
    for mark in [stretch.begin, stretch.end] where !file.marks.contains(mark) {
      throw refusal(
        "\(file.scenario.name) has no mark \"\(mark)\"",
        hint: Suggestion.hint(for: mark, among: file.marks)
          ?? "it has \(file.marks.joined(separator: ", "))")
    }
  }

  private func refusal(_ text: String, hint: String) -> CommandFailure {
    CommandFailure("\(Program.name) compare: \(text)\n  \(hint)\n", code: .usage)
  }
}
