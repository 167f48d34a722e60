import Simulation

extension ServerSession: PlacingHosts {
  func makePlacer(for scope: PlacerScope) -> any FaultPlacer {
    let lookout: Lookout = Lookout(
      serverCount: scope.cluster.serverCount, nodeCount: scope.cluster.nodeCount,
      hasDrivers: clients is DriverPool)
    cluster.lookout = lookout
    guard scope.profile.adversarialKinds != nil else {
      return WaitingPowerLosses(in: cluster, watchedBy: lookout, within: scope)
    }
    return Adversary(in: cluster, watchedBy: lookout, within: scope)
  }
}
