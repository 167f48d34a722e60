public import ProtocolKit

/// Fills a disk: sectors never written before cannot be written.
///
/// A sync that needs one fails, and the process stops unless the protocol says otherwise.
public struct FullDiskFault: PlainNodeFaultType {
  static let name = "full-disk"
  static let key: UInt64 = 22
  static let evidence = FaultEvidence.Effect.syncsWithoutRoom
  static let layer: FaultLayer = .disk
  static let timing: FaultTiming = .whenMet
  static let traits: [FaultTrait] = [
    .countsAsDown, .blocksWork, .damagesFiles, .instantMatters, .masksOtherBugs,
  ]
  static let needsSectors = true
  static let guide = FaultGuide(
    summary:
      "A disk is full: an fsync that needs a new sector fails (ENOSPC).",
    semantics: """
      A system written in Swift needs disk: { model: "sectors" } for this fault; real servers do \
      not. Sectors that were already written can be overwritten, and an fsync that fails still \
      writes those. Data for which there was no space is lost if the process ends. When the fault \
      ends there is space again, and the node restarts if the error had stopped it. On a real \
      server it is the write that fails, not the fsync.
      """)

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "the disk of \(node) is full" }

  var nodeDown: NodeID? { node }

  /// Creates the fault of a node.
  public init(node: NodeID) {
    self.node = node
  }

  func begin(in world: inout some FaultTarget) {
    world.disturbDisk(of: node, by: .full)
  }

  func end(in world: inout some FaultTarget) throws(InvariantViolation) {
    world.relieveDisk(of: node, from: .full)
    try world.startAgain(node)
  }
}

extension Fault {
  /// A disk has no room for more.
  public static func fullDisk(_ fault: FullDiskFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A disk has no room for more.
  public static let fullDisk = FaultKind(FullDiskFault.self)
}
