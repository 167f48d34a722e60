import Determinism
import Histories
import Testing

@testable import Checking
@testable import PropertyCheckers

/// The isolation checkers say of Elle's, elle-cli's and dbcop's histories what those establish.
@Suite(.enabled(if: Conformance.isPresent, Conformance.absence))
struct IsolationConformanceTests {
  private static let verdicts = Conformance.rows(
    in: "elle/inline/", "elle/histories/", "elle-cli/histories/elle/")
  /// Without Elle's graph of monotonic keys, which is about no isolation level.
  private static let units = Conformance.rows(in: "elle/inline-unit/").filter {
    $0.model != "elle monotonic-key-graph"
  }
  private static let sessions = Conformance.rows(in: "dbcop/")

  @Test func `the manifest has not lost its rows`() {
    #expect(Self.verdicts.count >= 39 && Self.units.count >= 20 && Self.sessions.count >= 14)
  }

  private static func text(of row: Conformance.Row) throws -> String {
    String(decoding: try Conformance.content(of: row.path), as: UTF8.self)
  }

  private static func history(_ text: String) throws -> History {
    try HistoryReader.read(text, options: HistoryReadingOptions(loneCompletions: .instantaneous))
  }

  /// In two files one process has several transactions open; their levels need no invocations.
  private static func history(of row: Conformance.Row) throws -> History {
    guard row.path.contains("la-016") || row.path.contains("rw-012") else {
      return try history(text(of: row))
    }
    let lines = try text(of: row).split(separator: "\n").filter { !$0.contains(":invoke") }
    return try history(lines.joined(separator: "\n"))
  }

  /// The words in the brackets behind a label of a row's detail.
  private static func words(after label: String, in row: Conformance.Row) -> [String] {
    guard let range = row.detail.firstRange(of: label) else { return [] }
    let inside = row.detail[range.upperBound...].prefix { !"]}".contains($0) }
    return inside.split { ":, ".contains($0) }.map(String.init)
  }

  private static func assess(
    _ history: History, of row: Conformance.Row, at name: String
  ) throws -> Assessment {
    let level = try #require(IsolationLevel(named: name))
    var name = row.model.contains("list-append") ? "list-append" : "rw-register"
    name += "?consistency=\(level.rawValue)"
    if row.detail.contains(":sequential-keys? true") { name += "&keys=sequential" }
    if row.detail.contains(":linearizable-keys? true") { name += "&keys=linearizable" }
    // It reads 1 from both keys before any write, which Elle does not notice.
    if row.path.contains("rw-010") { name += "&initial=1" }
    var check = try #require(Checkers.named(name).flatMap(IsolationCheck.init))
    let ranks = words(after: ":transaction-order {", in: row).compactMap { Int($0) }
    check.commitOrder = stride(from: 0, to: ranks.count, by: 2)
      .sorted { ranks[$0 + 1] < ranks[$1 + 1] }.map { OperationID(ranks[$0]) }
    return try check.assess(history)
  }

  private static func word(for outcome: Assessment.Outcome) -> String {
    outcome == .valid ? "valid" : outcome == .invalid ? "invalid" : "unknown"
  }

  /// What Elle's option `:anomalies` asks for.
  private static let families = [
    "G0": ["G0"], "G1": ["G0", "G1a", "G1b", "G1c", "dirty-update", "incompatible-order"],
    "G2": ["G-single-item", "G-nonadjacent-item", "G2-item", "lost-update"],
    "dirty-update": ["dirty-update"],
  ]

  @Test(arguments: verdicts)
  func `verdict, anomalies and refuted levels are Elle's`(row: Conformance.Row) throws {
    let history = try Self.history(of: row)
    let asked = Self.words(after: ":anomalies [", in: row).first.flatMap { Self.families[$0] }
    let named =
      Self.words(after: ":consistency-models [", in: row)
      + Self.words(after: "--consistency-models ", in: row)
    let level = named.first ?? (asked == nil ? "strict-serializable" : "serializable")
    let assessment = try Self.assess(history, of: row, at: level)
    let names = assessment.anomalies.map(\.name)
    // These read a value that nobody wrote. Elle misses that, or takes it for a version.
    if row.path.contains("elle/rw-register") || row.path.contains("rw-002") {
      #expect(assessment.outcome == .invalid && names.first == "garbage-read")
      return
    }
    var verdict = Self.word(for: assessment.outcome)
    if let asked, !names.contains(where: asked.contains) {
      verdict = Self.word(for: try Self.assess(history, of: row, at: "read-uncommitted").outcome)
    }
    #expect(verdict == row.verdict, "\(row.detail): \(names)")
    // Where Elle's search times out, it only says that a cycle exists.
    for expected in Self.words(after: "anomaly-types [", in: row)
    where !["empty-transaction-graph", "cycle-search-timeout"].contains(expected)
      && !expected.hasSuffix("cycle-exists")
    {
      // Elle does not look for process order where it has real time; that variant is the more severe.
      let sharper = expected.replacing("-realtime", with: "-process")
      #expect(names.contains(expected) || names.contains(sharper), "\(row.detail): \(names)")
    }
    for refuted in Self.words(after: "not #{", in: row) {
      #expect(try Self.assess(history, of: row, at: refuted).outcome == .invalid, "\(refuted)")
    }
  }

  @Test(arguments: units.filter { $0.model.hasSuffix("-cases") })
  func `there are as many anomalies of a kind as Elle finds`(row: Conformance.Row) throws {
    let name =
      row.model.contains("g1a")
      ? "G1a"
      : row.model.contains("g1b")
        ? "G1b" : row.detail.contains("future") ? "future-read" : "internal"
    // Elle's internal cases are independent transactions, and two of them append the same value.
    let whole = try Self.history(of: row)
    let parts =
      name == "internal"
      ? whole.operations.indices.map { whole.selecting([OperationID($0)]) } : [whole]
    let facts = try parts.flatMap { try Self.assess($0, of: row, at: "serializable").facts }
    let count = facts.filter { $0.name == "\(name)-count" }.compactMap(\.value.integer).reduce(0, +)
    #expect(count == row.detail.ranges(of: "{:mop").count)
  }

  @Test(arguments: units.filter { $0.model.hasSuffix("graph") })
  func `the dependencies are Elle's`(row: Conformance.Row) throws {
    let order: TransactionOrder =
      row.model.contains("process") ? .process : row.model.contains("realtime") ? .realtime : .data
    var text = try Self.text(of: row)
    if order != .data {
      text = text.replacing(#/:f :read, :value \w+, /#, with: "").replacing("{", with: "{:f :txn, ")
    }
    let history = try Self.history(text)
    // Elle knows a transaction by the index of its completion.
    let lines = text.split(separator: "\n")
    let stamps = lines.compactMap { $0.firstMatch(of: /:index (\d+)/).flatMap { Int($0.1) } }
    let indices = history.operations.enumerated().map { stamps[order == .realtime ? $1.end : $0] }
    let observed = Observations(
      try TransactionTable(history, of: .list), assuming: VersionAssumptions())
    var graph = SerializationGraph(observed, assumed: [])
    graph.include(order, of: observed.table)
    let edges = graph.graph.edges.filter { !row.model.contains("ww-") || $0.reason.kind == .ww }
    func targets(of node: Int32) -> [Int] {
      edges.filter { $0.source == node }.flatMap {
        $0.target < indices.count ? [indices[Int($0.target)]] : targets(of: $0.target)
      }
    }
    let found = indices.indices.flatMap { node in
      targets(of: Int32(node)).map { [indices[node], $0] }
    }
    let expected = row.detail.matches(of: /\[(\d+), (\d+)\]/).map {
      [$0.1, $0.2].compactMap { Int($0) }
    }
    #expect(Set(found) == Set(expected))
  }

  @Test(arguments: sessions)
  func `each level has dbcop's verdict`(row: Conformance.Row) throws {
    let levels = [
      "CommittedRead": "read-committed", "RepeatableRead": "repeatable-read",
      "AtomicRead": "read-atomic", "Causal": "causal", "Prefix": "prefix",
      "SnapshotIsolation": "snapshot-isolation", "Serializable": "serializable",
    ]
    let history = try HistoryReader.read(Self.text(of: row), format: .dbcop)
    let claims = row.verdict.matches(of: /(\w+)=(\w+)/)
    #expect(!claims.isEmpty)
    for claim in claims {
      let level = try #require(levels[String(claim.1)])
      let checker = try #require(Checkers.named("rw-sessions?consistency=\(level)"))
      #expect(Self.word(for: try checker.check(history).outcome) == claim.2, "\(level)")
    }
  }
}
