import Catalog
import Determinism
import Exploration
import Foundation
import Scenarios
import Simulation
import Synchronization
import SystemKit
import Testing
import Text

/// Families are known by name, and loaded when a scenario asks for them.
@Suite struct FamilyTests {
  @Test(arguments: OrreryCatalog.families.map(\.name))
  func `a family declares the protocols that it provides`(name: String) throws {
    let family = try #require(OrreryCatalog.families.first { $0.name == name })
    #expect(!family.isOmitted)
    #expect(family.protocols == family.systems.map(\.name))
  }

  /// The scenario `steady` of every folder that has one.
  private static func steadyScenarios() throws -> [String] {
    let folder = Repository.root.appending(path: "Scenarios").path
    return try FileManager.default.contentsOfDirectory(atPath: folder).sorted().map {
      "\($0)/steady"
    }
    .filter { FileManager.default.fileExists(atPath: "\(folder)/\($0).json5") }
  }

  /// A debug build looks, in a narrated run, whether each message shows all its fields to the digest.
  @Test(
    arguments: try steadyScenarios() + [
      "batch/pregel", "raft/extensions-swarm", "raft/membership-script", "pbft/lying-replica",
      "membership/churn-swarm",
    ])
  func `a narrated run has the digest of a plain one`(name: String) throws {
    let scenario = try Repository.scenario("\(name).json5", settings: [.events(1_500)])
    let experiment = try OrreryCatalog.systems.experiment(for: scenario)
    let narrated = experiment.run(seed: 1, recording: .events)
    #expect(narrated.recorder.hiddenField == nil)
    #expect(narrated.recorder.unreadableRecord == nil)
    #expect(narrated.outcome.digest == experiment.run(seed: 1, recording: .none).outcome.digest)
  }

  @Test func `the catalog names every family by its folder`() throws {
    let folders = try FileManager.default.contentsOfDirectory(
      atPath: Repository.root.appending(path: "Sources/Systems").path)
    // The one that runs external programs has no protocol of its own, and is a library.
    #expect(OrreryCatalog.families.map(\.name).sorted() == (folders + ["Maelstrom"]).sorted())
  }

  @Test func `a scenario loads its own family and nothing else`() throws {
    let loaded = Mutex<[String]>([])
    let families = OrreryCatalog.families.map { family in
      SystemFamily(family.name, protocols: family.protocols) {
        $0.provide(
          loaded.withLock {
            $0.append(family.name)
            return family.systems
          },
          benchmarks: loaded.withLock {
            $0.append("benchmarks")
            return []
          })
      }
    }
    let scenario = try Repository.scenario("raft/steady.json5")
    #expect(families.family(of: scenario)?.name == "Consensus")
    #expect(loaded.withLock { $0 } == [])
    #expect(try families.system(of: scenario).name == "raft")
    #expect(loaded.withLock { $0 } == ["Consensus"])
  }

  @Test func `a scenario of an omitted family is told how to get it`() throws {
    let families = [
      SystemFamily("Sagas", protocols: ["saga"]) { $0.provide([]) },
      SystemFamily("Consensus", protocols: ["raft"]) { _ in },
      SystemFamily("Maelstrom", protocols: ["programs"]) { $0.provide([]) },
    ]
    let scenario = try Repository.scenario("raft/steady.json5")
    let text = #expect(throws: ScenarioError.self) { try families.system(of: scenario) }?.render()
    #expect(text?.contains("\"raft\" is in the family Consensus, which this build omits") == true)
    #expect(text?.contains("ORRERY_FAMILIES=Sagas,Consensus") == true)
  }

  @Test func `a misspelt protocol is not blamed on the build`() throws {
    let families = [SystemFamily("Consensus", protocols: ["raft"]) { _ in }]
    let scenario = try Repository.scenario(
      "raft/steady.json5", settings: [ScenarioSetting(name: "system.protocol", text: "rafd")])
    let text = #expect(throws: ScenarioError.self) { try families.system(of: scenario) }?.render()
    #expect(text?.contains("did you mean \"raft\"?") == true)
  }
}
