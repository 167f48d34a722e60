#if os(Linux)
import OrreryDisk
import OrreryPlatform

/// The calls that expose a node's files to stores through shared mappings, and `msync`.
struct MappingCalls: ServerCallHandler {
  /// No address, length or offset gets further, so that sums of them cannot overflow.
  private static let limit: Int = 1 << 56

  let call: CallContext

  /// `mmap` with `MAP_SHARED`.
  func noteMapping(of number: Int32, from offset: Int, count: Int, protection: Int32, flags: Int32)
  {
    guard flags & MAP_ANONYMOUS == 0, let file = file(number) as? DiskFile,
      file.copy.flags & O_ACCMODE == O_RDWR,
      let range = Self.range(from: offset, count: count)
    else { return }
    host.disk.hasSharedMappings = true
    if protection & PROT_WRITE != 0 { host.disk.watch(file.data, range: range, through: file.copy) }
  }

  /// `mprotect` with `PROT_WRITE`.
  func allowStores(at address: Int, count: Int) -> Treatment {
    guard host.disk.hasSharedMappings, let addresses = Self.range(from: address, count: count)
    else {
      return .execute
    }
    for part in holders.mappedParts(of: thread, at: addresses) {
      host.disk.watch(part.file, range: part.range, through: part.handle)
    }
    return .execute
  }

  /// `mremap`, which may reach further into the file.
  func noteResize(at address: Int, to count: Int) {
    guard !host.disk.mapped.isEmpty, let first = Self.range(from: address, count: 1),
      let part = holders.mappedParts(of: thread, at: first).first, part.isWritable,
      let range = Self.range(from: part.range.lowerBound, count: count)
    else { return }
    host.disk.watch(part.file, range: range, through: part.handle)
  }

  /// `msync` with `MS_SYNC`; the real call reports a wrong argument.
  func sync(at address: Int, count: Int, flags: Int32) -> Treatment {
    guard host.disk.hasSharedMappings, address % FileBlocks.size == 0,
      flags & ~MS_INVALIDATE == MS_SYNC, let addresses = Self.range(from: address, count: count)
    else { return .execute }
    return DiskCalls(call).sync {
      let parts: [FileHolders.MappedPart] = holders.mappedParts(of: thread, at: addresses)
      guard !parts.isEmpty else { return .execute }
      return DiskCalls(call).beginSync(
        of: .contents(parts.map { ($0.file, $0.range) }, withInode: false))
    }
  }

  private var holders: FileHolders { FileHolders(kernel: kernel, disk: host.disk) }

  private static func range(from start: Int, count: Int) -> Range<Int>? {
    (0..<limit).contains(start) && (1..<limit).contains(count) ? start..<start + count : nil
  }
}
#endif
