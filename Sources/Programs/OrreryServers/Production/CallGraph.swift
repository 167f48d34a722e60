import Determinism
import OrreryTCP
import ProtocolKit

/// Records which nodes call which, as far as the traffic of a run has shown.
struct CallGraph {
  /// A caller's use of one TCP port of a server, over any number of connections.
  struct Link: Equatable {
    let caller: NodeID
    let server: NodeID
    let port: UInt16
  }

  /// Linux gives outgoing connections ports from this one on, so a lower port is taken to be a server's.
  private static let firstEphemeralPort: UInt16 = 32_768
  /// How many links are recorded, which bounds the cost of searching them for each segment.
  private static let mostLinks: Int = 1_024

  private(set) var links: [Link] = []
  /// The links on which a request of HTTP/1 has been seen.
  private(set) var httpLinks: [Link] = []
  /// The nodes that have sent a UDP datagram, or been sent one.
  private(set) var datagramUsers: [NodeID] = []

  /// Records a segment and returns its link; nil for a datagram, or if nothing tells which end is the server.
  mutating func link(of segment: Segment, from sender: NodeID) -> Link? {
    let recipient: NodeID = segment.recipient
    guard segment.kind.hasPorts else { return nil }
    guard segment.kind != .datagram else {
      datagramUsers += [sender, recipient].filter { !datagramUsers.contains($0) }
      return nil
    }
    let forth: Link = Link(caller: sender, server: recipient, port: segment.destination.port)
    let back: Link = Link(caller: recipient, server: sender, port: segment.source.port)
    if let known = links.first(where: { $0 == forth || $0 == back }) { return known }
    // The handshakes of the boot were not seen.
    let new: Link? =
      segment.kind == .syn ? forth : [forth, back].first { $0.port < Self.firstEphemeralPort }
    guard let new, links.count < Self.mostLinks else { return nil }
    links.append(new)
    return new
  }

  mutating func noteHTTP(on link: Link) {
    if !httpLinks.contains(link) { httpLinks.append(link) }
  }

  func calls(_ node: NodeID) -> Bool { links.contains { $0.caller == node } }

  func isCalled(_ node: NodeID) -> Bool { links.contains { $0.server == node } }

  /// Whether a role is called by other roles and calls none, as a database or a broker; any other role is an
  /// application.
  ///
  /// A role that only serves HTTP to the clients is the application under test, and so no dependency.
  func isDependency(_ role: Int, in cluster: Cluster) -> Bool {
    let outer: [Link] = links.filter { cluster[$0.caller].role != cluster[$0.server].role }
    return !outer.contains { cluster[$0.caller].role == role }
      && outer.contains {
        cluster[$0.server].role == role && !(cluster[$0.caller].isClient && httpLinks.contains($0))
      }
  }
}
