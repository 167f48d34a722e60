import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation
import Supervisor

/// One run of real servers: the parts that its machines and rules share, and the faults that act on its nodes.
///
/// Its world is never copied, and one thread runs it.
final class ServerSession: @unchecked Sendable {
  let cluster: Cluster
  let clients: any ClientGroup
  let desk: ControlDesk
  let network: ClusterNetwork
  /// What faults have done that the world has not heard of yet.
  var strikes: [HostStrike] = []
  private var pin: ProcessorPin?

  init(of cluster: Cluster) {
    self.cluster = cluster
    clients = cluster.options.clients.makeGroup(in: cluster)
    desk = ControlDesk(of: cluster)
    network = ClusterNetwork(of: cluster)
    for client in clients.members { client.node.client = client }
  }

  var log: ClusterLog { cluster.log }
  var verdicts: Verdicts { cluster.verdicts }
  var runner: NodeRunner { NodeRunner(cluster: cluster, clients: clients, desk: desk) }

  /// Starts the cluster, unless that has happened.
  func boot() {
    guard cluster.isBooting else { return }
    pin = ProcessorPin()
    var boot: Boot = Boot(by: runner)
    boot.run()
  }
}

extension ServerSession: TestControl {
  func takeCall() -> Bool { desk.steerer.takeCall() }

  func nextOrder(given state: ChaosState) -> TestOrder? {
    cluster.isOver ? nil : desk.steerer.nextOrder(given: state)
  }

  func claims(given evidence: FaultEvidence) -> [Caveats.Claim] {
    desk.steerer.claims(given: evidence)
  }
}

extension ServerSession: Hosts, LoggingHosts {
  /// The world asks when it has ended, so a capture then learns what the programs are left waiting for.
  var outputDigest: Digest {
    for node in cluster.nodes where node.host.capture != nil { _ = node.host.survey }
    var digest: Digest = log.digest
    digest.absorb(Digest(of: verdicts.operations.bytes).value)
    return digest
  }

  /// A fault may come before the first event of any machine.
  func booted(_ id: NodeID) -> HostedNode? {
    boot()
    return verdicts.failure == nil && cluster.ending != .frozen ? cluster[id] : nil
  }

  func stopPrograms(of id: NodeID) {
    booted(id)?.rollout.killOldInstance("too")
    guard let node = booted(id), node.state != .finished else { return }
    node.stop(as: .stopped)
  }

  func startPrograms(of id: NodeID, release: Int) -> Bool {
    guard let node = booted(id), node.state == .stopped else { return false }
    node.state = .due(at: 0)
    if release != node.installedRelease {
      (node.release, node.installedRelease) = (release, release)
    }
    return !node.isSpare
  }

  func losePower(of id: NodeID, seed: UInt64, tears: Bool) -> HostLoss {
    guard let node = booted(id) else { return HostLoss(items: [], isTorn: false) }
    stopPrograms(of: id)
    node.diskTrouble.notePowerLoss()
    node.hasLostPower = true
    let (items, isTorn) = node.host.losePower(seed: seed, tears: tears)
    if !items.isEmpty { cluster.reach.count(ReachTally.Measure.unsyncedLosses.rawValue) }
    return HostLoss(items: items, isTorn: isTorn)
  }

  func wipe(_ id: NodeID) {
    guard let node = booted(id) else { return }
    Installer(cluster: cluster).installFiles(of: node)
    node.damage = "wipe"
  }

  func setDisk(of id: NodeID, fullBy: [Int], failingBy: [Int], failureDropsPages: Bool?) {
    booted(id)?.diskTrouble.noteDisk(
      fullBy: fullBy, failingBy: failingBy, failureDropsPages: failureDropsPages)
    booted(id)?.host.setDisk(isFull: !fullBy.isEmpty, failureDropsPages: failureDropsPages)
  }

  func flipBit(of id: NodeID, at place: UInt64) -> String? {
    guard let node = booted(id), let name = node.host.flipBit(at: place) else { return nil }
    for victim in [id] + cluster.options.nodes(sharing: name) { cluster[victim].damage = "bit-rot" }
    return name
  }

  func takeDiskErrors(of id: NodeID) -> (full: Int, failed: Int) {
    guard let node = booted(id) else { return (0, 0) }
    let (all, counted) = (node.host.diskErrors, node.countedErrors)
    node.countedErrors = all
    captureDiskErrors(of: node)
    return (all.full - counted.full, all.failed - counted.failed)
  }

  /// Credits the calls that have failed since the last look to each fault that would have failed them by itself.
  ///
  /// Called after each step of a node, since a run may end before its faults do, and before each change of its disk.
  func captureDiskErrors(of node: HostedNode) {
    guard log.recording?.details != nil else { return }
    for entry in node.diskTrouble.takeStruckEntries() {
      capture(strikeOf: entry, on: node.id, text: nil)
    }
  }

  func takeMarks() -> [String] { log.takeMarks() }

  func takeLogShapes() -> [UInt64] { log.takeShapes() }
}
