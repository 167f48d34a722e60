import Determinism
public import ProtocolKit

/// Turns one bit of a disk over, for good.
public struct BitRotFault: NodeFaultType {
  static let name = "bit-rot"
  static let key: UInt64 = 25
  static let evidence = FaultEvidence.Effect.bitsFlipped
  static let needsSectors = true
  static let scripted: [FaultParameter] = [
    .victim,
    .place("which bit, modulo the amount written so far"),
  ]
  static let guide = FaultGuide(
    summary:
      "One bit on a node's disk flips silently.",
    semantics:
      "Requires the sector model (disk: { model: \"sectors\" }). It can hit any bit of any "
      + "sector written so far; the page cache and the running process do not see it. If "
      + "recovery finds durable records corrupted, the node refuses to start and counts as down "
      + "from then on.")

  /// The victim.
  public let node: NodeID
  /// Which bit, as a number that is taken modulo the bits written so far.
  public let place: UInt64

  /// The fault in words.
  public var description: String { "a bit on the disk of \(node) turns over" }

  var nodeDown: NodeID? { node }

  var isLasting: Bool { true }

  /// Creates the fault of a node.
  public init(node: NodeID, place: UInt64) {
    self.node = node
    self.place = place
  }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    Self(node: node, place: draw.below(UInt64(FaultParameter.placeBound)))
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    let place: Int64 = script.values["place"]
    return Self(node: node, place: UInt64(place))
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [("place", .integer(Int64(place)))])
  }

  func begin(in world: inout some FaultTarget) {
    world.disturbDisk(of: node, by: .rot(place: place))
  }

  func end(in world: inout some FaultTarget) {
    world.relieveDisk(of: node, from: .rot(place: place))
  }
}

extension Fault {
  /// A bit on a disk turns over.
  public static func bitRot(_ fault: BitRotFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A bit on a disk turns over.
  public static let bitRot = FaultKind(BitRotFault.self)
}
