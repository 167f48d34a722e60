import Determinism
import ProtocolKit

/// The links of a node have little bandwidth.
struct ThrottleFault: NodeFaultType {
  static let name: String = "throttle"
  static let key: UInt64 = 68
  static let evidence: HostEffect = .segmentsThrottled
  static let layer: FaultLayer = .traffic
  static let traits: [FaultTrait] = [.delaysReplies]
  static let needsHosts: Bool = true
  static let drawn: [FaultParameter] = [
    .peer,
    FaultParameter(
      "bytes_per_second", as: .integer(1...1_000_000_000_000),
      meaning: "the bandwidth of each direction of each link"),
  ]
  static let scripted: [FaultParameter] = [.victim] + drawn
  static let guide: FaultGuide = FaultGuide(
    summary:
      "The links of a node have a limited bandwidth, so that transfers are slow and delay each "
      + "other.",
    semantics:
      "Segments leave in order, each after the one before. One that would wait for more than a "
      + "second is dropped, as by a router with a full queue. Of several limits the lowest holds. "
      + "For a limit that never ends, set network.bandwidth.")

  let node: NodeID
  let peers: [NodeID]
  let rate: Int64

  var description: String { "throttle of \(node) to \(rate) bytes/s" }
  var predicate: String? { "limits the links of \(node) to \(rate) bytes a second" }

  private init(node: NodeID, values: ParameterValues, in cluster: ClusterShape) {
    (self.node, rate) = (node, values["bytes_per_second"])
    peers = values[optional: "peer"] ?? cluster.nodes(apartFrom: [node])
  }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    Self(node: node, values: occasion.values, in: occasion.cluster)
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    Self(node: node, values: script.values, in: script.cluster)
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [("peer", .nodes(peers)), ("bytes_per_second", .integer(rate))])
  }

  func begin(in world: inout some FaultTarget) {
    for (from, to) in directions { world.throttle(from: from, to: to, at: rate) }
  }

  func end(in world: inout some FaultTarget) {
    for (from, to) in directions { world.unthrottle(from: from, to: to, at: rate) }
  }

  private var directions: [(NodeID, NodeID)] { peers.flatMap { [(node, $0), ($0, node)] } }
}

extension FaultKind {
  /// The links of a node have little bandwidth.
  public static let throttle: FaultKind = FaultKind(ThrottleFault.self)
}
