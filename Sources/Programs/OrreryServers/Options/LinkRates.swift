import ProtocolKit
import Scenarios
import Simulation

/// The bandwidth that a scenario gives its links.
struct LinkRates: Sendable {
  private let usual: Bandwidth?
  private let exceptions: [LinkException]

  init(in world: Scenario.World) {
    (usual, exceptions) = (world.links.bandwidth, world.linkExceptions)
  }

  /// Bytes per second; nil for an unlimited link.
  ///
  /// A short queue counts as a slower link, so that it has room for a few segments.
  func rate(from: NodeID, to: NodeID) -> Int64? {
    let exception: LinkException? = exceptions.last { $0.from.contains(from) && $0.to.contains(to) }
    return (exception.map(\.conditions.bandwidth) ?? usual).map { bandwidth in
      min(bandwidth.bytesPerSecond, bandwidth.queueBytes.map { 50 * $0 } ?? .max)
    }
  }
}
