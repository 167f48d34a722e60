import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// One run of real servers: the parts that its machines and rules share, and the faults that act on its nodes.
///
/// Its world is never copied, and one thread runs it.
final class ServerSession: @unchecked Sendable {
  let options: ServerOptions
  let cluster: Cluster
  let log: ClusterLog
  let verdicts: Verdicts
  let progress: ClientProgress
  let network: ClusterNetwork
  /// What faults have done that the world has not heard of yet.
  var strikes: [HostStrike] = []

  init(_ options: ServerOptions, seed: UInt64, bootSeed: UInt64) {
    self.options = options
    log = ClusterLog(recording: ServerRecording.takeRequest())
    verdicts = Verdicts(options)
    progress = ClientProgress(options)
    cluster = Cluster(options, seed: seed, bootSeed: bootSeed, log: log, verdicts: verdicts)
    network = ClusterNetwork(of: cluster)
  }
}

extension ServerSession: Hosts, LoggingHosts {
  var outputDigest: Digest {
    var digest: Digest = log.digest
    digest.absorb(Digest(of: verdicts.operations.bytes).value)
    return digest
  }

  /// A fault may come before the first event of any machine.
  func booted(_ id: NodeID) -> HostedNode? {
    cluster.boot()
    return verdicts.failure == nil ? cluster[id] : nil
  }

  func stopPrograms(of id: NodeID) {
    guard let node = booted(id), node.state != .finished else { return }
    node.stop(as: .stopped)
  }

  func startPrograms(of id: NodeID, release: Int) -> Bool {
    guard let node = booted(id), node.state == .stopped else { return false }
    (node.state, node.release) = (.due(at: 0), release)
    return true
  }

  func losePower(of id: NodeID, seed: UInt64, tears: Bool) -> HostLoss {
    guard let node = booted(id) else { return HostLoss(items: [], isTorn: false) }
    stopPrograms(of: id)
    let (items, isTorn) = node.host.losePower(seed: seed, tears: tears)
    return HostLoss(items: items, isTorn: isTorn)
  }

  func wipe(_ id: NodeID) {
    guard let node = booted(id) else { return }
    cluster.installFiles(of: node)
    node.damage = "wipe"
  }

  func setDisk(of id: NodeID, isFull: Bool, failureDropsPages: Bool?) {
    booted(id)?.host.setDisk(isFull: isFull, failureDropsPages: failureDropsPages)
  }

  func flipBit(of id: NodeID, at place: UInt64) -> String? {
    guard let node = booted(id), let name = node.host.flipBit(at: place) else { return nil }
    node.damage = "bit-rot"
    return name
  }

  func takeDiskErrors(of id: NodeID) -> (full: Int, failed: Int) {
    guard let node = booted(id) else { return (0, 0) }
    let (all, counted) = (node.host.diskErrors, node.countedErrors)
    node.countedErrors = all
    return (all.full - counted.full, all.failed - counted.failed)
  }

  func takeMarks() -> [String] { log.takeMarks() }

  func takeLogShapes() -> [UInt64] { log.takeShapes() }
}
