#if os(Linux)
import OrreryDisk
import OrreryLinux

/// A snapshot's record of a shared volume: its files, and the supervisor's descriptors for them that no process shares.
final class FrozenVolume {
  private let volume: SharedVolume
  private let folder: FrozenFolder
  private var descriptors: FrozenDescriptors

  init(
    _ volume: SharedVolume, own: [(number: Int32, inode: Inode)],
    within budget: inout SnapshotBudget
  )
    throws(SnapshotObstacle)
  {
    self.volume = volume
    folder = try FrozenFolder(volume.root, within: &budget)
    descriptors = FrozenDescriptors(in: nil, among: [folder])
    descriptors.add(own: own)
  }

  /// Lets the volume's disk drop the deleted files that nobody holds; call it before the processes are frozen.
  func releaseOrphans() { volume.disk.releaseOrphans() }

  func freeze() throws(SnapshotObstacle) { try descriptors.freeze() }

  /// Restores the volume's files and the supervisor's descriptors; call it before the processes open their files again.
  func restore() throws(SnapshotObstacle) {
    try folder.restore()
    volume.disk.follow(Dictionary(try descriptors.restore() + folder.moves) { $1 })
  }
}
#endif
