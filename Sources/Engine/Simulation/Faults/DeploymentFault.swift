import Determinism
import ProtocolKit

/// A new instance of a server starts before the old one stops.
struct DeploymentFault: HostFaultType {
  static let name: String = "deployment"
  static let key: UInt64 = 81
  static let evidence: HostEffect = .deployments
  static let layer: FaultLayer = .processes
  static let timing: FaultTiming = .atFirstChance
  static let traits: [FaultTrait] = [.endsProcesses, .hasSequel]
  static let keys: [FaultParameter] = [
    FaultParameter(
      "grace", as: .duration, absence: .standard(.duration(.seconds(30)), "30s"),
      meaning: "the time from SIGTERM to SIGKILL")
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A new instance of a server starts while the old one still runs, as in a rolling update of "
      + "Kubernetes.",
    semantics: """
      The new instance has another host name, and runs the role's upgrade command if there is one. \
      Once it is ready, the old one is stopped gracefully and never returns. If the server is not \
      ready, the deployment waits for that, at most until the fault ends. The node does not count \
      towards faults.max_down.
      """)

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .deploy(grace: (values["grace"] as Nanoseconds).count) }
  var description: String { "deployment on \(node)" }
  var predicate: String? { "deploys a new instance of \(node)" }
  var leavesTraces: Bool { true }
}

extension FaultKind {
  /// A new instance of a server starts before the old one stops.
  public static let deployment: FaultKind = FaultKind(DeploymentFault.self)
}
