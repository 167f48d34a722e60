import Determinism
public import ProtocolKit

/// Stops a wall clock, and the monotonic clock as well if asked to.
public struct ClockFreezeFault: NodeFaultType {
  static let name = "clock-freeze"
  static let key: UInt64 = 47
  static let evidence = FaultEvidence.Effect.clockFreezes
  static let layer: FaultLayer = .clock
  static let traits: [FaultTrait] = [.delaysReplies]
  private static let both = FaultParameter(
    "both", as: .flag, absence: .standard(.flag(false), "false"),
    meaning: "whether the monotonic clock stops too")
  static let drawn = [both]
  static let scripted: [FaultParameter] = [.victim, both]
  static let guide = FaultGuide(
    summary:
      "A wall clock stops; the monotonic clock keeps running unless it is frozen too.",
    semantics: """
      The wall clock shows the same time during the fault and then resumes from there. It lags \
      until the chaos phase ends or time synchronisation corrects it. With both: true, the \
      monotonic clock stops too, so no timer expires during the fault; that clock never makes up \
      the lost time. Messages are still delivered and handled.
      """)

  /// The victim.
  public let node: NodeID
  /// Whether the monotonic clock stands still as well.
  public let includesMonotonic: Bool

  /// The fault in words.
  public var description: String {
    "\(includesMonotonic ? "both clocks" : "the wall clock") of \(node) \(includesMonotonic ? "stand" : "stands") still"
  }

  /// Creates a freeze.
  public init(node: NodeID, includesMonotonic: Bool) {
    self.node = node
    self.includesMonotonic = includesMonotonic
  }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    Self(node: node, includesMonotonic: occasion.values["both"])
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    Self(node: node, includesMonotonic: script.values["both"])
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [("both", .flag(includesMonotonic))])
  }

  var leavesTraces: Bool { true }

  func begin(in world: inout some FaultTarget) {
    world.freezeClocks(of: node, includingMonotonic: includesMonotonic)
  }

  func end(in world: inout some FaultTarget) {
    world.thawClocks(of: node, includingMonotonic: includesMonotonic)
  }
}

extension Fault {
  /// A clock stands still.
  public static func clockFreeze(_ fault: ClockFreezeFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A clock stands still.
  public static let clockFreeze = FaultKind(ClockFreezeFault.self)
}
