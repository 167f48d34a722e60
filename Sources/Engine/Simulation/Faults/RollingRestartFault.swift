import Determinism
public import ProtocolKit

/// One step of a rolling restart: a server is shut down and started again.
///
/// A rolling restart is planned as one step for every server, in a drawn order.
public struct RollingRestartFault: FaultType {
  static let name = "rolling-restart"
  static let key: UInt64 = 44
  static let evidence = FaultEvidence.Effect.restarts
  static let layer: FaultLayer = .processes
  static let traits: [FaultTrait] = [.endsProcesses, .countsAsDown, .rolls]
  static let drawn = [FaultPlan.Entry.gap, .rollingGrace]
  static let scripted = [FaultPlan.Entry.steps, FaultPlan.Entry.gap, .rollingGrace]
  static let guide = FaultGuide(
    summary:
      "All servers restart one at a time, each after the previous one is back up.",
    semantics: """
      Each server crashes once, and its written records survive. A random fault takes the servers \
      in random order, and keeps each down for a time within "lasts". The key "gap" is the time \
      from one server's return to the next one's crash. All crashes are scheduled in advance, so \
      they do not wait for a server whose start is delayed by a pause. Restarts after the end of \
      the chaos phase are skipped.
      """)

  /// The victim.
  public let node: NodeID
  private(set) var grace: Nanoseconds?

  /// The fault in words.
  public var description: String { "rolling restart of \(node)" }

  var nodeDown: NodeID? { node }

  /// Creates the step of a server.
  public init(node: NodeID) {
    self.node = node
  }

  static func draw(_ occasion: FaultOccasion, by draw: Draw) -> [FaultPlan.Entry] {
    FaultPlan.Entry.rolling(occasion, by: draw, of: restart(by: occasion.values))
  }

  static func script(_ script: FaultScript) -> [FaultPlan.Entry] {
    FaultPlan.Entry.rolling(script, of: restart(by: script.values))
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    [("nodes", .nodes([node]))] + (grace.map { [("grace", .duration($0))] } ?? [])
  }

  private static func restart(by values: ParameterValues) -> (NodeID) -> Fault {
    { node in
      var step: Self = Self(node: node)
      step.grace = values[optional: "grace"]
      return .rollingRestart(step)
    }
  }

  var victims: [NodeID] { [node] }

  func begin(in world: inout some FaultTarget) {
    world.stop(node, within: grace)
  }

  func end(in world: inout some FaultTarget) throws(InvariantViolation) {
    try world.restart(node)
  }
}

extension Fault {
  /// All servers restart, one after the other.
  public static func rollingRestart(_ fault: RollingRestartFault) -> Fault { Fault(fault) }
}

extension FaultKind {
  /// All servers restart, one after the other.
  public static let rollingRestart = FaultKind(RollingRestartFault.self)
}
