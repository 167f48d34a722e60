import Catalog
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// `docs/reference/scenarios.md` and `docs/scenario.schema.json` say what the decoders do.
@Suite struct ScenarioReferenceTests {
  /// A key in one of the reference's tables.
  private struct Row {
    let path: String
    let isRequired: Bool
    /// The default, if the table gives it as a literal.
    let literal: JSON5Value?
  }

  private static let form = ScenarioFormat.form() ?? .anything

  /// Has every section, each without its optional keys.
  private static let example = """
    { orrery: 1, name: "a", summary: "A.", system: { protocol: "raft", roles: { server: 3 } },
      clients: { count: 1 }, phases: { chaos: "1s", quiet: "1s" }, network: {}, clocks: {}, faults: {},
      capacity: { server: { rate: 1 } },
      disk: { sync: "1ms", model: "sectors" }, assumes: {}, check: {}, limits: {}, extremes: {},
      capsule: { seed: "0x1", property: "p", kind: "k", digest: "0", events: 1, from: "a@0x1" },
      expect: { finding: ["a"] }, axes: { a: { means: "a", step: 1, up_to: 2, set: { a: "$" } } } }
    """

  private func parsed(_ text: some StringProtocol) throws -> JSON5Value {
    try JSON5Parser.parse(SourceText(String(text), file: "docs"))
  }

  /// The rows of the table under a heading; `column` holds the defaults.
  private func rows(under heading: String, column: Int) throws -> [Row] {
    let lines = try Repository.text("docs/reference/scenarios.md").split(separator: "\n")
    let start = try #require(lines.firstIndex { $0.hasSuffix("# \(heading)") }, "\(heading)")
    let table = lines[(start + 1)...].prefix { !$0.hasPrefix("#") }
      .filter { $0.hasPrefix("| `") || $0.hasPrefix("| [`") }
    return try table.flatMap { line -> [Row] in
      let cells = line.dropFirst(2).split(separator: " | ")
      guard cells[column] != "n/a" else { return [] }
      let literals = cells[column].hasPrefix("`") ? cells[column].matches(of: /`([^`]+)`/) : []
      let keys = cells[0].matches(of: /`([^`]+)`/)
      try #require(literals.isEmpty || literals.count == keys.count, "\(line)")
      return try keys.enumerated().map { place, key in
        Row(
          path: String(key.1), isRequired: cells[column] == "required",
          literal: literals.isEmpty ? nil : try parsed(literals[place].1))
      }
    }
  }

  private func flattened(_ form: ValueForm, prefix: String = "") -> [(String, ValueForm.Key)] {
    form.keys.flatMap { key in
      [(prefix + key.name, key)] + flattened(key.form, prefix: prefix + key.name + ".")
    }
  }

  // The keys of single kinds of fault are left to the generated lists, which have their meanings.
  // The sections `axes`, `interventions` and `capsule` are explained with the commands that use them.
  @Test func `the pages explain every key of the decoder`() throws {
    let text: String = try [
      "reference/scenarios", "reference/faults", "guides/review", "guides/study", "guides/ci",
    ].map {
      try Repository.text("docs/\($0).md")
    }.joined()
    let ofFaults: [String] = FaultKind.allCases.flatMap {
      [$0.rawValue] + ($0.drawn + $0.scripted).map(\.name)
    }
    let names = Set(flattened(Self.form).map(\.1.name)).subtracting(ofFaults)
    let missing = names.filter { name in
      !["`\(name)`", "`\(name): ", " \(name): ", "# \(name)\n"].contains { text.contains($0) }
    }
    #expect(names.count > 80 && missing.sorted() == [])
  }

  /// All that a document decodes to, apart from the values that are kept for the system.
  private func meaning(of document: JSON5Value?) throws -> String {
    let scenario = try ScenarioFormat.scenario(of: try #require(document))
    return String(
      reflecting: [
        scenario.world, scenario.profile, scenario.script, scenario.checks, scenario.expectation,
        scenario.axes, scenario.variations, scenario.interventions, scenario.system.defects.count,
      ] as [Any])
  }

  @Test func `writing out a declared default changes nothing`() throws {
    let example = try parsed(Self.example)
    let keys = flattened(Self.form).filter { $0.1.writtenDefault != nil }
    #expect(keys.count > 25)
    for (name, declared) in keys {
      let path = name.replacing("capacity.", with: "capacity.server.").split(separator: ".")
        .map(String.init)
      let (key, literal) = (declared.name, try #require(declared.writtenDefault))
      let without = example.changing(path.dropLast()) { $0.removing([key]) }
      let with = example.changing(path.dropLast()) { $0.setting(key, to: literal) }
      #expect(try meaning(of: with) == meaning(of: without), "\(name)")
    }
  }

  @Test(arguments: [("raft", 1), ("replication", 2)])
  func `the table of clients has the keys and defaults of a workload`(name: String, column: Int)
    throws
  {
    let system = try #require(OrreryCatalog.systems.first { $0.name == name })
    let keys = try #require(system.reference().first?.clients).keys
    // The scenario itself reads these two, for every workload.
    let rows = try rows(under: "clients", column: column).filter {
      ![ClusterShape.clientNamesKey, Scenario.nodesKey].contains($0.path)
    }
    #expect(Set(rows.map(\.path)) == Set(keys.map(\.name)))
    for row in rows {
      let key = try #require(keys.first { $0.name == row.path })
      #expect(key.isRequired == row.isRequired, "\(row.path)")
      guard !key.isRequired else { continue }
      #expect(
        key.defaultValue.map(JSON5Writer.line) == row.literal.map(JSON5Writer.line), "\(row.path)")
    }
  }

  @Test func `the options of every workload of every system are found`() {
    for system in OrreryCatalog.systems {
      for workload in system.reference() {
        #expect(workload.clients?.keys.isEmpty == false, "\(system.name), \(workload.name)")
        #expect(workload.options?.keys.isEmpty == false, "\(system.name), \(workload.name)")
      }
    }
  }

  @Test func `the committed schema is current`() throws {
    let isCurrent =
      try Repository.text("docs/scenario.schema.json")
      == ScenarioSchema.text(for: OrreryCatalog.systems)
    #expect(isCurrent, "run: orrery list schema > docs/scenario.schema.json")
  }

  @Test(arguments: [
    ("phases: { chaos: \"1s\", quiet: \"1s\" },", "", #"add phases: { chaos: "2s", quiet: "2s" }"#),
    ("network: {}", "network: { order: true }", #"one of "datagram", "fifo""#),
  ])
  func `an error says what to write`(old: String, new: String, hint: String) throws {
    let source = SourceText(Self.example.replacing(old, with: new), file: "a.json5")
    let error = #expect(throws: ScenarioError.self) { try Scenario(source) }
    #expect(error?.hint == hint)
  }
}
