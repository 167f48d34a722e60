import Determinism
import ProtocolKit

/// A kind of fault that the operating system of one node carries out.
protocol HostFaultType: NodeFaultType {
  /// The keys of a script besides the victim; a profile has the same but for `pick`, which is drawn.
  static var keys: [FaultParameter] { get }
  /// The values of those keys.
  var values: ParameterValues { get }
  /// What the node is to do.
  var action: HostFault { get }
  /// Creates the fault of a victim.
  init(node: NodeID, values: ParameterValues)
}

extension HostFaultType {
  static var needsHosts: Bool { true }
  static var usualLength: Nanoseconds? { .seconds(5) }
  static var drawn: [FaultParameter] { keys.filter { $0 != .pick } }
  static var scripted: [FaultParameter] { [.victim] + keys }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    let pick: ScriptedValues = [("pick", .integer(Int64(draw.below(1_000_000))))]
    let said: ScriptedValues = occasion.values.said + (keys.contains(.pick) ? pick : [])
    return Self(node: node, values: ParameterValues(said, of: keys))
  }

  static func script(at node: NodeID, as script: FaultScript) throws(FaultComplaint) -> Self {
    try refuseEmpty(script.values)
    let said: ScriptedValues = script.values.said.filter { $0.name != FaultParameter.victim.name }
    return Self(node: node, values: ParameterValues(said, of: keys))
  }

  static func validate(_ draft: FaultDraft) throws(FaultComplaint) { try refuseEmpty(draft.values) }

  private static func refuseEmpty(_ values: ParameterValues) throws(FaultComplaint) {
    let empties: [ParameterValue] = [.text(""), .names([]), .nodes([])]
    guard let name = values.said.first(where: { empties.contains($0.value) })?.name else { return }
    throw FaultComplaint(message: "\(name) must not be empty", parameter: name)
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues { scripted(with: values.said) }

  func begin(in world: inout some FaultTarget) { world.begin(action, at: node) }

  func end(in world: inout some FaultTarget) { world.endHostFault() }

  var pick: UInt64 { UInt64(values[FaultParameter.pick.name] as Int64) }

  /// The connections that `FaultParameter.connections` describe.
  var connections: HostFault.Connections {
    let port: Int64? = values[optional: "port"]
    return HostFault.Connections(
      peers: values[optional: "peer"], port: port.map { UInt16($0) }, pick: pick)
  }

  /// The victim with the other end and the port, as far as they are given.
  var ends: String {
    let peers: String = connections.peers.map { " to \(NodeID.enumerate($0, with: "or"))" } ?? ""
    return "\(node)\(peers)\(connections.port.map { " on port \($0)" } ?? "")"
  }
}

extension FaultParameter {
  static let pick: FaultParameter = FaultParameter(
    "pick", as: .integer(0...999_999), absence: .standard(.integer(0), "0"),
    meaning: "a seed for the details that you do not set; change it to vary them")

  static let peer: FaultParameter = FaultParameter(
    "peer", as: .nodes, absence: .none("any"), meaning: "the nodes at the other end")

  /// The keys that choose a connection of the victim.
  static let connections: [FaultParameter] = [
    peer,
    FaultParameter(
      "port", as: .integer(1...65_535), absence: .none("any"), meaning: "the port at either end"),
    pick,
  ]

  /// The key that makes the steps of a rolling fault graceful stops.
  static let rollingGrace: FaultParameter = FaultParameter(
    "grace", as: .duration, absence: .none("none, so each server is killed"),
    meaning: "stops each real server gracefully, with this time from SIGTERM to SIGKILL")

  /// A key that takes any text.
  static func text(_ name: String, without absence: String, meaning: String) -> FaultParameter {
    FaultParameter(
      name, as: .name(noun: name, among: []), absence: .none(absence), meaning: meaning)
  }
}

extension Ratio {
  var perMillion: HostFault.PerMillion {
    UInt64(UInt128(numerator) * 1_000_000 / UInt128(denominator))
  }
}
