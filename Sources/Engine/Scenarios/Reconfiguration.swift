package import Determinism
package import ProtocolKit
import Simulation
package import Text

/// A script action that is no fault: an operator changes the members of the cluster, or its leader.
///
/// The system carries it out, so it is no part of the fault plan. One that does sets `Setup.reconfigures`.
package struct Reconfiguration: Sendable {
  /// Its name in `do`.
  package static let action: String = "reconfigure"

  /// The earliest time, from the start of the run.
  package let time: Nanoseconds
  /// The servers that join.
  package let add: [NodeID]
  /// The servers that become full members.
  package let promote: [NodeID]
  /// The servers that leave.
  package let remove: [NodeID]
  /// The server that is to lead, if any.
  package let transfer: NodeID?
  /// The entry of the script, for errors.
  package let value: StrictValue

  /// Whether an entry of a script is a reconfiguration.
  static func describes(_ entry: JSON5Value) -> Bool {
    if case .string(action) = entry[["do"]]?.kind { true } else { false }
  }

  init(_ value: StrictValue, in cluster: ClusterShape, chaos: Instant) throws(ScenarioError) {
    self.value = value
    (time, add, promote, remove, transfer) = try value.object { (step) throws(ScenarioError) in
      let begins = try FaultSection.beginning(&step, chaos: chaos)
      _ = try FaultSection.action(&step)
      return (
        begins - .start, try step.optional("add")?.nodes(cluster) ?? [],
        try step.optional("promote")?.nodes(cluster) ?? [],
        try step.optional("remove")?.nodes(cluster) ?? [],
        try step.optional("transfer")?.node(cluster)
      )
    }
    let named = add + promote + remove + (transfer.map { [$0] } ?? [])
    guard !named.isEmpty else {
      throw value.failure("the step changes nothing", hint: "give add, promote, remove or transfer")
    }
    if let client = named.first(where: { !cluster.servers.contains($0) }) {
      throw value.failure("\(client) is a client, not a server", hint: "there are \(cluster)")
    }
  }
}
