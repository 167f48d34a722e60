import Determinism
import OrrerySuites
import ProtocolKit
import Simulation
import Supervisor

/// A boot of the servers that only measures how long they take, so that clocks can reach the date at time zero.
///
/// Setting the clocks after the boot would be exact, but it would be a clock step, which expires leases.
struct Rehearsal: Equatable, Sendable {
  private static let durations: ProcessCache<Rehearsal, Int64> = ProcessCache()

  /// All that it depends on, so that a capsule and every worker get the same duration.
  private let plan: HostPlan
  private let programs: [ServerProgram]
  private let variables: [[ServerProgram.Pair]]
  private let limits: [Nanoseconds]

  /// The options with the time at which the boot begins.
  static func backdating(_ options: ServerOptions) -> ServerOptions {
    guard
      options.date.hasTimeOfDay || options.programs.contains(where: { $0.service?.expiry != nil })
    else { return options }
    var (early, result): (ServerOptions, ServerOptions) = (options, options)
    early.plan.epoch -= (options.patience + options.settling).count
    let rehearsal: Rehearsal = Rehearsal(
      plan: early.plan, programs: early.programs,
      variables: early.cluster.servers.map(early.variables(of:)),
      limits: [early.patience, early.settling])
    result.plan.epoch -= durations.value(for: rehearsal) { duration(under: early) }
    return result
  }

  /// A race may fail the boot of one seed; zero if several fail, as the run then will.
  private static func duration(under options: ServerOptions) -> Int64 {
    let pin: ProcessorPin = ProcessorPin()
    defer { withExtendedLifetime(pin) {} }
    for seed: UInt64 in 0..<3 {
      let cluster: Cluster = Cluster(options, seed: seed, bootSeed: seed, in: RunContext())
      let clients: any ClientGroup = ClientKind.testPrograms.makeGroup(in: cluster)
      var boot: Boot = Boot(
        by: NodeRunner(cluster: cluster, clients: clients, desk: ControlDesk(of: cluster)))
      if let duration = boot.runServers() { return duration + options.settling.count }
    }
    return 0
  }
}
