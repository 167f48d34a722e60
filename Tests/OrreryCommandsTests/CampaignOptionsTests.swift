import Exploration
import Terminal
import Testing

@testable import OrreryCommands

/// A verb gets the options of a campaign that it declares, and the defaults of the others.
struct CampaignOptionsTests {
  private func options(_ line: String) throws -> CampaignOptions {
    let invocation = try ArgumentParser.parse(line.split(separator: " ").map(String.init))
    guard case .command(let arguments, let global) = invocation else {
      throw UsageError("not a command: \(line)")
    }
    let product = Product(families: [], folder: "Scenarios", models: [], ownBenchmarks: [])
    return try CampaignOptions(
      of: .named(["a"]), readingFrom: CommandContext(arguments, options: global, product: product))
  }

  @Test func `the options of fuzz become fields`() throws {
    let read = try options(
      "fuzz a --seeds 3..9 --part 2/4 --results d/ --fail-on new --lcov l --jobs 5")
    #expect(read.seeds == .range(3...9) && read.jobs == 5 && read.policy == .new)
    #expect(read.resultsPath == "d/part-2.jsonl" && read.measuresCoverage)
    #expect(CampaignLimits(read, resuming: nil) == CampaignLimits())
  }

  @Test func `a verb with fewer options keeps the other defaults`() throws {
    let read = try options("test --runs 4 --junit j -- true")
    #expect(read.limits == CampaignLimits(runs: 4) && read.reports.junit == "j")
    #expect(read.seeds == nil && read.results == nil && read.policy == .any)
  }

  @Test(arguments: ["--seed 1 --seeds 1..2", "--runs 1 --seeds 1..2", "--resume", "--part 1/2"])
  func `contradictions are refused`(words: String) {
    let failure = #expect(throws: CommandFailure.self) { try options("fuzz a \(words)") }
    #expect(failure?.code == .usage)
  }
}
