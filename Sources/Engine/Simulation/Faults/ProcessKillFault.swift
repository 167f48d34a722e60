import ProtocolKit

/// One process of a node is killed.
struct ProcessKillFault: HostFaultType {
  static let name: String = "process-kill"
  static let key: UInt64 = 61
  static let evidence: HostEffect = .processesKilled
  static let layer: FaultLayer = .processes
  static let timing: FaultTiming = .atFirstChance
  static let traits: [FaultTrait] = [.endsProcesses, .instantMatters]
  static let keys: [FaultParameter] = [
    .text("process", without: "any", meaning: "a text in the command line of the process"), .pick,
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "One process of a node gets SIGKILL, as from the OOM killer; the others keep running.",
    semantics: """
      The seed chooses the process. It favours child processes over the main process, and busy \
      processes over idle ones. If no process matches, the fault waits for one, at most until the \
      fault ends. If the main process dies, the node restarts like a container, which is not a \
      finding and does not count towards faults.max_down.
      """)

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .killProcess(matching: values[optional: "process"], pick: pick) }
  var description: String { "kill of a process of \(node)" }
  var predicate: String? { "kills one process of \(node)" }
}

extension FaultKind {
  /// One process of a node is killed.
  public static let processKill: FaultKind = FaultKind(ProcessKillFault.self)
}
