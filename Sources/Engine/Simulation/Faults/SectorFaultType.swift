import Determinism
import ProtocolKit

/// A kind that damages one place of its victim's disk for good.
protocol SectorFaultType: NodeFaultType {
  /// Which place, as a number that is taken modulo what has been written so far.
  var place: UInt64 { get }
  /// What the disk suffers.
  var disturbance: DiskDisturbance { get }
  /// Creates the fault of a victim.
  init(node: NodeID, place: UInt64)
}

extension SectorFaultType {
  static var layer: FaultLayer { .disk }
  static var needsSectors: Bool { true }

  /// A node that finds the damage refuses to start, so it counts against `max_down`.
  var nodeDown: NodeID? { node }

  var isLasting: Bool { true }

  static func draw(at node: NodeID, on occasion: FaultOccasion, by draw: Draw) -> Self {
    Self(node: node, place: draw.below(UInt64(FaultParameter.placeBound)))
  }

  static func script(at node: NodeID, as script: FaultScript) -> Self {
    let place: Int64 = script.values["place"]
    return Self(node: node, place: UInt64(place))
  }

  func scripted(lasting span: Nanoseconds) -> ScriptedValues {
    scripted(with: [("place", .integer(Int64(place)))])
  }

  func begin(in world: inout some FaultTarget) { world.disturbDisk(of: node, by: disturbance) }

  func end(in world: inout some FaultTarget) { world.relieveDisk(of: node, from: disturbance) }
}
