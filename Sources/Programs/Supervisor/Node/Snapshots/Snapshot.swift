#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A frozen cluster with its tape, which answers a request in a fork of this process, one at a time.
final class Snapshot {
  let tape: HostTape
  /// How many snapshots of the same run lie before it.
  let depth: Int
  private(set) var budget: SnapshotBudget
  /// The real time that taking it has cost.
  private(set) var cost: Duration = .zero
  private var hosts: [FrozenHost] = []
  private var volumes: [FrozenVolume] = []
  /// A branch that has become the next snapshot.
  private var later: BranchLink?
  private let began: ContinuousClock.Instant = .now

  /// Only looks, so the run can go on after an obstacle.
  init(of tape: HostTape, after earlier: Snapshot?) throws(SnapshotObstacle) {
    (self.tape, depth, budget) = (
      tape, earlier.map { $0.depth + 1 } ?? 0, earlier?.budget ?? SnapshotBudget()
    )
    for case let host as Host in tape.hosts { host.program?.kernel.bytecode.stopCompilers() }
    let own: [(number: Int32, inode: Inode)] = FrozenDescriptors.ownNumbers
    for case let host as Host in tape.hosts {
      hosts.append(try FrozenHost(host, own: own, within: &budget))
    }
    let taken: Set<Int32> = Set(hosts.flatMap(\.ownNumbers))
    for volume in (tape.hosts.first as? Host)?.commons?.volumes ?? [] {
      volumes.append(
        try FrozenVolume(volume, own: own.filter { !taken.contains($0.number) }, within: &budget))
    }
  }

  /// Ends the run, even if it fails.
  func freeze() throws(SnapshotObstacle) {
    for volume in volumes { volume.releaseOrphans() }
    for host in hosts { try host.freeze(within: &budget) }
    for volume in volumes { try volume.freeze() }
    cost = .now - began
  }

  /// Called in a branch.
  func restore(with forks: [[pid_t]]) throws(SnapshotObstacle) {
    assert(forks.count == hosts.count, "each node has one list of forks")
    for volume in volumes { try volume.restore() }
    for (host, own) in zip(hosts, forks) { try host.restore(with: own) }
  }

  /// Kills the later snapshots, and then its own programs.
  func discard() {
    later = nil
    for host in hosts { host.discard() }
  }

  /// Tries the latest snapshot first; where the run leaves that one's tape tells which one fits.
  func answer(_ request: Brancher.Request, for brancher: Brancher) -> BranchLink.Message {
    if let later, !request.beginsAtBoot {
      later.send(.request(request))
      let message: BranchLink.Message = later.receive()
      guard case .diverged(let position) = message, position >= tape.calls.count else {
        return message
      }
    }
    do throws(SnapshotObstacle) {
      let link: BranchLink = try BranchLink.fork {
        Branch(of: self, for: brancher, request, through: $0).run()
      }
      var message: BranchLink.Message = link.receive()
      if case .needsProcesses = message {
        link.send(
          .processes(try hosts.map { (host) throws(SnapshotObstacle) in try host.forkProcesses() }))
        message = link.receive()
      }
      if case .reply(let reply, stays: true) = message, reply.isPromising || later == nil {
        later = link
      }
      return message
    } catch {
      return .failed(error)
    }
  }
}
#endif
