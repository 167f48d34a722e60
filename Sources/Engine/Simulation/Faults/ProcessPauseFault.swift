import Determinism
import ProtocolKit

/// The processes of a node stand still while its kernel works.
struct ProcessPauseFault: HostFaultType {
  static let name: String = "process-pause"
  static let key: UInt64 = 80
  static let evidence: HostEffect = .processPauses
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.pauses, .blocksWork, .instantMatters]
  static let usualLength: Nanoseconds? = nil
  static let keys: [FaultParameter] = []
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A node's processes stop while its kernel keeps working, as in a GC pause or under SIGSTOP.",
    semantics:
      "The kernel accepts connections up to the backlog, buffers and acknowledges data, and "
      + "answers keep-alives. Clocks keep running, so timers fire late. If the node is down, the "
      + "pause waits for a process, at most until the fault ends. A crash ends the pause.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .pauseProcesses }
  var description: String { "pause of the processes of \(node)" }
  var predicate: String? { "pauses the processes of \(node)" }
}

extension FaultKind {
  /// The processes of a node stand still while its kernel works.
  public static let processPause: FaultKind = FaultKind(ProcessPauseFault.self)
}
