public import ProtocolKit

/// Lets losses of power tear a sector: its front is new, the rest is old.
public struct TornWriteFault: PlainNodeFaultType {
  static let name = "torn-write"
  static let key: UInt64 = 24
  static let evidence = FaultEvidence.Effect.sectorsTorn
  static let layer: FaultLayer = .disk
  static let needsSectors = true
  static let guide = FaultGuide(
    summary:
      "A power loss interrupts a sector write: the start of the sector is new, the rest is "
      + "old.",
    semantics: """
      A system written in Swift needs disk: { model: "sectors" } for this fault; real servers do \
      not. The fault causes no power loss itself, so combine it with "power-loss". Each power loss \
      during the fault tears one unsynced sector, if there is one. As in any power loss, a random \
      subset of the other unsynced sectors survives. Synced data is unaffected.
      """)

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "a power loss at \(node) would tear a sector" }

  /// Creates the fault of a node.
  public init(node: NodeID) {
    self.node = node
  }

  var leavesTraces: Bool { true }

  func begin(in world: inout some FaultTarget) {
    world.disturbDisk(of: node, by: .torn)
  }

  func end(in world: inout some FaultTarget) {
    world.relieveDisk(of: node, from: .torn)
  }
}

extension Fault {
  /// A loss of power tears a sector.
  public static func tornWrite(_ fault: TornWriteFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A loss of power tears a sector.
  public static let tornWrite = FaultKind(TornWriteFault.self)
}
