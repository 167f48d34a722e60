public import ProtocolKit

/// A machine loses power and never returns, so the others must clean up after it.
public struct DeathFault: PlainNodeFaultType {
  static let name: String = "death"
  /// Drawn before all other kinds: behind them, the budget would hardly ever have room for it.
  static let key: UInt64 = 0
  static let evidence: FaultEvidence.Effect = .powerLosses
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.endsProcesses, .losesPower, .countsAsDown]
  static let isPermanent: Bool = true
  static let guide: FaultGuide = FaultGuide(
    summary: "A server or client fails permanently: it stays down after the faults heal.",
    semantics: """
      It is a power loss without a restart, so the keys "lasts" and "for" are ignored. A dead \
      server counts towards faults.max_down for the rest of the run. Random deaths also spare a \
      majority of each group of servers, and at least half of the clients. A dead client's pending \
      operations never complete, and only the survivors must make progress.
      """)

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "death of \(node)" }

  var nodeDown: NodeID? { node }
  var isLasting: Bool { true }
  var predicate: String? { "stops \(node) permanently" }

  /// Creates the death of a node.
  public init(node: NodeID) {
    self.node = node
  }

  func begin(in world: inout some FaultTarget) {
    world.crash(node, losingPower: true)
    world.preventRestart(of: node)
  }

  func end(in world: inout some FaultTarget) {}
}

extension Fault {
  /// A machine fails permanently.
  public static func death(_ fault: DeathFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A machine fails permanently.
  public static let death: FaultKind = FaultKind(DeathFault.self)
}
