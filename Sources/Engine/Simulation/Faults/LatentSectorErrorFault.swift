public import ProtocolKit

/// Makes a sector unreadable until it is written again.
public struct LatentSectorErrorFault: SectorFaultType {
  static let name = "latent-sector-error"
  static let key: UInt64 = 26
  static let evidence = FaultEvidence.Effect.sectorsUnreadable
  static let traits: [FaultTrait] = [.countsAsDown, .damagesFiles, .needsSimulatedNodes]
  static let scripted: [FaultParameter] = [
    .victim,
    .place("any number; it selects one of the sectors written so far"),
  ]
  static let guide = FaultGuide(
    summary:
      "One sector of a node's disk is unreadable until it is rewritten.",
    semantics: """
      A system written in Swift needs disk: { model: "sectors" } for this fault; real servers \
      cannot have it. The error shows when the node reads its journal at a restart. It also shows \
      after a write to only a part of the sector: the next fsync then fails. If a restarting node \
      cannot read synced records, it refuses to start and stays down.
      """)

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
