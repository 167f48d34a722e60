import ProtocolKit

/// An operator's command runs on a node.
struct CommandFault: HostFaultType {
  static let name: String = "command"
  static let key: UInt64 = 62
  static let evidence: HostEffect = .commandsRun
  static let layer: FaultLayer = .processes
  static let timing: FaultTiming = .atBeginning
  static let traits: [FaultTrait] = [.hasSequel]
  static let keys: [FaultParameter] = [
    FaultParameter(
      "command", as: .names(noun: "word", among: []), meaning: "the program and its arguments")
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "An operator's command, such as a promotion, runs on a node beside its server.",
    semantics:
      "As with docker exec, it has the node's files, network, user and variables, and its "
      + "output goes to the node's log. If the node is down, the command waits for its start, at "
      + "most until the fault ends. A command that fails is not a finding, and does not count as "
      + "evidence. What a command has changed stays after the faults heal.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .command(values["command"]) }
  var description: String { "command on \(node)" }
  var predicate: String? {
    "runs \((values["command"] as [String]).joined(separator: " ")) on \(node)"
  }
}

extension FaultKind {
  /// An operator's command runs on a node.
  public static let command: FaultKind = FaultKind(CommandFault.self)
}
