import ProtocolKit

/// Kills a process right after a handler that reached a mark: between a promise and the disk.
///
/// The trigger is armed while the fault lasts. The process dies as in a crash, or its machine loses
/// power, and it starts again after a drawn time, even beyond the end of the fault.
public struct AimedCrashFault: AimedFaultType {
  static let name = "aimed-crash"
  static let key: UInt64 = 52
  static let evidence = FaultEvidence.Effect.aimedCrashes
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.endsProcesses]
  static let drawn =
    Aim.parameters + [
      FaultParameter("down", as: .span, meaning: "the range of the downtime"),
      FaultParameter(
        "power", as: .flag, absence: .standard(.flag(false), "false"),
        meaning: "whether unsynced records are lost too"),
    ]
  static let guide = FaultGuide(
    summary: """
      A process crashes right after it has handled an event in which it reached a mark, and \
      restarts after a random time.
      """,
    semantics: """
      During the fault, a process that reaches the mark crashes with the given probability. The \
      process first finishes that event and sends its messages. With power: true, the crash is a \
      power loss. The downtime may outlast the fault, and does not count towards faults.max_down. \
      Nothing happens if the mark is not reached.
      """)

  /// When a process dies, and for how long.
  public let aim: Aim

  /// The fault in words.
  public var description: String {
    "\(aim.deed == .crash ? "crashes" : "power losses") aimed at \(aim.mark)"
  }

  /// Creates a crash or power loss aimed at a mark.
  public init(aim: Aim) {
    self.aim = aim
  }

  init(_ values: ParameterValues, nodes: [NodeID]) {
    let losesPower: Bool = values["power"]
    aim = Aim(
      mark: values["after"], nodes: nodes, probability: values["probability"],
      deed: losesPower ? .powerLoss : .crash, lasts: values["down"])
  }

  var deedValues: ScriptedValues {
    [("down", .span(aim.lasts)), ("power", .flag(aim.deed == .powerLoss))]
  }

  var predicate: String? {
    let what = aim.deed == .crash ? "crashes" : "cuts the power of"
    return "\(what) \(NodeID.enumerate(aim.nodes, with: "or")) right after \(aim.mark)"
  }
}

extension Fault {
  /// A process dies right after it reached a mark.
  public static func aimedCrash(_ fault: AimedCrashFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A process dies right after it reached a mark.
  public static let aimedCrash = FaultKind(AimedCrashFault.self)
}
