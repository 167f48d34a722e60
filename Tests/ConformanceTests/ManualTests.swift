import Catalog
import Exploration
import Scenarios
import SystemKit
import Testing
import Text

/// What a reader copies from the manual runs, and every page can be found.
@Suite struct ManualTests {
  private static let systemPages = Repository.files(in: "docs/systems", suffix: ".md")

  @Test(arguments: systemPages)
  func `the scenario on a system's page passes`(page: String) throws {
    let text = try Repository.text("docs/systems/\(page)")
    let heading = try #require(text.firstRange(of: "\n## A scenario\n"))
    let block = try #require(text[heading.upperBound...].firstMatch(of: /```json5\n([^`]*)```/))
    let scenario = try Scenario(SourceText(String(block.1), file: page))
    let outcome = try OrreryCatalog.systems.experiment(for: scenario).run(seed: 1).outcome
    #expect(outcome.verdict == .valid, "\(String(describing: outcome.finding))")
  }

  @Test func `the index links to every page, or CONTRIBUTING does if it is internal`() throws {
    let index = try Repository.text("docs/README.md")
    let contributing = try Repository.text("CONTRIBUTING.md")
    let pages = Repository.files(in: "docs", suffix: ".md")
    #expect(pages.count > Self.systemPages.count)
    for page in pages where page != "README.md" && !page.hasPrefix("internals/decisions/") {
      let isForContributors =
        page.hasPrefix("internals/") && contributing.contains("](docs/\(page))")
      #expect(isForContributors || index.contains("](\(page))"), "docs/README.md lacks \(page)")
    }
  }

  @Test func `the README is short, and links to the scenario that its first command runs`() throws {
    let readme = try Repository.text("README.md")
    let command = try #require(readme.firstMatch(of: /swift run orrery fuzz (\S+)/))
    #expect(readme.contains("](Scenarios/\(command.1).json5)"))
    #expect(readme.split(whereSeparator: \.isWhitespace).count <= 900)
  }
}
