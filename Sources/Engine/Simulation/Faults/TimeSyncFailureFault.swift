public import Determinism
public import ProtocolKit

/// Keeps a node from synchronising its wall clock, or makes it follow a false source.
public struct TimeSyncFailureFault: NodeFaultType {
  static let name = "time-sync-failure"
  static let key: UInt64 = 50
  static let evidence = FaultEvidence.Effect.clockSyncsSpoilt
  static let layer: FaultLayer = .clock
  static let drawn = [
    FaultParameter(
      "false_by", as: .duration, absence: .none("no source answers"),
      meaning: "the largest offset of the wrong source, in either direction")
  ]
  static let scripted: [FaultParameter] = [
    .victim,
    FaultParameter(
      "false_by", as: .signedDuration, absence: .none("no source answers"),
      meaning: "the offset of the wrong source"),
  ]
  static let guide = FaultGuide(
    summary:
      "A node's time synchronisation stops, or follows a wrong source.",
    semantics: """
      Without false_by, the node's time daemon (as in NTP) gets no answer, and the wall clock \
      drifts freely. With false_by, the daemon steers the wall clock towards a time that is wrong \
      by a fixed offset. After the fault, the next synchronisation corrects the clock. The fault \
      has no effect without clocks.sync.
      """)

  /// The victim.
  public let node: NodeID
  /// How far the source is off; nil when none answers.
  public let falseBy: Nanoseconds?

  /// The fault in words.
  public var description: String {
    falseBy.map { "\(node) synchronises with a source that is off by \($0)" }
      ?? "\(node) cannot synchronise its wall clock"
  }

  /// Creates a failure of time synchronisation.
  public init(node: NodeID, falseBy: Nanoseconds?) {
    self.node = node
    self.falseBy = falseBy
  }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    let most: Nanoseconds? = occasion.values[optional: "false_by"]
    return Self(node: node, falseBy: most.map { draw.between(.zero - $0, $0) })
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    Self(node: node, falseBy: script.values[optional: "false_by"])
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted() + (falseBy.map { [("false_by", .duration($0))] } ?? [])
  }

  var leavesTraces: Bool { true }

  func begin(in world: inout some FaultTarget) {
    world.spoilSync(of: node, offBy: falseBy)
  }

  func end(in world: inout some FaultTarget) {
    world.restoreSync(of: node, offBy: falseBy)
  }
}

extension Fault {
  /// Time synchronisation fails.
  public static func timeSyncFailure(_ fault: TimeSyncFailureFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// Time synchronisation fails.
  public static let timeSyncFailure = FaultKind(TimeSyncFailureFault.self)
}
