import Determinism
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Text

/// What a scenario says about the control interface.
struct ControlOptions: Sendable {
  /// What the faults of requests are read against.
  let scenario: Scenario
  /// The requests, from one, that are answered without their fault.
  private(set) var skipped: [Int] = []

  init(of scenario: Scenario) {
    self.scenario = scenario
  }

  var chaosEndsWithTest: Bool { scenario.world.chaosEndsWithTest }
  var isOpenEnded: Bool { scenario.world.isOpenEnded }

  /// Reads its key of the clients that are test programs.
  mutating func read(_ section: inout StrictObject) throws(ScenarioError) {
    skipped =
      try section.optional(ScenarioDraft.skippedFaultsKey)?.list { (value) throws(ScenarioError) in
        try value.integer(in: 1...Steerer.mostRequests)
      } ?? []
  }
}

extension ServerOptions {
  /// The variables of the interface, which no setup gets.
  ///
  /// A test program has both. Any other has those that its command or its `env` refers to, so that the
  /// environment of a server is the same for every seed.
  func controlVariables(of node: HostedNode, seed: UInt64) -> [ServerProgram.Pair] {
    let texts: [String] = node.command + node.program.environment.map(\.text)
    let all: [ServerProgram.Pair] = [
      ServerProgram.Pair(name: "ORRERY_CONTROL", text: ControlCall.url),
      ServerProgram.Pair(name: "ORRERY_SEED", text: "0x" + String(seed, radix: 16)),
    ]
    return all.filter { pair in
      node.isClient && clients.maySteer
        || texts.contains { $0.has("$\(pair.name)") || $0.has("${\(pair.name)}") }
    }
  }

  /// Refuses the kinds of fault that these programs cannot have.
  func refuse(_ kinds: [FaultKind], at place: StrictValue) throws(ScenarioError) {
    if let kind = kinds.first(where: { $0.has(.needsSimulatedNodes) }) {
      throw place.failure(
        "the fault \(kind.rawValue) cannot happen to a real server", hint: "remove it")
    }
    if actions.contains(where: \.changesMembers), let kind = kinds.first(where: \.isPermanent) {
      throw place.failure(
        "\(kind.rawValue) and a change of members may leave no quorum",
        hint: "try them in separate scenarios")
    }
    if kinds.contains(.rollingUpgrade), programs.allSatisfy({ $0.upgrade == nil }) {
      throw place.failure(
        "rolling-upgrade has nothing to install", hint: "give a program upgrade: [\"./new.sh\"]")
    }
  }
}
