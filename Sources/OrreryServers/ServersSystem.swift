import Determinism
import Exploration
import OrreryDrivers
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
package import SystemKit
import Text

extension System {
  /// What `import Maelstrom` gives as `programs`.
  package static var realServers: System {
    System(
      Scenario.serversProtocol, of: ServerMachine.self,
      summary: "Unmodified servers and their clients, on a simulated network and disk.",
      workloads: WorkloadOptions.Name.allCases.map(\.rawValue),
      judges: Judge.maelstrom + Judge.ofDrivers
    ) { (scenario, _) throws(ScenarioError) in try scenario.serversSetup() }
  }
}

extension Scenario {
  fileprivate func serversSetup() throws(ScenarioError) -> Setup<ServerMachine> {
    let options = try ServerOptions(of: self)
    try refuseFaults(beyond: options)
    let commands: [[String]] = options.programs.flatMap(\.commands).reduce(into: []) {
      if !$0.contains($1) { $0.append($1) }
    }
    let programs = ExternalPrograms(
      commands: commands, nodes: options.plan.names, folder: options.plan.folder,
      transcribe: ProgramTranscript.of, realTimeReason: nil)
    let deployment = Deployment(of: ServerMachine.self, running: programs) { seed in
      ServerSession(options, seed: seed)
    }
    var setup = Setup<ServerMachine>(
      deployment, judges: options.workload?.judges() ?? [], waitingFunctions: [])
    // The clients end the run; their clocks may be slow by a tenth.
    let last: Nanoseconds = (options.workload?.timeout ?? .zero) * 2 + WorkloadOptions.finalTime
    let overtime: Nanoseconds =
      options.patience * (options.workload?.workload.hasFinalPhase == true ? 2 : 1) + last
    setup.overtime = (overtime + (world.chaos + world.quiet + overtime) / 8).count
    setup.judgesProgress = false
    return setup
  }

  private func refuseFaults(beyond options: ServerOptions) throws(ScenarioError) {
    let place: StrictValue = system.protocolValue
    let kinds: [FaultKind] =
      profile.entries.map(\.parameters.kind) + script.entries.map(\.fault.kind)
    let impossible: [FaultKind] = [.twins, .latentSectorError, .misdirectedWrite]
    if let kind = kinds.first(where: { impossible.contains($0) }) {
      throw place.failure(
        "the fault \(kind.rawValue) cannot happen to a real server", hint: "remove it")
    }
    if kinds.contains(.rollingUpgrade), options.programs.allSatisfy({ $0.upgrade == nil }) {
      throw place.failure(
        "rolling-upgrade has nothing to install", hint: "give a program upgrade: [\"./new.sh\"]")
    }
    guard interventions.isEmpty else {
      throw place.failure("a run of real servers has no interventions", hint: "use faults")
    }
    guard !world.disk.hasSectors else {
      throw place.failure("real servers have real files", hint: "remove disk.model")
    }
    if let named = checks.eventually?.first(where: { (try? $0.string()) == Checks.progressName }) {
      throw named.failure("real servers have serves-again in place of progress", hint: "remove it")
    }
  }
}
