import Determinism
import ProtocolKit

/// What faults do to the hosts of real servers.
extension Simulator {
  mutating func stopPrograms(of node: NodeID, in hosts: any Hosts) {
    evidence[.crashes] += nodes[node].process.isUp ? 1 : 0
    hosts.stopPrograms(of: node)
    alert(node)
  }

  mutating func startPrograms(of node: NodeID, in hosts: any Hosts) {
    let process: ProcessState = nodes[node].process
    guard process.downs == 0, !process.isDead,
      hosts.startPrograms(of: node, release: process.version)
    else { return }
    countRestart(of: node, from: .firstStart)
    if strikable?.isStopping(node) != true { recorder.note("\(node) restarts") }
    alert(node)
  }

  mutating func losePower(of node: NodeID, in hosts: any Hosts) {
    _ = nodes[node].journal.losePower()
    let draw: Draw = randomness.draw(
      .powerLoss, UInt64(node.index), UInt64(nodes[node].process.incarnation))
    let loss: HostLoss = hosts.losePower(of: node, seed: draw.bits, tears: disks[node].isTearing)
    evidence[.recordsLost] += loss.items.count
    evidence[.sectorsTorn] += loss.isTorn ? 1 : 0
    guard recorder.isNarrating, !loss.items.isEmpty else { return }
    let more: [String] = loss.items.count > 4 ? ["\(loss.items.count - 4) more"] : []
    let text: String = Sentence.list(loss.items.prefix(4) + more)
    let subjects: [Subject] = [.destruction, .unsyncedFiles, node.subject]
    recorder.add(.told(Sentence("\(node) loses \(text)", about: subjects)))
  }

  /// Tells the hosts what is wrong with a disk now, and counts what that has done so far.
  mutating func updateDisk(of node: NodeID, in hosts: any Hosts) {
    let errors: (full: Int, failed: Int) = hosts.takeDiskErrors(of: node)
    evidence[.syncsWithoutRoom] += errors.full
    evidence[.syncsFailed] += errors.failed
    let active: [(disturbance: DiskDisturbance, entry: Int)] = disks[node].failures
    let cache: PageCache? = PageCache.allCases.first { cache in
      active.contains { $0.disturbance == .syncError(cache) }
    }
    hosts.setDisk(
      of: node, fullBy: active.filter { $0.disturbance == .full }.map(\.entry),
      failingBy: active.filter { $0.disturbance != .full }.map(\.entry),
      failureDropsPages: cache.map { $0 == .dropped })
  }

  mutating func flipBit(of node: NodeID, at place: UInt64, in hosts: any Hosts) -> Bool {
    guard let name = hosts.flipBit(of: node, at: place) else { return false }
    recorder.add(.told(Sentence("a bit of \(name) flips", about: [.destruction, node.subject])))
    return true
  }

  /// Fires the timer zero of a node.
  mutating func alert(_ node: NodeID) {
    guard nodes[node].process.isUp else { return }
    let ticket: TimerTable.Ticket? = nodes[node].timers.set(
      0, localDeadline: nodes[node].clocks.monotonic.reading(at: now), deadline: now, expected: now,
      cause: current)
    if let ticket { queueWakeUp(ticket, for: node, at: now) }
  }
}
