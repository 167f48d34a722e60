import Foundation
import Testing

/// `orrery list`, from outside.
@Suite struct ListTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  private func names(_ line: String) throws -> [Substring] {
    try workbench.orrery("list \(line) --plain").lines.map { $0.prefix { $0 != "\t" } }
  }

  /// Reading every scenario takes seconds in a debug build.
  private func keepOnly(_ folders: [String]) throws {
    let root = workbench.folder.appending(path: "Scenarios")
    for name in try FileManager.default.contentsOfDirectory(atPath: root.path)
    where !folders.contains(name) {
      try FileManager.default.removeItem(at: root.appending(path: name))
    }
  }

  @Test(.needsAllFamilies) func `families are an overview, and a pipe gets every scenario`() throws
  {
    try keepOnly(["raft", "fencing"])
    let overview = try workbench.orrery("list families")
    #expect(overview.lines.count < 10 && overview.lines.contains { $0.hasPrefix("fencing ") })
    let all = try names("")
    #expect(all.count > 30)
    let full = Set(try workbench.orrery("list").lines)
    #expect(full.isSuperset(of: all))
  }

  @Test(.needsAllFamilies)
  func `scenarios are selected by folder, protocol, module, word or pattern`() throws {
    try keepOnly(["raft", "fencing"])
    let raft = try names("raft")
    #expect(raft.contains("raft/steady") && raft.allSatisfy { $0.hasPrefix("raft/") })
    #expect(try names("scenarios consensus") == raft)
    #expect(try names("plans").contains("fencing/stale-plans"))
    #expect(try names("stale-vote") == ["raft/defects/raft-stale-vote-reply"])
    #expect(try names("*/defects/*stale-vote*") == ["raft/defects/raft-stale-vote-reply"])
  }

  @Test(.needsAllFamilies) func `rules and protocols are selected too`() throws {
    let rules = try names("rules raft")
    #expect(rules.contains("raft/election-safety") && rules.allSatisfy { $0.hasPrefix("raft/") })
    #expect(try names("protocols fencing") == ["locks", "coordination", "redlock", "plans"])
    #expect(try names("faults crash") == ["crash"])
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      ("fautls", "did you mean \"faults\"?"), ("protocols dinamo", "did you mean \"dynamo\"?"),
      ("rulez raft", "did you mean \"rules\"?"), ("schema raft", "unexpected argument"),
    ])
  func `a word that selects nothing is a usage error`(words: String, hint: String) throws {
    try keepOnly(["raft"])
    let result = try workbench.orrery("list \(words)")
    #expect(result.code == 64 && result.output.isEmpty && result.errors.contains(hint))
  }

  @Test(.needsAllFamilies) func `a protocol shows its options, workloads and properties`() throws {
    let text = try workbench.orrery("list protocols log-broker").output
      .split(whereSeparator: \.isWhitespace).joined(separator: " ")
    for part in [
      "replication_factor 3 1 to 16", "consumers.reset \"earliest\"", "workload log",
      "acks \"all\"", "committed-survives", "kafka-truncate-to-hw",
    ] {
      #expect(text.contains(part), "\(part)")
    }
  }

  @Test func `a protocol shows the options that may differ by node`() throws {
    let text = try workbench.orrery("list protocols raft").output
    #expect(text.contains("(system.nodes)\n    election_timeout, heartbeat, snapshot_interval\n"))
  }

  @Test func `a folder of scenarios may be a symbolic link`() throws {
    try keepOnly(["raft"])
    let (manager, link) = (FileManager.default, workbench.folder.appending(path: "Scenarios"))
    try manager.moveItem(at: link, to: workbench.folder.appending(path: "real"))
    try manager.createSymbolicLink(atPath: link.path, withDestinationPath: "real")
    #expect(try names("").contains("raft/steady"))
    #expect(try names("--scenarios Scenarios").contains("raft/steady"))
  }
}
