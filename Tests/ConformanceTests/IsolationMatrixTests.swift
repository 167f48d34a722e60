import Exploration
import Testing

/// The tables of docs/systems/transactions.md, cell by cell.
@Suite struct IsolationMatrixTests {
  /// The rows of the table whose header begins so: the names in the first column, and "occurs" by column.
  private func table(_ header: String) throws -> [(row: [String], column: String, occurs: Bool)] {
    let lines = try Repository.text("docs/systems/transactions.md")
      .split(separator: "\n", omittingEmptySubsequences: false)
      .drop { !$0.hasPrefix("| \(header)") }.prefix { $0.hasPrefix("|") }
    let rows = lines.map { $0.split(separator: "|") }
    let names = { (cell: Substring) in cell.matches(of: /`([^`]+)`/).map { String($0.1) } }
    let columns = try #require(rows.first).dropFirst()
    return rows.dropFirst(2).flatMap { row in
      zip(columns, row.dropFirst()).map { (names(row[0]), names($0)[0], $1.contains("occurs")) }
    }
  }

  /// A cell that says "occurs" has eight seeds to show it; the others have one to pass.
  private func expect(
    _ scenario: String, with settings: KeyValuePairs<String, String>, occurs: Bool
  )
    throws
  {
    let isFound = try (UInt64(1)...(occurs ? 8 : 1)).contains { seed in
      let outcome = try Repository.run("transactions/\(scenario)", with: settings, seed: seed)
        .outcome
      #expect(outcome.verdict != .unknown, "\(scenario) with \(settings)")
      return outcome.finding != nil
    }
    #expect(isFound == occurs, "\(scenario) with \(settings)")
  }

  @Test func `each concurrency control permits the anomalies that the page says`() throws {
    let cells = try table("`concurrency`")
    #expect(cells.count == 42)
    for (row, scenario, occurs) in cells {
      try expect(scenario, with: ["system.options.concurrency": row[0]], occurs: occurs)
    }
  }

  @Test func `each protection prevents the anomalies that the page says`() throws {
    let cells = try table("scenario, `protection`")
    #expect(cells.count == 21)
    for (row, concurrency, occurs) in cells {
      try expect(
        row[0], with: ["system.options.concurrency": concurrency, "clients.protection": row[1]],
        occurs: occurs)
    }
  }

  @Test(arguments: [("mixed", "serializable", true), ("bank", "no-read-skew", false)])
  func `reads alone establish nothing`(workload: String, property: String, isIdle: Bool) throws {
    let outcome = try Repository.run(
      "transactions/steady",
      with: [
        "clients.workload": workload, "clients.read_only": "100",
        "phases": "{chaos: '100ms', quiet: '100ms'}",
      ]
    ).outcome
    #expect(try outcome.result(of: property).standing == (isIdle ? .notExercised : .unknown))
  }

  @Test func `twins of the server break a rule instead of trapping`() throws {
    let twins = "{script: [{at: '100ms', for: '300ms', do: 'twins', node: 'n1'}]}"
    let finding = try Repository.run("transactions/steady", with: ["faults": twins]).outcome.finding
    #expect(finding != nil)
  }

  @Test func `a replica gets a base backup while writes are ahead of a slow disk`() throws {
    let options = "{concurrency: 'none', wal_keep_commits: 0, vacuum_interval: '5ms'}"
    let outcome = try Repository.run(
      "transactions/steady",
      with: [
        "system.roles.replica": "1", "system.options": options, "disk": "{sync: '20ms'}",
        "clients.count": "16", "network": "{loss: 0.1}",
        "phases": "{chaos: '500ms', quiet: '500ms'}",
      ]
    ).outcome
    #expect(try outcome.result(of: "replica-catches-up").standing == .held)
  }

  @Test func `a level that is not promised is never reported as held`() throws {
    let outcome = try Repository.run(
      "transactions/steady", with: ["system.roles.replica": "1", "phases.chaos": "100ms"]
    ).outcome
    #expect(try outcome.result(of: "snapshot-isolation").standing == .held)
    #expect(try outcome.result(of: "serializable").standing == .notPromised)
    #expect(try outcome.result(of: "serializable").waiver == "concurrency: \"ssi\" with a replica")
  }
}
