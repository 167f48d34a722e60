public import ProtocolKit

/// Makes a sector unreadable until it is written again.
public struct LatentSectorErrorFault: SectorFaultType {
  static let name = "latent-sector-error"
  static let key: UInt64 = 26
  static let evidence = FaultEvidence.Effect.sectorsUnreadable
  static let scripted: [FaultParameter] = [
    .victim,
    .place("which sector, modulo the amount written so far"),
  ]
  static let guide = FaultGuide(
    summary:
      "One sector of a node's disk is unreadable until it is rewritten.",
    semantics:
      "Requires the sector model (disk: { model: \"sectors\" }). The error surfaces when "
      + "recovery reads the journal, or on a partial write to the sector, which fails the next "
      + "fsync. If recovery finds durable records unreadable, the node refuses to start and "
      + "counts as down from then on.")

  /// The victim.
  public let node: NodeID
  /// Which sector, as a number that is taken modulo the sectors written so far.
  public let place: UInt64

  /// The fault in words.
  public var description: String { "a sector of \(node) becomes unreadable" }

  var disturbance: DiskDisturbance { .unreadable(place: place) }

  /// Creates the fault of a node.
  public init(node: NodeID, place: UInt64) {
    self.node = node
    self.place = place
  }
}

extension Fault {
  /// A sector of a disk cannot be read any more.
  public static func latentSectorError(_ fault: LatentSectorErrorFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A sector of a disk cannot be read any more.
  public static let latentSectorError = FaultKind(LatentSectorErrorFault.self)
}
