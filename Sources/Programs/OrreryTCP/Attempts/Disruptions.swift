/// The faults as a node has felt them: broken connections, failed lookups and HTTP errors, grouped in time.
package struct Disruptions: Sendable {
  /// Failures that are closer together count once, since one fault breaks several connections.
  private static let leastGap: Int64 = 500_000_000
  private static let mostPeers: Int = 16

  package private(set) var count: Int = 0
  /// When something last failed, or reconnected.
  package private(set) var latest: Int64 = .min
  /// The servers that it has lost, the latest last.
  package private(set) var peers: [Endpoint] = []
  private var quietFrom: Int64 = .min
  /// The ports that it has not reached again; failed connects to them belong to the same outage.
  private var lostPorts: [UInt16] = []

  package init() {}

  package mutating func note(at now: Int64) {
    if now >= quietFrom { count += 1 }
    (latest, quietFrom) = (now, now + Self.leastGap)
  }

  mutating func note(lossOf server: Endpoint, wasConnected: Bool, at now: Int64) {
    let isKnown: Bool = lostPorts.contains(server.port)
    if wasConnected || !isKnown { note(at: now) } else { latest = now }
    if !isKnown { lostPorts = lostPorts.suffix(Self.mostPeers) + [server.port] }
    if !peers.contains(server) { peers = peers.suffix(Self.mostPeers) + [server] }
  }

  mutating func note(connectionTo server: Endpoint, at now: Int64) {
    guard let place = lostPorts.firstIndex(of: server.port) else { return }
    lostPorts.remove(at: place)
    latest = now
  }
}
