#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A frozen cluster with the recorded host calls (the tape) that led to it, from which runs continue in forked
/// processes.
final class Snapshot {
  let tape: HostTape
  /// How many earlier snapshots the same run has; zero for the one at the end of the cluster's boot.
  let depth: Int
  private(set) var budget: SnapshotBudget
  /// The real time that it took to make this snapshot.
  private(set) var cost: Duration = .zero
  private var hosts: [FrozenHost] = []
  private var volumes: [FrozenVolume] = []
  /// The connection to the forked process that holds the next snapshot of the same run, if there is one.
  private var later: BranchLink?
  private let began: ContinuousClock.Instant = .now

  /// Records the state of a run's simulated machines (`tape.hosts`) without changing it, so that the run can go on if
  /// this throws.
  ///
  /// `earlier` is the run's previous snapshot, if any.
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

  /// Freezes the cluster's processes and shared volumes for the snapshot; the current run cannot go on afterwards, even
  /// if this fails.
  func freeze() throws(SnapshotObstacle) {
    for volume in volumes { volume.releaseOrphans() }
    for host in hosts { try host.freeze(within: &budget) }
    for volume in volumes { try volume.freeze() }
    cost = .now - began
  }

  /// Restores all volumes and nodes in a fork of the supervisor, given the forks of each node's processes.
  func restore(with forks: [[pid_t]]) throws(SnapshotObstacle) {
    assert(forks.count == hosts.count, "each node has one list of forks")
    for volume in volumes { try volume.restore() }
    for (host, own) in zip(hosts, forks) { try host.restore(with: own) }
  }

  /// The IDs of a frozen program's System V segments; nil for a program that has started since.
  func segmentIdentifiers(of kernel: SimulatedKernel) -> SegmentIdentifiers? {
    hosts.compactMap(\.segments).first { $0.kernel === kernel }?.identifiers
  }

  /// Kills the later snapshots of the run, and then this snapshot's frozen programs.
  func discard() {
    later = nil
    for host in hosts { host.discard() }
  }

  /// Performs a requested run from the latest snapshot, this one or a later one, whose recorded calls to the nodes
  /// match that run's.
  ///
  /// A later snapshot is tried first. If the run diverges from its calls, the position of the divergence tells whether
  /// this one matches.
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
