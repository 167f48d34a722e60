import Foundation
import Testing

/// A campaign says which roles its faults hit, and does not vouch for data that they cannot reach.
@Suite(.needsAllFamilies) struct RoleFaultTests {
  private static let crash = #"crash:{every:"100ms",lasts:["50ms","90ms"]}"#
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  private func fuzz(_ faults: String, _ options: String = "--json") throws -> Workbench.Result {
    try workbench.orrery(
      "fuzz replication/steady?system.roles.server=2&check={}&phases.chaos=600ms&faults={\(faults)} "
        + "--runs 2 --seed 1 --jobs 1 --no-story \(options)")
  }

  private func summary(_ result: Workbench.Result) throws -> (
    hits: [String: [String: Int]], remedies: [String]
  ) {
    let record = try result.record(result.lines.last)
    let exempt = try #require(record["exempt_roles"] as? [[String: Any]])
    return (
      try #require(record["faults_by_role"] as? [String: [String: Int]]),
      exempt.filter { ($0["roles"] as? [String])?.contains("server") == true }
        .compactMap { $0["remedy"] as? String }
    )
  }

  @Test func `a campaign whose crashes cannot hit the data is inconclusive`() throws {
    let result = try fuzz(Self.crash, "--junit j.xml --output p.html --json")
    let (hits, remedies) = try summary(result)
    #expect(result.code == 2)
    #expect(hits["server"] == [:] && hits["coordinator"]?["crash"] ?? 0 > 0)
    #expect(remedies.count == 1 && remedies[0].contains("faults.max_down"))
    for text in [try workbench.read("j.xml"), try workbench.read("p.html"), result.output] {
      #expect(text.contains("no fault can take down a node that holds the data (server)"))
    }
  }

  @Test func `raising max_down lets them hit`() throws {
    let result = try fuzz("max_down:1,\(Self.crash)")
    let (hits, remedies) = try summary(result)
    #expect(result.code == 0 && remedies.isEmpty && hits["server"]?["crash"] ?? 0 > 0)
  }

  @Test func `victims that leave the data out are a choice, which is named`() throws {
    let result = try fuzz(#"victims:"coordinator","# + Self.crash)
    #expect(try result.code == 0 && summary(result).remedies == ["add the role to victims"])
  }

  @Test func `a scripted crash reaches the data`() throws {
    let result = try fuzz(#"script:[{at:"1ms",for:"9ms",do:"crash",node:"n2"}],"# + Self.crash)
    #expect(try result.code == 0 && summary(result).hits["server"] == ["crash": 2])
  }

  @Test func `shards merge to the same counts and the same verdict`() throws {
    for part in 1...2 { _ = try fuzz(Self.crash, "--part \(part)/2 --results parts/") }
    let merged = try workbench.orrery("merge parts --json")
    #expect(try merged.code == 2 && summary(merged).hits == summary(fuzz(Self.crash)).hits)
  }
}
