import Foundation
import Simulation
import Testing

@testable import Supervisor

/// The scenarios in `Tests/Nodes/pinned` keep their digests, so that no change in the result, cost or order of a
/// trapped call goes unnoticed.
///
/// Each line of `NAME.digests` is a seed and its digest. After a change that is meant, record them again with
/// `ORRERY_RECORD_DIGESTS=1 scripts/test-programs PinnedRunTests`.
struct PinnedRunTests {
  private static let folder = Workbench.nodes.appending(path: "pinned")
  private static let isRecording =
    ProcessInfo.processInfo.environment["ORRERY_RECORD_DIGESTS"] != nil

  /// What every run of a scenario must show, as faults that hit or marks that are reached.
  private static let evidence: [String: [String]] = [
    "server-http": ["http-errors", "http-delays", "http-truncations", "datagrams-disturbed"],
    "server-connections": [
      "connections-reset", "connections-dropped", "replies-lost", "requests-held",
      "segments-throttled",
      "moved-names-resolved", "lookups-failed",
    ],
    "server-processes": [
      "graceful-stops", "processes-killed", "commands-run", "process-pauses", "deployments",
    ],
    "server-shortages": ["descriptor-limits-hit", "connection-limits-hit"],
    "server-failpoints": [
      "committing", "rare-function", "file-write", "file-sync", "aimed-crashes", "power-losses",
    ],
  ]

  /// An archive of what `build.sh` makes, so that it runs once and leaves no folder behind.
  private static let built = Result {
    let bench = try Workbench(withScenarios: false)
    let result = try bench.shell(
      "mkdir built && cd built && '\(folder.path)/build.sh' && tar -cf ../built.tar *")
    try #require(result.code == 0, "\(result.errors)")
    return try Data(contentsOf: bench.folder.appending(path: "built.tar"))
  }

  private static func scenarios(_ prefix: String) throws -> [String] {
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
      .filter { $0.hasPrefix(prefix) && $0.hasSuffix(".json5") }
    try #require(!names.isEmpty)
    return names.map { String($0.dropLast(".json5".count)) }.sorted()
  }

  /// Runs a command among the scenarios, in a new folder and with an empty cache of images; it must succeed.
  private func orrery(_ line: String) throws -> Workbench.Result {
    let bench = try Workbench(withScenarios: false)
    try Self.built.get().write(to: bench.folder.appending(path: "built.tar"))
    try #require(try bench.shell("tar -xpf built.tar").code == 0)
    let environment = ["XDG_CACHE_HOME": bench.folder.path, "ORRERY_SNAPSHOTS": "log"]
    let result = try bench.start("\(line) --allow-scenario --no-story", environment: environment)
      .result()
    try #require(result.code == 0, "\(result.output.suffix(4_000))\(result.errors)")
    return result
  }

  private func pins(of name: String) throws -> [String] {
    try String(contentsOf: Self.folder.appending(path: "\(name).digests"), encoding: .utf8)
      .split(separator: "\n").map(String.init)
  }

  private func expectPinned(_ name: String) throws {
    let pinned = try pins(of: name)
    let seen = try pinned.map { line in
      let seed = line.prefix { $0 != " " }
      let result = try orrery("run \(name).json5 --seed \(seed) --json")
      for key in Self.evidence[name] ?? [] {
        let count: Int? = try result.value("faults.\(key)") ?? result.value("marks.\(key)")
        #expect(count ?? 0 > 0, "seed \(seed) has no \(key)")
      }
      return "\(seed) \(try #require(try result.value("digest", as: String.self)))"
    }
    if Self.isRecording {
      try Data(seen.map { $0 + "\n" }.joined().utf8)
        .write(to: Self.folder.appending(path: "\(name).digests"))
    }
    #expect(!seen.isEmpty && (Self.isRecording || seen == pinned), "\(seen) should be \(pinned)")
  }

  @Test(.enabled(if: Workbench.canSupervise), arguments: try scenarios("node-"))
  func `a run of Maelstrom nodes keeps its digest`(scenario: String) throws {
    try expectPinned(scenario)
  }

  @Test(.enabled(if: Workbench.canHost), arguments: try scenarios("server-"))
  func `a run of real servers keeps its digest`(scenario: String) throws {
    try expectPinned(scenario)
  }

  /// Only a campaign restores snapshots, and its digest is the sum of its runs' digests.
  @Test(.enabled(if: Workbench.canHost && !isRecording))
  func `restored branches have the pinned digests`() throws {
    let digests = try pins(of: "server-snapshots").compactMap { UInt64($0.suffix(16), radix: 16) }
    let result = try orrery(
      "fuzz server-snapshots.json5 --seeds 1..\(digests.count) --jobs 1 --verify-every 0 --json")
    #expect(result.errors.ranges(of: "snapshot 0 restored").count == digests.count)
    #expect(!result.errors.contains("without a snapshot"))
    let sum = try #require(try result.record(result.lines.last)["digest"] as? String)
    #expect(UInt64(sum, radix: 16) == digests.reduce(0, &+))
  }

  @Test(.enabled(if: Workbench.canHost))
  func `a pinned run is preempted at a store, at a lock and in a spin`() throws {
    let log = try (1...3).map {
      try orrery("replay server-preemption.json5@\($0) --calls n1").output
    }.joined()
    let absent = ["us in `store`", "us in `acquire`", "preempted in a spin"].filter {
      !log.contains("\($0) ---")
    }
    #expect(absent == [])
  }

  @Test func `every fault of applications hits in a pinned run`() throws {
    let shown = try Self.scenarios("server-").flatMap { Self.evidence[$0] ?? [] }
    let unpinned = FaultKind.allCases.filter { $0.needsHosts && !shown.contains($0.evidence) }
    #expect(unpinned == [], "add each to a pinned scenario, and to `evidence`")
  }

  #if os(Linux) && arch(x86_64)
    private func expectEveryCall(of table: CallTable, in scenario: String, node: String) throws {
      let log = try orrery("replay \(scenario).json5@1 --calls \(node)")
      let made: Set<Substring> = Set(
        log.lines.map { $0.drop { $0 != "]" }.dropFirst(2).prefix { $0 != "(" } })
      let simulated = CallTable.sections.flatMap(\.rows).filter {
        [.simulated, .partial].contains(table.handling(of: $0).support)
      }
      let unpinned = simulated.map(\.name).filter { !made.contains($0[...]) }
      #expect(unpinned == [], "make each in an exercise that Tests/Nodes/pinned/main.c lists")
    }

    @Test(.enabled(if: Workbench.canSupervise))
    func `a pinned run makes every call that is simulated for Maelstrom nodes`() throws {
      try expectEveryCall(of: .ofNodes, in: "node-calls", node: "n0")
    }

    @Test(.enabled(if: Workbench.canHost))
    func `a pinned run makes every call that is simulated for real servers`() throws {
      try expectEveryCall(of: .ofServers, in: "server-calls", node: "n2")
    }
  #endif
}
