public import ProtocolKit

/// Gives a server a twin: two honest copies that act under one identity, as after a bad restore.
///
/// The simplest Byzantine fault: neither copy lies, but together they contradict themselves.
/// Bano et al., "Twins: BFT systems made robust", 2022.
public struct TwinsFault: PlainNodeFaultType {
  static let name = "twins"
  static let key: UInt64 = 51
  static let evidence = FaultEvidence.Effect.messagesToTwins
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.needsSimulatedNodes]
  static let isPromised = false
  static let guide = FaultGuide(
    summary: """
      A server runs as two copies with one identity, which most protocols are not designed to \
      survive.
      """,
    semantics: """
      The running process is cloned with its journal and timers. Each message to that identity \
      reaches one copy at random, and both reply under the same name. Invariants observe only the \
      original, because the copies contradict each other by design. They still check what the two \
      copies do to the rest of the cluster. Pauses and slow-node faults hit both copies. A crash \
      or the end of the fault removes the clone. Other nodes, links and clocks are unaffected, and \
      clients are never cloned.
      """)

  /// The victim.
  public let node: NodeID

  /// The fault in words.
  public var description: String { "a twin of \(node)" }

  /// Creates the twin of a server.
  public init(node: NodeID) {
    self.node = node
  }

  func begin(in world: inout some FaultTarget) {
    world.addTwin(of: node)
  }

  func end(in world: inout some FaultTarget) {
    world.removeTwin(of: node)
  }
}

extension Fault {
  /// A server acts as two.
  public static func twins(_ fault: TwinsFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// A server acts as two.
  public static let twins = FaultKind(TwinsFault.self)
}
