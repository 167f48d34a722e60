import Testing

@testable import OrreryCommands

/// What `--json` prints, held against the schema that programs of others rely on.
///
/// The workbench does so with everything that other tests let orrery print; here is what they leave out.
struct OutputSchemaTests {
  private static let failing = "raft/defects/raft-ack-before-fsync"

  @Test(
    .needsAllFamilies,
    arguments: [
      "explain \(failing)@0x3", "diff \(failing)@0x3 \(failing)@0x4",
      "zoo \(failing) --starts 1 --for 1s",
      "check history.edn --model register", "doctor checkers once --runs 5", "museum", "--version",
      "list faults", "list rules", "list models", "list checkers", "list formats",
      "list settings", "list settings kafka",
      "list protocols dynamo", "check skew.edn", "check skew.edn --consistency read-committed",
    ])
  func `records are as the schema says`(line: String) throws {
    let workbench = try Workbench()
    let history = """
      {:process 0 :type :invoke :f :write :value 1}
      {:process 0 :type :ok :f :write :value 1}
      {:process 1 :type :invoke :f :read}
      {:process 1 :type :ok :f :read :value nil}
      """
    try workbench.write(history, to: "history.edn")
    try workbench.write(CheckIsolationTests.skew, to: "skew.edn")
    #expect(!(try workbench.orrery("\(line) --json").lines.isEmpty))
  }

  @Test(.slowInDebug)
  func `a small run is, and so is what becomes of it`() throws {
    let workbench = try Workbench()
    #expect(try workbench.orrery("shrink \(Self.failing)@0x3 --save --json").lines.count == 1)
    #expect(try workbench.orrery("replay traces --json").lines.count == 1)
  }

  @Test func `whatever has no records refuses to print some`() throws {
    let workbench = try Workbench()
    for command in CommandTable.orrery.visibleCommands where command.isForPeople {
      let words = command.example.split(separator: " ").dropFirst().joined(separator: " ")
      let result = try workbench.orrery("\(words) --json")
      #expect(result.code == 64 && result.output.isEmpty, "\(words)")
    }
    #expect(try workbench.orrery("museum 1 --json").code == 64)
  }

  @Test func `the schema refuses what it does not know`() throws {
    let schema = try JSONSchema()
    let known: [String: Any] = ["kind": "since", "signature": "F-1", "state": "NEW"]
    #expect(schema.complaint(about: known) == nil)
    #expect(schema.complaint(about: known.merging(["more": 1]) { $1 }) != nil)
    #expect(schema.complaint(about: known.merging(["state": 1]) { $1 }) != nil)
    #expect(schema.complaint(about: known.filter { $0.key != "state" }) != nil)
  }
}
