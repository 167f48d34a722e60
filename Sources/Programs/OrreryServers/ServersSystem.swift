import Determinism
import Exploration
import OrreryBase
import OrreryDrivers
package import OrreryImages
import OrrerySuites
import ProtocolKit
package import Scenarios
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
      workloads: StrictObject.workloadNames,
      judges: Judge.maelstrom + Judge.ofDrivers
    ) { (scenario, _) throws(ScenarioError) in try scenario.serversSetup() }
    .warning(HistoryCriterion.warnings)
  }
}

extension Scenario {
  fileprivate func serversSetup() throws(ScenarioError) -> Setup<ServerMachine> {
    let options = try ServerOptions(of: self)
    try refuseFaults(beyond: options)
    try refuseNames(beyond: options)
    // A change of members is permitted once, for all nodes.
    let others: [[String]] =
      operatorCommands.filter { !options.actions.map(\.words).contains($0) }
      + [options.plan.decoder].compactMap(\.self)
    let commands: [[String]] = (options.commands + others).withoutRepeats
    var programs = ExternalPrograms(
      commands: commands, nodes: options.plan.names, folder: options.plan.folder,
      transcribe: ProgramTranscript.of, realTimeReason: nil)
    (programs.runsPerBoot, programs.sharedStarts) = (
      options.runsPerBoot, options.survey?.sharedStarts
    )
    programs.caveats = options.deviations
    let deployment = Deployment(of: ServerMachine.self, running: programs) {
      [programs] seed, context in
      let context: RunContext = RunContext(context)
      let varied: ServerOptions = Rehearsal.backdating(options).varied(
        for: seed, by: context.choice
      )
      let bootSeed: UInt64 = varied.machine?.sharedSeed ?? programs.bootSeed(of: seed)
      return ServerSession(
        of: Cluster(
          varied.instrumented(forBoot: bootSeed), seed: seed, bootSeed: bootSeed, in: context))
    }
    var setup = Setup<ServerMachine>(
      deployment, judges: options.clients.judges, waitingFunctions: options.clients.reportFunctions)
    let grace: Nanoseconds = options.programs.compactMap(\.grace).reduce(longestGrace, max)
    setup.overtime = (options.overtime + grace + grace / 8).count
    setup.judgesProgress = false
    if case .drivers(let workload) = options.clients { setup.readBacklog = workload.readBacklog }
    return setup
  }

  private func refuseFaults(beyond options: ServerOptions) throws(ScenarioError) {
    let place: StrictValue = system.protocolValue
    let kinds: [FaultKind] =
      profile.entries.map(\.parameters.kind) + script.entries.map(\.fault.kind)
    try options.refuse(kinds, at: place)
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

extension Scenario {
  /// The boot's seed draws the variant.
  func requireFixedBoots(at options: StrictValue) throws(ScenarioError) {
    guard variations.contains(where: { $0.path == "system.options.runs_per_boot" }) else { return }
    throw options.failure("runs_per_boot cannot vary", hint: "remove it from varies")
  }

  /// Whether it runs the user's own tests in their workspace, and so has the limits for test suites.
  package var isOfSuite: Bool { clients.value[["workspace"]] != nil }

  /// One for each role with an image.
  package var pullPolicies: [(image: String, policy: PullPolicy)] {
    let programs: [ServerProgram] = (try? ServerOptions(of: self))?.programs ?? []
    return programs.compactMap(\.image).map { ($0.reference, $0.pullPolicy) }
  }

  /// The user's files whose contents no output may show.
  package var secretFiles: [String] {
    (try? ServerOptions(of: self))?.programs.flatMap(\.secretFiles) ?? []
  }

  /// Whether its real servers are preempted between their system calls.
  package var preemptsServers: Bool {
    (try? ServerOptions(of: self))?.plan.breakpoints.preempts == true
  }

  /// Whether the disks of its real servers make names durable as early as ext4 does.
  package var simulatesExt4: Bool { (try? ServerOptions(of: self))?.plan.isExt4 == true }
}
