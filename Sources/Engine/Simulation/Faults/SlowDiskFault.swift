import Determinism
public import ProtocolKit

/// Makes a disk slow: syncs that begin meanwhile take a multiple of their time.
public struct SlowDiskFault: NodeFaultType {
  static let name = "slow-disk"
  static let key: UInt64 = 20
  static let evidence = FaultEvidence.Effect.syncsSlowed
  static let layer: FaultLayer = .disk
  static let traits: [FaultTrait] = [.delaysReplies]
  private static let factorParameter = FaultParameter(
    "factor", as: .integer(2...1_000), absence: .standard(.integer(10), "10"),
    meaning: "the latency multiplier; a random fault draws it between 2 and this")
  static let drawn = [factorParameter]
  static let scripted: [FaultParameter] = [.victim, factorParameter]
  static let guide = FaultGuide(
    summary:
      "Every fsync of a node's journal takes several times as long.",
    semantics:
      "The latency of each fsync that starts during the fault is multiplied; if faults "
      + "overlap, the largest factor applies. An fsync already in progress, memory, links and "
      + "clocks are unaffected, and nothing is lost.")

  /// The victim.
  public let node: NodeID
  /// How many times as long a sync takes.
  public let factor: Int64

  /// The fault in words.
  public var description: String { "syncs of \(node) take \(factor) times as long" }

  /// Creates the fault of a node.
  public init(node: NodeID, factor: Int64) {
    self.node = node
    self.factor = factor
  }

  /// Draws a factor from two up to a bound.
  static func sample(at node: NodeID, factorMost: Int64, by draw: Draw) -> SlowDiskFault {
    SlowDiskFault(node: node, factor: 2 + Int64(draw.below(UInt64(factorMost - 1))))
  }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    sample(at: node, factorMost: occasion.values["factor"], by: draw)
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    Self(node: node, factor: script.values["factor"])
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [("factor", .integer(factor))])
  }

  func begin(in world: inout some FaultTarget) {
    world.disturbDisk(of: node, by: .slow(factor: factor))
  }

  func end(in world: inout some FaultTarget) {
    world.relieveDisk(of: node, from: .slow(factor: factor))
  }
}

extension Fault {
  /// A disk takes longer for every sync.
  public static func slowDisk(_ fault: SlowDiskFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A disk takes longer for every sync.
  public static let slowDisk = FaultKind(SlowDiskFault.self)
}
