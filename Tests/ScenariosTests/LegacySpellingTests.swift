import Determinism
import ProtocolKit
import Testing
import Text

@testable import Scenarios
@testable import Simulation

/// Files that count `system.servers` mean what they meant.
@Suite struct LegacySpellingTests {
  private static let locks = #"protocol: "locks", servers: 5, options: { storages: 2 }"#
  private static let rhythm = #"every: "1ms", lasts: ["1ms", "1ms"]"#

  private func scenario(
    _ system: String = locks, clients: String = "count: 2", rest: String = "", settings: String = ""
  ) throws(ScenarioError) -> Scenario {
    let text = """
      { orrery: 1, name: "n", summary: "s", phases: { chaos: "100ms", quiet: "10ms" },
        system: { \(system) },
        clients: { \(clients) },
        \(rest) }
      """
    let settings = try ScenarioSetting.split(settings.isEmpty ? "n" : "n?" + settings).settings
    return try Scenario(SourceText(text, file: "s.json5"), settings: settings)
  }

  private func refusal(_ system: String = locks, rest: String = "") -> String {
    do throws(ScenarioError) {
      _ = try scenario(system, rest: rest)
      return "accepted"
    } catch {
      return "\(error.position.line):\(error.position.column): \(error.message)"
    }
  }

  @Test(arguments: [
    ("raft", "key-value", "server n1 to n4, client n5 to n8"),
    ("plans", "plans", "server n1 to n4, client n5 to n7"),
    ("locks", "critical-section", "server n1 to n3, storage n4, client n5 to n7"),
    ("redlock", "critical-section", "store n1 to n3, storage n4, client n5 to n7"),
    ("coordination", "leader-election", "server n1 to n3, storage n4, client n5 to n7"),
    ("coordination", "barrier", "server n1 to n4, client n5 to n7"),
  ])
  func `storages and clients have the defaults of their protocol`(
    name: String, workload: String, cluster: String
  ) throws {
    let read = try scenario(
      "protocol: \"\(name)\", servers: 4", clients: "workload: \"\(workload)\"")
    #expect("\(read.cluster)" == cluster)
  }

  @Test(arguments: [("servers", [0, 1, 2, 3, 4]), ("clients", [5, 6]), ("all", Array(0..<7))])
  func `victims are servers with their storages, clients or all`(name: String, nodes: [Int]) throws
  {
    let victims = "victims: \"\(name)\""
    for faults in [
      "\(victims), crash: { \(Self.rhythm) }", "crash: { \(victims), \(Self.rhythm) }",
    ] {
      let entry = try scenario(rest: "faults: { \(faults) }").profile.entries[0]
      #expect(entry.victims.map(\.denseIndex) == nodes)
    }
  }

  @Test(arguments: [("", 2), ("max_down: 0", 0), ("max_down: 5", 3)])
  func `max_down counts storages among the servers`(given: String, most: Int) throws {
    let profile = try scenario(rest: "faults: { \(given) }, assumes: { \(given) }").profile
    #expect(profile.maxDown == .atMost(most))
    #expect(profile.contract?.maxDown == .atMost(most))
  }

  @Test(arguments: [
    ("raft", "key-value", ["linearizable"]), ("plans", "plans", ["record-current"]),
    ("locks", "critical-section", ["linearizable", "no-lost-update"]),
    ("redlock", "critical-section", ["no-lost-update"]),
    ("coordination", "leader-election", ["linearizable", "one-leader-per-epoch"]),
    ("coordination", "barrier", ["barrier-holds-all"]),
    ("coordination", "unique-names", ["linearizable"]), ("coordination", "config-watch", []),
  ])
  func `linearizable stands for every safety property of the workload`(
    name: String, workload: String, properties: [String]
  ) throws {
    let checks = try scenario(
      "protocol: \"\(name)\", servers: 4", clients: "workload: \"\(workload)\"",
      rest: #"check: { always: ["linearizable"] }"#
    ).checks
    #expect(checks.always?.map(\.value.string) == properties)
    #expect(!checks.invariants)
  }

  @Test func `progress stands for every liveness property`() throws {
    let all = try scenario(rest: #"check: { eventually: ["progress"] }"#).checks
    #expect(all.progress && all.eventually == nil)
    let none = try scenario(rest: "check: { eventually: [] }").checks
    #expect(!none.progress && none.eventually?.isEmpty == true)
  }

  @Test func `a node may be listed twice`() throws {
    let read = try scenario(
      rest: """
        network: { links: [{ from: ["n1", "n1"], to: ["n2"], loss: 1 }] },
        faults: { script: [
          { at: "10ms", for: "20ms", do: "rolling-restart", gap: "15ms", nodes: ["n2", "n1", "n2", "n3"] },
        ] }
        """)
    #expect(read.world.linkExceptions.map(\.from) == [[NodeID(0)]])
    let entries = read.script.entries
    #expect(entries.map(\.fault.behaviour.nodeDown) == [NodeID(1), NodeID(0), NodeID(1)])
    #expect(entries.map { $0.begins - .start } == [10, 45, 80].map(Nanoseconds.milliseconds))
  }

  @Test(arguments: [
    ("system.servers=7", [5, 2]), ("system.options.storages=1", [4, 1]), ("size=6", [4, 2]),
    ("system.options.storages=6&system.servers=9", [3, 6]), ("system.roles.server=5", [5, 2]),
  ])
  func `settings and axes of either spelling change a legacy file`(
    settings: String, groups: [Int]
  ) throws {
    let axes =
      #"axes: { size: { means: "m", step: 1, up_to: 9, set: { "system.servers": "$" } } }"#
    let changed = try scenario(Self.locks, rest: axes, settings: settings)
    #expect(changed.cluster.groups.map(\.count) == groups)
    #expect(changed.name == "n?" + settings)
  }

  @Test(arguments: [
    ("system.servers", [[2, 2], [4, 2]]), ("system.roles.server", [[4, 2], [6, 2]]),
  ])
  func `a count varies until a setting fixes it`(path: String, groups: [[Int]]) throws {
    let varies = "varies: { \"\(path)\": [4, 6] }"
    let variants = try scenario(rest: varies).variants()
    #expect(variants.map { $0.cluster.groups.map(\.count) } == groups)
    #expect(try scenario(rest: varies, settings: "system.servers=3").variations.isEmpty)
  }

  @Test func `a draft is in the current spelling`() throws {
    let old = try scenario()
    let new = try Scenario(SourceText(old.draft(for: 1).text, file: "draft"))
    #expect(new.cluster == old.cluster)
    #expect(new.deprecationWarning == nil)
  }

  @Test func `the warning lists every edit`() throws {
    #expect(
      try scenario(rest: #"faults: { victims: "clients" }"#).deprecationWarning
        == "s.json5:2:41: warning: deprecated spelling: write system.roles={ server: 3, storage: 2 }, "
        + "faults.victims=\"client\", faults.max_down=2; remove system.servers, system.options.storages"
    )
    let current = #"protocol: "raft", roles: { server: 3 }"#
    #expect(try scenario(current, settings: "clients.count=1").deprecationWarning == nil)
    #expect(throws: ScenarioError.self) { try scenario(current, settings: "system.servers=5") }
  }

  @Test func `errors point at what the file says`() {
    #expect(refusal(#"protocol: "raft", servers: 0"#) == "2:40: servers must lie between 1 and 31")
    #expect(
      refusal(#"protocol: "locks", servers: 1"#)
        == "2:41: servers counts the storages too: 1 leaves no node for the role \"server\"")
    #expect(
      refusal(#"protocol: "locks", servers: 4, options: { storages: 0 }"#)
        == "2:65: storages must lie between 1 and 8")
    #expect(
      refusal(rest: #"faults: { victims: "clents" }"#).hasPrefix("4:22: unknown node or role"))
    #expect(refusal(rest: "faults: { max_down: 6 }").hasPrefix("4:23: max_down must lie"))
  }

  @Test func `a file with roles is not migrated`() {
    let current = #"protocol: "raft", roles: { server: 3 }"#
    #expect(refusal(current + ", servers: 3") == "2:53: unknown key \"servers\"")
    #expect(refusal(current, rest: #"faults: { victims: "clients" }"#).contains("unknown node"))
  }
}
