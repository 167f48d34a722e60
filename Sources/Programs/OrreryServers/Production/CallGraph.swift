import Determinism
import OrreryTCP
import ProtocolKit

/// Which nodes call which, as far as the traffic of a run has shown.
struct CallGraph {
  struct Link: Equatable {
    let caller: NodeID
    let server: NodeID
    let port: UInt16
  }

  private static let firstEphemeralPort: UInt16 = 32_768
  private static let mostLinks: Int = 1_024

  private(set) var links: [Link] = []
  private(set) var httpLinks: [Link] = []
  private(set) var datagramUsers: [NodeID] = []

  /// Takes in a segment; returns its link, unless it is a datagram or nothing tells which end is the server.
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

  /// Whether a role is there to be called, as a database or a broker is; any other is an application.
  ///
  /// One that serves HTTP to the clients alone is the application under test.
  func isDependency(_ role: Int, in cluster: Cluster) -> Bool {
    let outer: [Link] = links.filter { cluster[$0.caller].role != cluster[$0.server].role }
    return !outer.contains { cluster[$0.caller].role == role }
      && outer.contains {
        cluster[$0.server].role == role && !(cluster[$0.caller].isClient && httpLinks.contains($0))
      }
  }
}
