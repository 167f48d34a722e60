public import ProtocolKit

/// Turns one bit of a disk over, for good.
public struct BitRotFault: SectorFaultType {
  static let name = "bit-rot"
  static let key: UInt64 = 25
  static let evidence = FaultEvidence.Effect.bitsFlipped
  static let traits: [FaultTrait] = [.countsAsDown, .damagesFiles]
  static let scripted: [FaultParameter] = [
    .victim,
    .place("any number; it selects one of the bits written so far"),
  ]
  static let guide = FaultGuide(
    summary:
      "One bit on a node's disk flips silently.",
    semantics: """
      A system written in Swift needs disk: { model: "sectors" } for this fault; real servers do \
      not. The flip can hit any bit of any sector written so far; the page cache and the running \
      process do not see it. If a node written in Swift restarts and finds synced records \
      corrupted, it refuses to start and stays down.
      """)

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
