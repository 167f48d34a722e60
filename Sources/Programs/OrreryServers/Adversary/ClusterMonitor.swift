import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// Something that has happened at a server, which a nemesis may be waiting for.
struct ServerEvent {
  enum Kind {
    /// The server has changed or synced a file.
    case disk(DiskState)
    /// A call of the server has failed with an injected disk error.
    case diskError
    /// A client has learned from the server that its write succeeded. The write is fresh if it was sent after the last
    /// fault began or ended.
    case acknowledgement(isFresh: Bool)
    /// The server has become the leader, by its log or by its traffic.
    case election
    /// The server has logged a kind of line, or entered a function with a failpoint, that the run has seldom seen.
    case rareEvent
  }

  let server: NodeID
  let kind: Kind
}

/// Collects what the servers and clients of a run do, as events for the run's nemesis.
///
/// It changes nothing in the run.
final class ClusterMonitor {
  /// A kind of log line or function counts as rare for its first two occurrences; after that it is taken to be routine.
  private static let rareOccurrences: Int = 2
  /// With several servers, a kind of line is rare again after so long without one, as the lines of each election are.
  private static let forgettingTime: Nanoseconds = .seconds(1)
  /// How many kinds of line are counted, which bounds the memory for a log whose lines all differ.
  private static let mostLineShapes: Int = 4_096

  private(set) var leaderEstimator: LeaderEstimator
  var diskStates: DiskStates = DiskStates()
  /// The state of each node's disk after that node's last step.
  private(set) var disks: [DiskActivity?]
  /// How many writes have been acknowledged.
  private(set) var acknowledgements: Int = 0
  /// The servers that were killed, and may still serve unsynced data from the page cache.
  ///
  /// A server leaves the list when it is ready and a fresh write is acknowledged.
  var killed: [HostedNode] = []
  /// The further monitor that the preset `production` needs; nil under any other nemesis.
  var activityMonitor: ActivityMonitor?
  private let serverCount: Int
  /// Whether drivers report their operations; without them, any data that a client receives counts as an
  /// acknowledgement.
  private let hasDrivers: Bool
  private var events: [ServerEvent] = []
  /// For each kind of line, how often it has been rare, and when it last came.
  private var lineCounts: SortedMap<UInt64, (count: Int, last: Int64)> = SortedMap()
  /// For each client, the server that last sent it data, and whether its open operation began after the last fault.
  private var clients: [(server: NodeID, isFresh: Bool)]

  init(serverCount: Int, nodeCount: Int, hasDrivers: Bool) {
    (self.serverCount, self.hasDrivers) = (serverCount, hasDrivers)
    leaderEstimator = LeaderEstimator(serverCount: serverCount)
    disks = Array(repeating: nil, count: nodeCount)
    clients = Array(repeating: (NodeID(0), false), count: nodeCount)
  }

  /// Returns the events since the last call, and forgets them.
  func takeEvents() -> [ServerEvent] {
    defer { events = [] }
    return events
  }

  /// Takes in what a server has done in one step.
  func see(
    _ activity: NodeRunner.Activity, ofServer node: HostedNode, isElected: Bool, at now: Int64
  ) {
    let disk: DiskActivity = activity.step.disk
    disks[node.id.denseIndex] = disk
    if let state = diskStates.count(disk) { add(.disk(state), at: node.id) }
    if disk.hasFailedCall { add(.diskError, at: node.id) }
    if isElected { add(.election, at: node.id) }
    guard node.state == .ready else { return }
    let functions: [FailpointHit] = activity.step.program.failpoints.filter {
      !$0.mark.hasPrefix("file-")
    }
    for line in activity.lines {
      count(LogShape.of(line), at: node.id, time: now, mayForget: serverCount > 1)
    }
    for hit in functions { count(LogShape.of(hit.kind), at: node.id, time: now, mayForget: false) }
  }

  /// Counts a kind of line or function, and adds an event if it is rare.
  private func count(_ shape: UInt64, at server: NodeID, time now: Int64, mayForget: Bool) {
    guard
      let (count, last) = lineCounts[shape]
        ?? (lineCounts.count < Self.mostLineShapes ? (0, now) : nil)
    else { return }
    let recent: Int = mayForget && now - last > Self.forgettingTime.count ? 0 : count
    lineCounts[shape] = (min(recent + 1, Self.rareOccurrences), now)
    if recent < Self.rareOccurrences { add(.rareEvent, at: server) }
  }

  /// Takes in a segment that has arrived at a node.
  func see(_ segment: Segment, from sender: NodeID, at node: HostedNode) {
    guard !segment.payload.isEmpty, sender.denseIndex < serverCount else { return }
    guard !node.isClient else {
      clients[node.id.denseIndex] = (sender, clients[node.id.denseIndex].isFresh || !hasDrivers)
      if !hasDrivers { seeAcknowledgement(at: node.id) }
      return
    }
    let hub: NodeID? = leaderEstimator.count(
      bytes: segment.payload.count, from: sender, to: node.id)
    if let hub, node.program.leaderLine == nil { add(.election, at: hub) }
  }

  func seeInvocation(at client: NodeID) { clients[client.denseIndex].isFresh = true }

  func seeAcknowledgement(at client: NodeID) {
    let (server, isFresh): (NodeID, Bool) = clients[client.denseIndex]
    acknowledgements += 1
    if isFresh { killed.removeAll { $0.state == .ready } }
    add(.acknowledgement(isFresh: isFresh), at: server)
  }

  /// Marks the clients' open operations as not fresh; the nemesis calls this when a fault begins or ends.
  func outdateOperations() {
    for index in clients.indices { clients[index].isFresh = false }
  }

  private func add(_ kind: ServerEvent.Kind, at server: NodeID) {
    events.append(ServerEvent(server: server, kind: kind))
  }
}
