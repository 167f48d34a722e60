import Determinism
import ProtocolKit

/// The processes of a node run out of file descriptors.
struct DescriptorExhaustionFault: HostFaultType {
  static let name: String = "fd-exhaustion"
  static let key: UInt64 = 82
  static let evidence: HostEffect = .descriptorsDenied
  static let layer: FaultLayer = .processes
  static let timing: FaultTiming = .whenMet
  static let traits: [FaultTrait] = [
    .blocksWork, .hitsNewConnections, .instantMatters, .masksOtherBugs,
  ]
  static let keys: [FaultParameter] = []
  static let guide: FaultGuide = FaultGuide(
    summary: "The processes of a node run out of file descriptors, as at RLIMIT_NOFILE.",
    semantics:
      "A call that would give a process more descriptors than it had when the fault began fails "
      + "with EMFILE, so closing one makes room for one. A failed accept leaves its connection "
      + "queued. A program that exits or cannot start for that reason is restarted, which is not "
      + "a finding.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .exhaust(.descriptors) }
  var description: String { "descriptor exhaustion at \(node)" }
  var predicate: String? { "leaves \(node) without free file descriptors" }
}

extension FaultKind {
  /// The processes of a node run out of file descriptors.
  public static let descriptorExhaustion: FaultKind = FaultKind(DescriptorExhaustionFault.self)
}
