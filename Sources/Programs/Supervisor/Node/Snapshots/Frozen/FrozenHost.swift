#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of all that a node has in the real kernel, which a fork of the supervisor does not copy.
final class FrozenHost {
  private let host: Host
  private var processes: [FrozenProcess] = []
  private var folders: [FrozenFolder] = []
  /// Descriptors of the node's tmpfs mounts, which keep the paths valid by which their files are restored.
  private var mounts: [Descriptor] = []
  private var descriptors: FrozenDescriptors
  /// The node's System V segments; nil until it is frozen, and if it runs no program.
  private(set) var segments: FrozenSegments?

  private var kernel: SimulatedKernel? { host.program?.kernel }

  /// Records a node's state without changing it, so that the run can go on if that throws.
  init(
    _ host: Host, own: [(number: Int32, inode: Inode)], within budget: inout SnapshotBudget
  ) throws(SnapshotObstacle) {
    (self.host, descriptors) = (host, FrozenDescriptors(in: nil, among: []))
    try SnapshotObstacle.unless(host.instances.old == nil, "a deployment is under way")
    if let kernel { try survey(kernel) }
    for root in [host.disk.root, host.annex] + mounts.map({ "/proc/self/fd/\($0.number)" }) {
      folders.append(try FrozenFolder(root, within: &budget))
    }
    if let layerFolder = host.files.layer?.space.outside {
      // Otherwise each branch would mount it again in the same namespace.
      try SnapshotObstacle.need(try? host.files.mountLayer(of: host), "mount")
      folders.append(
        try FrozenFolder(layerFolder + "/root", upper: layerFolder + "/files", within: &budget))
    }
    // These outlast the program, so a node that is down has them too.
    if kernel == nil, let temporary = host.files.layer?.temporary {
      for path in NodeLayout.temporaryFolders {
        folders.append(try FrozenFolder(temporary.real(path), within: &budget))
      }
    }
    descriptors = FrozenDescriptors(in: kernel?.view, among: folders)
    for process in processes { try descriptors.add(process, within: &budget) }
    descriptors.add(own: own)
  }

  private func survey(_ kernel: SimulatedKernel) throws(SnapshotObstacle) {
    try SnapshotObstacle.unless(kernel.failure == nil, "a program is ending")
    try SnapshotObstacle.unless(kernel.terminals.all.isEmpty, "a process has a terminal")
    var seen: Set<String> = []
    for process in kernel.table.processes where kernel.table.exists(process) {
      // Such a zombie exists only in the table.
      if process.isAdopted, process.hasEnded { continue }
      try SnapshotObstacle.unless(!process.hasEnded, "a process is a zombie")
      if let reason = kernel.snapshotObstacle ?? process.traits.snapshotObstacle {
        throw SnapshotObstacle(reason)
      }
      processes.append(try FrozenProcess(process, of: kernel, besides: &seen))
    }
    let temporary: [String] = host.container == nil ? NodeLayout.temporaryFolders : ["/dev/shm"]
    for path in temporary + host.layout.temporary + ["/proc", "/sys"]
    where !host.layout.disk.contains(path) {
      mounts.append(try SnapshotObstacle.need(kernel.view.open(path), "opening \(path)"))
    }
  }

  /// The numbers of the supervisor's own descriptors that are reopened when this node is restored from the snapshot.
  var ownNumbers: [Int32] { descriptors.restoredNumbers }

  /// Freezes the node's processes and closes their files, after which only forks of them can run.
  func freeze(within budget: inout SnapshotBudget) throws(SnapshotObstacle) {
    // A file that a branch makes again may get the inode of an orphan that is gone.
    for disk in host.ownDisks { disk.releaseOrphans() }
    for process in processes { try process.freeze(within: &budget) }
    // A branch has not touched the pages of its segments, so they must be counted while they are attached.
    kernel?.memory.noteSnapshot(of: processes.map(\.process))
    if let kernel = processes.first?.kernel {
      segments = try FrozenSegments(
        of: processes, knownBy: host.branch?.segmentIdentifiers(of: kernel), within: &budget)
    }
    try descriptors.freeze()
  }

  func discard() {
    for process in processes { process.reapForks() }
    host.stop()
  }

  /// Forks each frozen process into a new process group that the first leads, and returns the forks' real IDs.
  func forkProcesses() throws(SnapshotObstacle) -> [pid_t] {
    var forks: [pid_t] = []
    for process in processes { forks.append(try process.fork(into: forks.first ?? 0)) }
    return forks
  }

  /// Makes the node run again from its snapshot, with the given forks of its frozen processes.
  func restore(with forks: [pid_t]) throws(SnapshotObstacle) {
    assert(forks.count == processes.count, "each frozen process has one fork")
    for path in kernel == nil ? [] : host.layout.diskFolders {
      try SnapshotObstacle.unless(kernel?.view.open(path)?.path == path, "a run has wiped a disk")
    }
    for folder in folders { try folder.restore() }
    for (process, fork) in zip(processes, forks) { try process.adopt(fork) }
    for child in processes {
      guard !child.process.isAdopted,
        let parent = processes.first(where: { $0.process === child.process.parent })
      else {
        continue
      }
      try child.makeProxyChild(below: parent)
    }
    try segments?.restore()
    // This closes files, which would release the locks that come next.
    for process in processes { try process.restoreMemory() }
    let moves: [Inode: Inode] = Dictionary(try descriptors.restore() + folders.flatMap(\.moves)) {
      $1
    }
    for process in processes { try process.restoreThreads() }
    for disk in host.ownDisks { disk.follow(moves) }
    kernel?.files.follow(moves)
    kernel?.namelessAtSnapshot = descriptors.nameless
    if let group = forks.first { host.program?.move(toGroup: group) }
  }
}
#endif
