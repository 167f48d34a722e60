public import ProtocolKit

/// Makes a process stand still, like a garbage collection or a suspended virtual machine.
///
/// No handler runs. Arriving messages wait in the inbox up to its bound; further ones are lost.
/// Clocks run on, so timers that fall due meanwhile fire late, right after the pause.
public struct PauseFault: PlainNodeFaultType {
  static let name = "pause"
  static let key: UInt64 = 4
  static let evidence = FaultEvidence.Effect.eventsPaused
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.pauses, .blocksWork, .instantMatters]
  static let drawn = [FaultScope.parameter]
  static let guide = FaultGuide(
    summary:
      "A process is suspended while its clocks keep running; messages queue in a bounded "
      + "inbox and timers fire late.",
    semantics: """
      The process handles no event. Arriving messages queue up to limits.inbox; further ones are \
      dropped. Timers that expire during the pause fire right after it. An fsync in progress \
      completes on time but is reported late. Nothing in memory or on disk is lost.
      """)

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "pause \(node)" }

  /// Creates the pause of a node.
  public init(node: NodeID) {
    self.node = node
  }

  static func validate(_ draft: FaultDraft) throws(FaultComplaint) {
    try FaultScope.validate(draft, countsAsDown: false)
  }

  var predicate: String? { "pauses \(node)" }

  func begin(in world: inout some FaultTarget) {
    world.pause(node)
  }

  func end(in world: inout some FaultTarget) {
    world.resume(node)
  }
}

extension Fault {
  /// A process stands still.
  public static func pause(_ fault: PauseFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A process stands still.
  public static let pause = FaultKind(PauseFault.self)
}
