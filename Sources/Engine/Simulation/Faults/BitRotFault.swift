public import ProtocolKit

/// Turns one bit of a disk over, for good.
public struct BitRotFault: SectorFaultType {
  static let name = "bit-rot"
  static let key: UInt64 = 25
  static let evidence = FaultEvidence.Effect.bitsFlipped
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

  var disturbance: DiskDisturbance { .rot(place: place) }

  /// Creates the fault of a node.
  public init(node: NodeID, place: UInt64) {
    self.node = node
    self.place = place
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
