import Text
import Catalog
import SystemKit
import Exploration
import Scenarios
import Simulation
import Testing

/// The pages of faults explain every kind, and their examples run; Tests/Python/test_reference.py checks the lists.
@Suite struct FaultDocumentTests {
  private func catalogue() throws -> String {
    try Repository.text("docs/reference/faults.md")
  }

  @Test(arguments: FaultKind.allCases)
  func `some page explains every fault`(kind: FaultKind) throws {
    let isNamed: Bool = try catalogue().contains("`\(kind.rawValue)`")
    #expect(isNamed)
  }

  @Test func `the examples of the document run, and their faults hit`() throws {
    let parts = try catalogue().split(separator: "```")
    let examples = parts.filter { $0.hasPrefix("json5\n") }.map { String($0.dropFirst(6)) }
    #expect(examples.count >= 4)
    for example in examples {
      let scenario = try Scenario(SourceText(example, file: "docs/reference/faults.md"))
      let experiment = try OrreryCatalog.systems.experiment(for: scenario)
      var idle = experiment.owedEvidence
      for seed in UInt64(1)...20 where seed <= 2 || !idle.isEmpty {
        let outcome = experiment.run(seed: seed).outcome
        #expect(outcome.finding == nil, "seed \(seed): \(String(describing: outcome.finding))")
        idle.removeAll { name in
          outcome.faults.contains { $0.name == name && $0.count > 0 }
        }
      }
      #expect(idle.isEmpty, "never hit in seeds 1 to 20: \(idle)")
    }
  }
}
