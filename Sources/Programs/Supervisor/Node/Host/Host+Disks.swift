#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The disks that a node writes to: its own, the data in its layer, and the volumes that it shares.
extension Host {
  var ownDisks: [NodeDisk] { layerDisk.map { [disk, $0.disk] } ?? [disk] }
  var disks: [NodeDisk] { mounts.isEmpty ? ownDisks : ownDisks + volumes.map(\.disk) }

  /// Each once, however often it is mounted.
  var volumes: [SharedVolume] {
    mounts.reduce(into: []) { all, mount in
      if !all.contains(where: { $0 === mount.volume }) { all.append(mount.volume) }
    }
  }

  /// A file that has its number and attributes on a disk; one of the layer keeps those that it had.
  func file(_ status: stat) -> DataFile? {
    disk[status] ?? mounts.lazy.compactMap { $0.volume.disk[status] }.first
  }

  /// A file whose changes a disk must see.
  func journaled(_ status: stat) -> (disk: NodeDisk, file: DataFile)? {
    disks.lazy.compactMap { disk in disk[status].map { (disk, $0) } }.first
  }

  func mount(of disk: NodeDisk) -> VolumeMount? { mounts.first { $0.volume.disk === disk } }

  /// The mount in which a path without links lies, and what its volume calls the path.
  func mount(at path: String) -> (mount: VolumeMount, name: String)? {
    guard !mounts.isEmpty, let top = layout.mount(of: path)?.path,
      let mount = mounts.first(where: { $0.path == top })
    else { return nil }
    return (
      mount,
      mount.volume.path + String(decoding: path.utf8.dropFirst(top.utf8.count), as: UTF8.self)
    )
  }

  /// The disk that journals a path without links, and what that calls it.
  func diskEntry(of path: String) -> (disk: NodeDisk, name: String)? {
    if let (mount, name) = mount(at: path) {
      return name == mount.volume.path ? nil : (mount.volume.disk, name)
    }
    if let name = layout.name(onDisk: path) { return (disk, name) }
    guard let layerDisk, layout.isInLayer(path), layerDisk.covers(path) else { return nil }
    return (layerDisk.disk, path)
  }

  /// Where its disks are mounted, and their real folders.
  var mountedDisks: [(path: String, real: String)] {
    (layout.hasDirectory ? [(NodePaths.directory, disk.root)] : [])
      + (layout.disk + layout.unshared).map { ($0, disk.real($0)) }
      + mounts.map { ($0.path, $0.volume.folder) }
  }

  func prepareSideDisks() {
    layerDisk?.disk.prepare(for: disk, on: disk)
    for volume in volumes { volume.prepare(for: self) }
  }

  func reportSideDisks() {
    layerDisk?.disk.report(to: disk, on: disk)
    for volume in volumes { volume.report(to: self) }
  }

  func beginSync(of scope: NodeDisk.SyncScope, on synced: [NodeDisk]) -> SyncQueue.Sync {
    let parts: [(needsDevice: Bool, finish: () -> Int32)] = synced.map { disk in
      mount(of: disk)?.volume.server?.copies.publish(scope)
      return disk.beginSync(of: scope)
    }
    localState.hasSynced = true
    return syncs.begin(needsDevice: parts.contains { $0.needsDevice }) {
      parts.map { $0.finish() }.first { $0 != 0 } ?? 0
    }
  }

  func finishSyncs(through number: Int) {
    prepareSideDisks()
    while let sync = syncs.takeFirst(through: number) {
      sync.end()
      wakeProgram()
    }
    reportSideDisks()
  }

  func loseUnsynced(by draw: Draw, tears: Bool) -> (items: [String], isTorn: Bool) {
    var losses: [(items: [String], isTorn: Bool)] = [
      disk.losePower(by: draw.purpose(2), tears: tears)
    ]
    if let layer = layerDisk?.disk {
      layer.prepare(for: disk, on: disk)
      losses.append(layer.losePower(by: draw.purpose(3), tears: tears))
    }
    for (index, volume) in volumes.enumerated() {
      losses.append(volume.losePower(of: self, by: draw.purpose(4 + UInt64(index)), tears: tears))
    }
    for mount in mounts { mount.client?.forgetAll() }
    return (losses.flatMap(\.items), losses.contains { $0.isTorn })
  }

  /// An NFS volume rots with its server, and not with its clients.
  func flipBit(at position: UInt64) -> String? {
    hasMetDiskFault = true
    let shared: [SharedVolume] =
      volumes.filter { $0.server == nil }
      + (commons?.volumes.filter { $0.server?.node == nodeIndex } ?? [])
    let all: [NodeDisk] = ownDisks + shared.map(\.disk)
    let first: Int = Int(position >> 8) % all.count
    for disk in all[first...] + all[..<first] {
      if let name = disk.flipBit(at: position) { return name }
    }
    return nil
  }
}
#endif
