import Determinism
import ProtocolKit

/// A node gets SIGTERM, and SIGKILL after a grace period.
struct GracefulStopFault: NodeFaultType {
  static let name: String = "graceful-stop"
  static let key: UInt64 = 60
  static let evidence: HostEffect = .gracefulStops
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.endsProcesses, .countsAsDown, .instantMatters]
  static let needsHosts: Bool = true
  private static let period: FaultParameter = FaultParameter(
    "grace", as: .duration, absence: .standard(.duration(.seconds(10)), "10s"),
    meaning: "the time from SIGTERM to SIGKILL")
  static let drawn: [FaultParameter] = [period]
  static let scripted: [FaultParameter] = [.victim, period]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A node's main process gets SIGTERM, and whatever is left after a grace period gets "
      + "SIGKILL.",
    semantics: """
      This is how Docker and Kubernetes stop a container; a role's stop_signal replaces SIGTERM. \
      The program may exit with any code; that is not a finding. The node starts again when the \
      fault has ended and its programs are gone. For at least the grace period the node counts \
      towards faults.max_down, the limit on how many servers random faults take down at once.
      """)

  let node: NodeID
  let period: Nanoseconds

  var description: String { "graceful stop of \(node)" }
  var predicate: String? { "stops \(node) gracefully" }
  var nodeDown: NodeID? { node }
  var grace: Nanoseconds? { period }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    Self(node: node, period: occasion.values[period.name])
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    Self(node: node, period: script.values[period.name])
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [(Self.period.name, .duration(period))])
  }

  func begin(in world: inout some FaultTarget) { world.stop(node, within: period) }

  func end(in world: inout some FaultTarget) throws(InvariantViolation) { try world.restart(node) }
}

extension FaultKind {
  /// A node gets SIGTERM, and SIGKILL after a grace period.
  public static let gracefulStop: FaultKind = FaultKind(GracefulStopFault.self)
}
