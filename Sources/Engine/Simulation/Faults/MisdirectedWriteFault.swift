public import ProtocolKit

/// Makes the next sync write one sector to the wrong place.
public struct MisdirectedWriteFault: SectorFaultType {
  static let name = "misdirected-write"
  static let key: UInt64 = 27
  static let evidence = FaultEvidence.Effect.sectorsMisdirected
  static let traits: [FaultTrait] = [.countsAsDown, .damagesFiles, .needsSimulatedNodes]
  static let scripted: [FaultParameter] = [
    .victim,
    .place("any number; it selects the misdirected sector and where it lands"),
  ]
  static let guide = FaultGuide(
    summary:
      "The disk writes one sector to the wrong location and reports success.",
    semantics: """
      A system written in Swift needs disk: { model: "sectors" } for this fault; real servers \
      cannot have it. It hits one sector of the next fsync during the fault: the intended sector \
      keeps its old content, and another is overwritten. If a restarting node finds synced records \
      corrupted, it refuses to start and stays down.
      """)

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
