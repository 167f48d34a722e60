public import ProtocolKit

/// Makes the next sync write one sector to the wrong place.
public struct MisdirectedWriteFault: SectorFaultType {
  static let name = "misdirected-write"
  static let key: UInt64 = 27
  static let evidence = FaultEvidence.Effect.sectorsMisdirected
  static let scripted: [FaultParameter] = [
    .victim,
    .place("which sectors, from and to, modulo the amount written so far"),
  ]
  static let guide = FaultGuide(
    summary:
      "The disk writes one sector to the wrong location and reports success.",
    semantics:
      "Requires the sector model (disk: { model: \"sectors\" }). It hits one sector of the "
      + "next fsync during the fault: the intended sector keeps its old content, and another is "
      + "overwritten. If recovery finds durable records corrupted, the node refuses to start "
      + "and counts as down from then on.")

  /// The victim.
  public let node: NodeID
  /// Which of the sectors to write, and where to, as a number that is taken modulo both.
  public let place: UInt64

  /// The fault in words.
  public var description: String { "the disk of \(node) writes a sector to the wrong place" }

  var disturbance: DiskDisturbance { .misdirected(place: place) }

  /// Creates the fault of a node.
  public init(node: NodeID, place: UInt64) {
    self.node = node
    self.place = place
  }
}

extension Fault {
  /// A disk writes a sector to the wrong place.
  public static func misdirectedWrite(_ fault: MisdirectedWriteFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A disk writes a sector to the wrong place.
  public static let misdirectedWrite = FaultKind(MisdirectedWriteFault.self)
}
