import Simulation

extension ServerSession: PlacingHosts {
  func makePlacer(for scope: PlacerScope) -> any FaultPlacer {
    let lookout: Lookout = Lookout(
      serverCount: scope.cluster.serverCount, nodeCount: scope.cluster.nodeCount,
      hasDrivers: clients is DriverPool)
    cluster.lookout = lookout
    guard scope.profile.adversarialKinds == nil else {
      return Adversary(in: cluster, watchedBy: lookout, within: scope)
    }
    let losses: WaitingPowerLosses = WaitingPowerLosses(
      in: cluster, watchedBy: lookout, within: scope)
    guard scope.profile.productionKinds != nil else { return losses }
    return ProductionNemesis(in: cluster, with: losses, within: scope)
  }
}
