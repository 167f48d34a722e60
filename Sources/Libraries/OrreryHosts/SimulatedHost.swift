import ProtocolKit

/// One life of a host's process: its place in the cluster, its network and its disk.
///
/// Its clocks are the usual ones: `Date`, `ContinuousClock` and `Task.sleep` on Linux, `VirtualClock` everywhere.
public final class SimulatedHost: Sendable {
  /// Its name in endpoints and stories: `n1`, `n2` and so on, servers first.
  public let name: String
  /// Its place among the servers, or among the clients, from zero.
  public let index: Int
  /// How often it was started before.
  public let incarnation: Int
  /// The names of all servers.
  public let servers: [String]
  /// Datagrams and connections.
  public let network: SimulatedNetwork
  /// The files on its disk.
  public let files: SimulatedFiles
  /// The system of its distributed actors.
  public let actorSystem: SimulatedActorSystem

  let process: HostProcess

  init(_ process: HostProcess) {
    let servers: Int = process.world.program.servers
    let place: Int = process.node.denseIndex
    self.process = process
    (name, index) = ("\(process.node)", place < servers ? place : place - servers)
    (incarnation, self.servers) = (process.incarnation, (0..<servers).map { "\(NodeID($0))" })
    network = SimulatedNetwork(process)
    files = SimulatedFiles(process)
    actorSystem = SimulatedActorSystem(network)
  }

  /// Whether the chaos phase is over; a client can work until then, and make its final reads afterwards.
  public var hasHealed: Bool { process.world.hasHealed }
}
