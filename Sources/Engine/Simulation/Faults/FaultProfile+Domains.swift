public import ProtocolKit

extension FaultProfile {
  /// The failure domains that a kind of fault is to hit and never can, as that would take too many servers down.
  public func unreachableDomains(in cluster: ClusterShape) -> [(kind: FaultKind, domain: [NodeID])]
  {
    let budgets = [maxDown] + (contract.map { [$0.maxDown] } ?? [])
    return entries.flatMap { entry -> [(kind: FaultKind, domain: [NodeID])] in
      let kind = entry.parameters.kind
      guard kind.has(.countsAsDown), FaultScope(of: entry.parameters.values) == .domain else {
        return []
      }
      return domains.filter { domain in
        budgets.contains { cluster.exceeds($0, down: domain.filter(entry.victims.contains)) }
      }.map { (kind, $0) }
    }
  }
}
