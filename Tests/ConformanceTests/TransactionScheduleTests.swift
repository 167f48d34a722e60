import Catalog
import Exploration
import Foundation
import Histories
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// Fixed interleavings; `scripts/checks/isolation-against-postgres` records PostgreSQL's outcomes in `schedules.txt`.
@Suite struct TransactionScheduleTests {
  private struct Entry {
    let title: String
    let steps: [String]
    var outcomes: [(concurrency: String, steps: [String])] = []
  }

  private func entries() throws -> [Entry] {
    var entries: [Entry] = []
    for line in try Repository.text("Tests/ConformanceTests/schedules.txt").split(separator: "\n") {
      let parts = line.split(separator: ": ", maxSplits: 1)
      let (name, steps) = (String(parts[0]), parts[1].components(separatedBy: "; "))
      if name.hasPrefix(" ") {
        entries[entries.count - 1].outcomes.append((String(name.dropFirst(2)), steps))
      } else {
        entries.append(Entry(title: name, steps: steps))
      }
    }
    return entries
  }

  private func run(
    _ steps: [String], under concurrency: String, checking always: String = "['invariants']"
  ) throws -> (outcome: Outcome, steps: [String]) {
    let scenario = try Repository.scenario(
      named: "transactions/schedule",
      with: [
        "system.options.concurrency": concurrency, "clients.steps": "\(steps)",
        "check.always": always,
      ])
    let record = try OrreryCatalog.systems.experiment(for: scenario)
      .run(seed: 1, recording: .events)
    var results = steps.map { _ in "skipped" }
    for note in record.recorder.events.flatMap(\.notes) {
      guard let match = note.wholeMatch(of: /step (\d+)[:,] (.*)/) else { continue }
      results[try #require(Int(match.1)) - 1] = String(match.2)
    }
    return (record.outcome, results)
  }

  @Test func `every step has the result that it has in PostgreSQL`() throws {
    for entry in try entries() {
      #expect(entry.outcomes.count == 3, "\(entry.title)")
      for (concurrency, expected) in entry.outcomes {
        let (outcome, steps) = try run(entry.steps, under: concurrency)
        #expect(steps == expected, "\(entry.title) under \(concurrency)")
        #expect(outcome.finding == nil, "\(entry.title) under \(concurrency)")
      }
    }
  }

  @Test(arguments: [
    ("ssi", []), ("2pl", []), ("serial", []), ("optimistic", []),
    (
      "snapshot",
      [
        "circular information flow (G1c)", "write skew (G2-item)", "phantom (G2)",
        "phantom, for update", "read-only anomaly",
      ]
    ),
  ])
  func `only these schedules are not serializable`(concurrency: String, expected: [String]) throws {
    let broken = try entries().filter { entry in
      let always = "['invariants', 'serializable']"
      return try run(entry.steps, under: concurrency, checking: always).outcome.finding != nil
    }
    #expect(broken.map(\.title) == expected)
  }

  @Test(arguments: [
    ("none", ["1 row updated", "key 1 = 11", "aborted: rollback", "committed"]),
    (
      "2pl",
      ["1 row updated", "answered after step 3: key 1 = 10", "aborted: rollback", "committed"]
    ),
    ("optimistic", ["1 row updated", "key 1 = 10", "aborted: rollback", "committed"]),
  ])
  func `a read of an uncommitted write sees it, waits or passes it`(
    concurrency: String, expected: [String]
  ) throws {
    let steps = ["T1 write 1 11", "T2 read 1", "T1 rollback", "T2 commit"]
    #expect(try run(steps, under: concurrency).steps == expected)
  }

  @Test func `a schedule whose client crashes is not judged, and does not run twice`() throws {
    let crash = "{script: [{at: '50ms', for: '5ms', do: 'crash', node: 'n3'}]}"
    let record = try Repository.run("transactions/schedule", with: ["faults": crash])
    #expect(record.history.operations.count == 3)
    #expect(try record.outcome.result(of: "serializable").status == .unknown)
  }

  @Test func `a writer that waits is not passed by a later reader, but by a lock upgrade`() throws {
    let steps = [
      "T1 read 1", "T2 write 1 12", "T3 read 1", "T1 write 1 11", "T1 commit", "T2 commit",
      "T3 commit",
    ]
    #expect(
      try run(steps, under: "2pl").steps[1...3] == [
        "answered after step 5: 1 row updated", "answered after step 6: key 1 = 12",
        "1 row updated",
      ])
  }

  @Test(arguments: [
    (["T1 reed 1", "T1 commit"], "not a step"), (["T0 commit"], "not a step"),
    (["T1 read 5..1", "T1 commit"], "not a step"), (["T1 write 1", "T1 commit"], "not a step"),
    (["T1 read 1..", "T1 commit"], "not a step"), (["T1 write 1..2 3", "T1 commit"], "not a step"),
    (["T1 read 18446744073709551615", "T1 commit"], "not a step"),
    (["T1 read 1"], "must end T1"), (["T1 commit", "T1 read 1"], "must end T1"),
    (["T4 commit"], "set count to 4"), ([], "must not be empty"),
    (["T33 commit"], "not a step"),
    (Array(repeating: "T1 read 1", count: 49) + ["T1 commit"], "do not fit into the run"),
  ])
  func `a malformed schedule is refused`(steps: [String], message: String) {
    let error = #expect(throws: ScenarioError.self) { try run(steps, under: "ssi") }
    #expect(error?.render().contains(message) == true)
  }
}
