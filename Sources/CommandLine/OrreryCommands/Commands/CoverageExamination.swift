import Terminal
import OrreryImport
import OrreryPlatform
import Scenarios
import SystemKit
import Text

/// What the clean scenarios of one protocol never draw, less what a file beside them exempts.
struct CoverageExamination {
  /// The name of such a file.
  ///
  /// Each line is `PROTOCOL GAP: REASON`; `#` begins a comment.
  static let exemptionFile: String = "not-drawn.txt"

  /// Whether there is no gap and no exemption without a gap.
  let isComplete: Bool
  /// The result: a summary, then one line for each gap.
  let lines: [String]

  /// Examines the protocols with these names, or all that have a scenario.
  static func all(
    named names: ArraySlice<String>, in product: Product
  ) throws(CommandFailure) -> [CoverageExamination] {
    let paths = product.runnableScenarios()
    var scenarios: [(name: String, scenario: Scenario)] = []
    for path in paths {
      var bytes = try ScenarioFile.read(path)
      try ScenarioFile.translating { () throws(ScenarioError) in
        let scenario = try ScenarioFile.translate(&bytes, at: path).scenario()
        scenarios.append((try scenario.system.protocolValue.string(), scenario))
      }
    }
    let known = product.families.flatMap(\.protocols).filter { name in
      ![Scenario.maelstromProtocol, Scenario.serversProtocol].contains(name)
        && scenarios.contains { $0.name == name }
    }
    if let stranger = names.first(where: { !known.contains($0) }) ?? (known.isEmpty ? "any" : nil) {
      let hint = Suggestion.hint(for: stranger, among: known) ?? product.whereabouts
      throw CommandFailure(
        "\(Program.name) doctor coverage: no scenario of protocol \"\(stranger)\"\n  \(hint)\n",
        code: .usage)
    }
    let exemptions = try Self.exemptions(beside: paths)
    return try known.filter { names.isEmpty || names.contains($0) }.map {
      (name) throws(CommandFailure) in
      let own = scenarios.filter { $0.name == name }.map(\.scenario)
      return try ScenarioFile.translating { () throws(ScenarioError) in
        try CoverageExamination(
          of: product.families.system(of: own[0]), in: own,
          exempting: exemptions.filter { $0.name == name }.map(\.gap))
      }
    }
  }

  private init(
    of system: System, in scenarios: [Scenario], exempting exempt: [String]
  ) throws(ScenarioError) {
    let clean = scenarios.filter { $0.expectation == .clean && $0.system.defects.isEmpty }
    let coverage = try ScenarioCoverage(of: system, in: clean)
    let gaps = coverage.gaps.filter { !exempt.contains($0) }
    let stale = exempt.filter { !coverage.gaps.contains($0) }
    isComplete = gaps.isEmpty && stale.isEmpty
    lines =
      [
        "\(system.name): \(coverage.drawn) drawn, \(gaps.count) not drawn, "
          + "\(coverage.gaps.count - gaps.count) exempt, \(coverage.refused.count) refused"
      ] + gaps.map { "not drawn: \($0)" } + stale.map { "exempt, but no gap: \($0)" }
  }

  private static func exemptions(
    beside paths: [String]
  ) throws(CommandFailure) -> [(name: String, gap: String)] {
    let files = Set(paths.map { OutputFile.folder(of: $0) + exemptionFile })
    var exemptions: [(name: String, gap: String)] = []
    for file in files.sorted() where UserPath.isFile(file) {
      let text = String(decoding: try ScenarioFile.read(file), as: UTF8.self)
      let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      for (place, line) in lines.enumerated() where !line.hasPrefix("#") {
        let words = line.split(maxSplits: 2, whereSeparator: \.isWhitespace)
        if words.isEmpty { continue }
        guard words.count == 3, words[1].hasSuffix(":") else {
          throw CommandFailure(
            badInput: "\(file):\(place + 1): an exemption must be PROTOCOL GAP: REASON\n"
              + "  such as raft faults.wipe: a server that forgets its vote breaks safety\n")
        }
        exemptions.append((String(words[0]), String(words[1].dropLast())))
      }
    }
    return exemptions
  }
}
