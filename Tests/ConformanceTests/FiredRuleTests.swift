import Catalog
import Foundation
import ProtocolKit
import SystemKit
import Testing

/// A rule that nothing has ever made fire may be unable to.
@Suite struct FiredRuleTests {
  /// The findings that scenarios of each protocol expect alone, so that their golden runs must show just those.
  private static func expectedFindings() throws -> [String: Set<String>] {
    var found: [String: Set<String>] = [:]
    for path in Repository.files(in: "Scenarios", suffix: ".json5") {
      let text = try Repository.text("Scenarios/\(path)")
      guard let list = text.components(separatedBy: " finding: [").dropFirst().first,
        let name = text.components(separatedBy: "protocol: \"").dropFirst().first
      else { continue }
      let slugs = list.prefix { $0 != "]" }.split { "\", \n".contains($0) }
      guard slugs.count == 1 else { continue }
      found[String(name.prefix { $0 != "\"" }), default: []].insert(String(slugs[0]))
    }
    return found
  }

  /// The string literals in the tests of a family.
  private static func literals(of family: String) throws -> Set<Substring> {
    let folder = "Tests/SystemsTests/\(family)"
    let texts = try Repository.files(in: folder, suffix: ".swift").map {
      try Repository.text("\(folder)/\($0)")
    }
    // Such lines name a rule that is not to fire.
    let lines = texts.flatMap { $0.utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init) }
      .filter { $0.utf8.contains(UInt8(ascii: "\"")) }
      .filter { line in
        !["ignoredProperty", "waiver", "nconclusive"].contains { line.contains($0) }
      }
    return Set(lines.flatMap { $0.utf8.split(separator: UInt8(ascii: "\"")).map(Substring.init) })
  }

  @Test func `every rule is the finding of a golden run, or is expected by a test of its family`()
    throws
  {
    let expected = try Self.expectedFindings()
    // A host has an embedded rule under another name, and with the same words.
    var (fired, names) = (Set<[String]>(), [[String]: String]())
    for family in OrreryCatalog.families where family.name != "Maelstrom" {
      let literals = try Self.literals(of: family.name)
      for system in family.systems {
        for rule in system.rules {
          let words = [rule.statement, rule.rationale]
          if rule.slug.count + family.name.count < names[words]?.count ?? .max {
            names[words] = "\(family.name): \(rule.slug)"
          }
          if literals.contains(rule.slug[...]) || expected[system.name]?.contains(rule.slug) == true
          {
            fired.insert(words)
          }
        }
      }
    }
    #expect(names.count > 400)
    #expect(names.filter { !fired.contains($0.key) }.values.sorted() == [])
  }
}
