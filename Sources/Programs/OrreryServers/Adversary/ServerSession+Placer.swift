import Simulation

extension ServerSession: PlacingHosts {
  /// Creates the nemesis that the scenario has chosen, and has the cluster report to that nemesis's monitor.
  func makePlacer(for scope: PlacerScope) -> any FaultPlacer {
    if case .production = scope.profile.nemesis,
      let nemesis: any FaultPlacer = EnumeratingNemesis(in: cluster, within: scope)
        ?? PerTestNemesis(in: cluster, within: scope)
    {
      return nemesis
    }
    let monitor: ClusterMonitor = ClusterMonitor(
      serverCount: scope.cluster.serverCount, nodeCount: scope.cluster.nodeCount,
      hasDrivers: clients is DriverPool)
    cluster.monitor = monitor
    switch scope.profile.nemesis {
    case .adversarial: return AdversarialNemesis(in: cluster, watchedBy: monitor, within: scope)
    case .production(let kinds):
      return ProductionNemesis(placing: kinds, in: cluster, watchedBy: monitor, within: scope)
    case .waitingPowerLosses:
      return WaitingPowerLosses(in: cluster, watchedBy: monitor, within: scope)
    case .random, .adaptive, .scripted: preconditionFailure("this nemesis needs no placer")
    }
  }
}
