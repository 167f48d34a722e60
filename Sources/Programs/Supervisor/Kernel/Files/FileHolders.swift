#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Finds out from the real kernel which files of a node's disk its processes have open or mapped.
struct FileHolders {
  /// The range of a file on a node's disk that a shared memory mapping covers.
  struct MappedPart {
    let disk: NodeDisk
    let file: DataFile
    let range: Range<Int>
    let isWritable: Bool
    let handle: Descriptor
  }

  let kernel: SimulatedKernel
  let disk: NodeDisk

  /// Lets a simulated disk ask which of its files are open or mapped by the programs of the nodes that use it.
  static func watch(_ disk: NodeDisk, on hosts: @escaping () -> [Host]) {
    let all = { [unowned disk] () -> [FileHolders] in
      hosts().compactMap(\.program).map { FileHolders(kernel: $0.kernel, disk: disk) }
    }
    disk.heldOrphans = { Set(all().flatMap(\.orphans)) }
    disk.writablyMappedFiles = { Set(all().flatMap(\.writablyMapped)) }
  }

  /// The virtual inode numbers of the disk's deleted files that a process still has open or mapped.
  var orphans: Set<Int> {
    var inodes: Set<ino_t> = []
    for thread in kernel.table.oneThreadOfEachProcess {
      let folder: String = "/proc/\(thread.identifier)/fd"
      for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        var status = stat()
        if stat("\(folder)/\(name)", &status) == 0, disk[status] != nil {
          inodes.insert(status.st_ino)
        }
      }
      inodes.formUnion(mappings(of: thread, onlyShared: false).map(\.inode))
    }
    return Set(disk.orphans.filter { inodes.contains($0.key.number) }.map(\.value.number))
  }

  var writablyMapped: Set<Int> {
    let parts: [MappedPart] = kernel.table.oneThreadOfEachProcess.flatMap {
      mappedParts(of: $0, at: 0..<Int.max)
    }
    return Set(parts.filter(\.isWritable).map(\.file.number))
  }

  /// The ranges of the disk's files that a thread has mapped as shared memory within some addresses.
  func mappedParts(of thread: TracedThread, at addresses: Range<Int>) -> [MappedPart] {
    mappings(of: thread, onlyShared: true).compactMap { mapping in
      let part: Range<Int> = mapping.addresses.clamped(to: addresses)
      guard !part.isEmpty, let handle = handle(of: mapping), let file = disk[handle.status] else {
        return nil
      }
      let start: Int = mapping.offset + (part.lowerBound - mapping.addresses.lowerBound)
      return MappedPart(
        disk: disk, file: file, range: start..<start + part.count, isWritable: mapping.isWritable,
        handle: handle)
    }
  }

  private func mappings(of thread: TracedThread, onlyShared: Bool) -> [Mapping] {
    ProcessFile("maps", of: thread.identifier).mappings(onlyShared: onlyShared)
      .filter { $0.offset < 1 << 56 && mayBeOnDisk($0) }
  }

  /// Whether a mapping's path lies on this disk.
  ///
  /// The path is checked because an inode number alone could be that of a file on another device.
  private func mayBeOnDisk(_ mapping: Mapping) -> Bool {
    guard let host = kernel.host else { return false }
    if let (mount, _) = host.mount(at: mapping.path) { return mount.volume.disk === disk }
    guard disk !== host.disk else {
      return host.layout.diskFolders.contains(where: mapping.path.isPath)
    }
    return disk === host.layerDisk?.disk && host.layout.isInLayer(mapping.path)
      && !MemoryAccount.sharedNames.contains(where: mapping.path.hasPrefix)
      && (mapping.isShared || mapping.path.hasSuffix(" (deleted)"))
  }

  /// Opens the file behind a mapping, by its path or else by its inode number.
  ///
  /// Both ways are needed: the path may have been removed, and on overlayfs the number may differ from what `stat`
  /// gives.
  private func handle(of mapping: Mapping) -> Descriptor? {
    kernel.view.open(mapping.path)
      ?? disk.mapped.lazy.compactMap(\.mapped?.handle).first { $0.status.st_ino == mapping.inode }
  }
}
#endif
