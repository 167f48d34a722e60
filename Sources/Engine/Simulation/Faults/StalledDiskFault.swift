public import ProtocolKit

/// Makes a disk stand still: no sync ends before the fault does.
public struct StalledDiskFault: PlainNodeFaultType {
  static let name = "stalled-disk"
  static let key: UInt64 = 21
  static let evidence = FaultEvidence.Effect.syncsStalled
  static let layer: FaultLayer = .disk
  static let traits: [FaultTrait] = [.blocksWork, .delaysReplies, .instantMatters]
  static let guide = FaultGuide(
    summary:
      "Every fsync of a node's journal hangs until the fault ends.",
    semantics:
      "An fsync that would complete during the fault completes when the fault ends. The "
      + "process keeps running and can write; a power loss in that time drops the unsynced "
      + "records. Links and clocks are unaffected.")

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "the disk of \(node) stands still" }

  /// Creates the fault of a node.
  public init(node: NodeID) {
    self.node = node
  }

  func begin(in world: inout some FaultTarget) {
    world.disturbDisk(of: node, by: .stalled)
  }

  func end(in world: inout some FaultTarget) {
    world.relieveDisk(of: node, from: .stalled)
  }
}

extension Fault {
  /// A disk ends no sync.
  public static func stalledDisk(_ fault: StalledDiskFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A disk ends no sync.
  public static let stalledDisk = FaultKind(StalledDiskFault.self)
}
