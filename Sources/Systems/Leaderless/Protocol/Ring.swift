import Determinism
import ProtocolKit

/// Where keys live: a circle of hashes on which every server owns several places.
///
/// Karger and others, *Consistent Hashing and Random Trees* (1997), with virtual nodes and preference
/// lists as in DeCandia and others, *Dynamo* (2007), section 4.2. A pure function of names and counts.
struct Ring: Sendable {
  /// Who keeps the keys of one stretch of the circle.
  private struct Stretch: Sendable {
    /// Where it ends.
    let end: UInt64
    let replicas: [NodeID]
    let standIns: [NodeID]
  }

  private let stretches: [Stretch]

  /// Creates the ring of some servers, each at so many places.
  ///
  /// A key has its replicas on servers of distinct domains; who is in no domain is one alone.
  init(servers: [NodeID], domains: [[NodeID]], count: Int, places: Int) {
    let points = servers.flatMap { server in
      (0..<places).map { (hash: Self.hash(UInt64(server.index) + 1, UInt64($0)), server: server) }
    }.sorted { ($0.hash, $0.server) < ($1.hash, $1.server) }
    stretches = points.indices.map { first in
      let walk = points[first...] + points[..<first]
      var replicas: [NodeID] = []
      var standIns: [NodeID] = []
      for (_, server) in walk where !replicas.contains(server) && !standIns.contains(server) {
        let isApart = !replicas.contains { Self.share($0, server, in: domains) }
        if isApart, replicas.count < count {
          replicas.append(server)
        } else {
          standIns.append(server)
        }
      }
      return Stretch(end: points[first].hash, replicas: replicas, standIns: standIns)
    }
  }

  /// The replicas of a key, in the order of preference.
  func replicas(of key: UInt64) -> [NodeID] { stretch(of: key).replicas }

  /// The servers that can keep a key for a replica that does not answer, in the order of preference.
  func standIns(of key: UInt64) -> [NodeID] { stretch(of: key).standIns }

  /// How many domains some servers are in; who is in none counts as one.
  static func domainCount(of servers: [NodeID], domains: [[NodeID]]) -> Int {
    var apart: [NodeID] = []
    for server in servers where !apart.contains(where: { share($0, server, in: domains) }) {
      apart.append(server)
    }
    return apart.count
  }

  private static func share(_ one: NodeID, _ other: NodeID, in domains: [[NodeID]]) -> Bool {
    domains.contains { $0.contains(one) && $0.contains(other) }
  }

  /// The first stretch that ends behind the hash of a key; behind the last one comes the first.
  private func stretch(of key: UInt64) -> Stretch {
    let hash = Self.hash(0, key)
    return stretches.first { hash <= $0.end } ?? stretches[0]
  }

  private static func hash(_ kind: UInt64, _ number: UInt64) -> UInt64 {
    var digest = Digest()
    digest.absorb(kind, number)
    digest.absorb(kind)
    return digest.value
  }
}
