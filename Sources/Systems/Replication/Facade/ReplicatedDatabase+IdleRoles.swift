import ProtocolKit
public import Scenarios
import Simulation
import Text

extension ReplicatedDatabase {
  /// A warning for each role that has nodes although `failover` gives them nothing to do.
  ///
  /// A host names the section of its options that holds the database's.
  public static func idleRoles(in scenario: Scenario, section: String? = nil) -> [String] {
    var own: Scenario = scenario
    if let section {
      var options = try? scenario.system.options?.peek()
      own = scenario.replacingOptions(by: options?.optional(section))
    }
    guard !scenario.cluster.nodes(of: ClusterShape.serverRole).isEmpty,
      let replica = try? ReplicaConfiguration(own, serving: nil)
    else { return [] }
    let key: String = "system.options." + (section.map { "\($0)." } ?? "") + "failover"
    let needs: [(role: String, failover: ReplicaConfiguration.Failover)] = [
      (ReplicaConfiguration.monitorRole, .monitor),
      (ReplicaConfiguration.coordinatorRole, .coordinated),
    ]
    return scenario.system.roles.compactMap { role in
      guard let need = needs.first(where: { $0.role == role.name }),
        need.failover != replica.failover, !scenario.cluster.nodes(of: role.name).isEmpty
      else { return nil }
      return scenario.warning(
        at: role.value,
        "the role \(role.name) has no effect with failover: \"\(replica.failover.rawValue)\"; "
          + "remove it, or set \(key) to \"\(need.failover.rawValue)\"")
    }
  }
}
