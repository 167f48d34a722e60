import Foundation
import Testing

@testable import OrreryCommands

/// The ways to name a run, and the names that lead somewhere else.
@Suite struct NamingTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// The verbs whose first argument is a scenario or a run.
  private static let verbs: [String] = CommandTable.orrery.visibleCommands.filter { command in
    command.positionals.contains {
      switch $0.kind {
      case .scenario, .runReference: true
      default: false
      }
    }
  }.map(\.name)

  private func arguments(_ line: String, isFile: Bool = false) throws -> ParsedArguments {
    let invocation = try ArgumentParser.parse(line.split(separator: " ").map(String.init))
    guard case .command(let arguments, _) = invocation else { throw UsageError("no command") }
    return try arguments.withSeedsInPlace { _ in isFile }
  }

  @Test(arguments: verbs)
  func `every verb takes a seed in either way, and not in both`(verb: String) throws {
    let (joined, apart) = (try arguments("\(verb) s@7"), try arguments("\(verb) s --seed 7"))
    #expect(joined.positionals == apart.positionals)
    if joined.command.takes(.seeds) {
      #expect(joined[.seeds] == 7...7 && joined[.seed] == nil && apart[.seed] == 7)
    } else if joined.runReferences.isEmpty {
      #expect(joined[.seed] == 7)
    } else {
      #expect(apart.runReferences == [RunReference(scenario: "s", seed: 7)])
    }
    let both = #expect(throws: UsageError.self) { try arguments("\(verb) s@7 --seed 7") }
    #expect(both?.message == "SCENARIO@SEED and --seed exclude each other")
  }

  @Test func `a file whose name ends like a seed stays a file`() throws {
    #expect(try arguments("run a@1", isFile: true).words == ["a@1"])
    #expect(try arguments("run a@b.json5").words == ["a@b.json5"])
  }

  @Test func `a campaign of one run makes that very run`() throws {
    let scenario = "raft/defects/raft-lost-votedfor"
    let (run, seed) = ("\(scenario)@0xf0b05fd89e2cc59c", "--seed 0xf0b05fd89e2cc59c")
    let single = try workbench.orrery("run \(run) --no-story --json")
    #expect(single.code == 1)
    #expect(
      try single.output == workbench.orrery("run \(scenario) \(seed) --no-story --json").output)
    #expect(try workbench.orrery("fuzz \(run) --no-story --jobs 1").output.contains(run))
    #expect(try workbench.orrery("replay \(scenario) \(seed) --no-story").code == 1)
  }

  @Test(.slowInDebug)
  func `a comparison does not depend on its processes`() throws {
    let line = "compare raft/steady?chaos=100ms&quiet=400ms@3 --vary count=1,2,3 --json"
    let outputs = try ["--jobs 1", "--jobs 3", "--in-process"].map {
      try workbench.orrery("\(line) \($0)")
    }
    #expect(try outputs[0].record()["runs"] as? Int == 1)
    #expect(outputs.allSatisfy { $0.code == 0 && $0.output == outputs[0].output })
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      ("help kafka", Int32(64), "orrery new scenario kafka"),
      ("kafka", 64, "orrery list protocols log-broker"),
      ("help raft", 64, "orrery list protocols raft"),
      ("fuzz kafka", 65, "orrery new scenario kafka"),
      ("fuzz PostgreSQL", 65, "orrery list protocols replication"),
      ("run zookeeper", 65, "orrery new cluster zookeeper"),
      ("run Patroni", 65, "orrery new cluster patroni"),
      ("run pg", 65, "orrery new cluster postgres"),
      ("run sqlite3", 65, "orrery new cluster sqlite"),
      ("fuzz raft", 65, "raft/steady"),
      ("run raft/steady@x", 65, "a seed is a number"),
      ("new cluster cassandra", 64, "orrery new scenario cassandra"),
      ("fuzz kafka", 65, "orrery new cluster kafka"),
      ("list kafka", 0, "log-broker/promises"),
      ("list protocols kafka", 0, "min_insync_replicas"),
      ("list protocols etcd", 0, "orrery new cluster etcd"),
      ("list workloads", 64, "orrery list protocols programs"),
      ("list protocols programs", 0, "lin-kv"),
      ("list rules no-data-loss", 0, "check.data_loss=fail"),
      ("list rules linearizable", 0, "raft/linearizable"),
      ("check h.edn --consistency snapshot", 64, #"did you mean "snapshot-isolation"?"#),
      ("exhaust --losses 1", 64, "--losses needs a MODEL"),
      ("fuzz raft/steady@1 raft/swarm@2", 64, "the same seeds"),
      ("doctor determinism raft/steady?chaos=100ms@7", 0, "1 scenario x 1 seed:"),
      ("doctor determinism raft/steady?chaos=100ms --seed 7 --runs 2", 0, "x 2 seeds"),
      ("doctor determinism raft/steady@7 --seed 7", 64, "exclude each other"),
      ("doctor determinism raft/steady@7 raft/swarm", 64, "the same seed"),
      ("bench workers raft/steady@7 --seed 7", 64, "exclude each other"),
      ("bench --seed 7", 64, "--seed is for workers"),
      ("fuzz raft/steady@1 --runs 5", 64, "SCENARIO@SEED and --runs exclude each other"),
    ])
  func `a name leads on`(line: String, code: Int32, advice: String) throws {
    let result = try workbench.orrery(line)
    #expect(result.code == code)
    #expect((code == 0 ? result.output : result.errors).contains(advice), "\(result)")
  }

  @Test func `every product has a protocol that exists, and every template a product`() throws {
    let catalog = try String(
      contentsOf: Workbench.repository.appending(path: "Sources/CommandLine/Catalog/Catalog.swift"),
      encoding: .utf8)
    for name in ProductPointer.all.compactMap(\.protocolName) {
      #expect(catalog.contains("\"\(name)\""), "\(name)")
    }
    for template in ScenarioTemplate.all {
      #expect(
        ProductPointer.all.contains { $0.names[0] + ".json5" == template.path }, "\(template.path)")
    }
  }
}
