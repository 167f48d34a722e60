import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// Something that a handler has done, which a nemesis may be waiting for.
struct Sighting {
  enum Kind {
    /// It has changed or synced a file.
    case disk(DiskState)
    case diskError
    /// A client has learned that its write succeeded; it is fresh if it was sent after the last fault began or ended.
    case acknowledgement(isFresh: Bool)
    case election
    /// It has logged a kind of line, or entered a function with a failpoint, that is seldom seen.
    case rareEvent
  }

  let server: NodeID
  let kind: Kind
}

/// Watches the servers of a run for its nemesis, and changes nothing.
final class Lookout {
  private(set) var traffic: Traffic
  var diskStates: DiskStates = DiskStates()
  /// The disk of each node after its last step.
  private(set) var disks: [DiskActivity?]
  /// How many writes have been acknowledged.
  private(set) var acknowledgements: Int = 0
  /// The servers that were killed, and have not been ready at an acknowledgement since.
  var killed: [HostedNode] = []
  /// Nil unless the preset is `production`.
  var moments: MomentWatch?
  private let serverCount: Int
  /// Without drivers, any data that a client receives counts as an acknowledgement.
  private let hasDrivers: Bool
  private var sightings: [Sighting] = []
  private var lineCounts: SortedMap<UInt64, Int> = SortedMap()
  /// For each client, the server that has last sent it data, and whether its open operation is fresh.
  private var clients: [(server: NodeID, isFresh: Bool)]

  init(serverCount: Int, nodeCount: Int, hasDrivers: Bool) {
    (self.serverCount, self.hasDrivers) = (serverCount, hasDrivers)
    traffic = Traffic(serverCount: serverCount)
    disks = Array(repeating: nil, count: nodeCount)
    clients = Array(repeating: (NodeID(0), false), count: nodeCount)
  }

  func takeSightings() -> [Sighting] {
    defer { sightings = [] }
    return sightings
  }

  func see(_ activity: NodeRunner.Activity, ofServer node: HostedNode, isElected: Bool) {
    let disk: DiskActivity = activity.step.disk
    disks[node.id.denseIndex] = disk
    if let state = diskStates.count(disk) { add(.disk(state), at: node.id) }
    if disk.hasFailedCall { add(.diskError, at: node.id) }
    if isElected { add(.election, at: node.id) }
    guard node.state == .ready else { return }
    let functions: [FailpointHit] = activity.step.program.failpoints.filter {
      !$0.mark.hasPrefix("file-")
    }
    for shape in (activity.lines + functions.map(\.kind)).map(LogShape.of) {
      let count: Int = lineCounts[shape] ?? 0
      guard count < 2, lineCounts.count < 4_096 else { continue }
      lineCounts[shape] = count + 1
      add(.rareEvent, at: node.id)
    }
  }

  func see(_ segment: Segment, from sender: NodeID, at node: HostedNode) {
    guard !segment.payload.isEmpty, sender.denseIndex < serverCount else { return }
    guard !node.isClient else {
      clients[node.id.denseIndex] = (sender, clients[node.id.denseIndex].isFresh || !hasDrivers)
      if !hasDrivers { seeAcknowledgement(at: node.id) }
      return
    }
    let hub: NodeID? = traffic.count(bytes: segment.payload.count, from: sender, to: node.id)
    if let hub, node.program.leaderLine == nil { add(.election, at: hub) }
  }

  func seeInvocation(at client: NodeID) { clients[client.denseIndex].isFresh = true }

  func seeAcknowledgement(at client: NodeID) {
    let (server, isFresh): (NodeID, Bool) = clients[client.denseIndex]
    acknowledgements += 1
    if isFresh { killed.removeAll { $0.state == .ready } }
    add(.acknowledgement(isFresh: isFresh), at: server)
  }

  /// Called when a fault begins or ends.
  func outdateOperations() {
    for place in clients.indices { clients[place].isFresh = false }
  }

  private func add(_ kind: Sighting.Kind, at server: NodeID) {
    sightings.append(Sighting(server: server, kind: kind))
  }
}
