#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// An open directory, real or below `/proc` or `/sys`, with the listing that the program is reading.
///
/// The real descriptor's offset holds the number of entries read so far, so `lseek` need not be intercepted.
final class DirectoryFile: OpenFile, @unchecked Sendable {
  /// A directory entry: its name, the inode number that `stat` shows, and its `DT_` type.
  typealias Entry = (name: [UInt8], inode: Int, type: UInt8)

  /// The directory's entries, read all at once at offset 0, so that a program which removes entries while it reads
  /// misses none.
  private var listing: [Entry]?
  var hasOwnState: Bool { listing != nil }

  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment {
    let path: Location = call.location(of: number)
    let disk: NodeDisk? =
      path.layerPath == nil
      ? path.file.flatMap { call.host.journaled($0.status) }?.disk : call.host.layerDisk?.disk
    return disk.map { DiskCalls(call).beginSync(of: .directory, on: [$0]) } ?? .answer(0)
  }

  /// Handles `getdents64`: writes the next entries that fit into the program's buffer.
  func list(_ path: Location, into buffer: Pointer<UInt8>, room: Int, in call: CallContext)
    -> Treatment
  {
    guard !buffer.isNull, let copy = try? call.process.copy(of: path.descriptor) else {
      return .execute
    }
    var index: Int = max(0, lseek(copy.number, 0, SEEK_CUR))
    if index == 0 || listing == nil {
      switch path.walk?.end {
      case .found(let folder): listing = folder.entries
      case .missing, .belowFile: listing = nil
      case .outside, nil:
        listing = Self.entries(of: copy, at: path, in: call)
        call.host.sightings?.noteListing(listing ?? [], of: path.whole, on: call.host)
        listing = listing.map {
          ClassArchive.ordering(call.host.ordered($0, in: path.whole), for: call)
        }
      }
    }
    guard let listing else { return .failure(ENOENT) }
    var bytes: [UInt8] = []
    while index < listing.count, case let record = Self.record(of: listing[index], next: index + 1),
      bytes.count + record.count <= room
    {
      bytes += record
      index += 1
    }
    lseek(copy.number, index, SEEK_SET)
    guard !bytes.isEmpty || index >= listing.count else { return .failure(EINVAL) }
    return call.answer(bytes.count, writingAll: bytes, to: buffer)
  }

  /// Encodes a directory entry as a `linux_dirent64`.
  private static func record(of entry: Entry, next offset: Int) -> [UInt8] {
    let length: Int = (MemoryLayout<DirectoryEntry>.size + entry.name.count + 8) & ~7
    let head: DirectoryEntry = DirectoryEntry(
      inode: entry.inode, offset: offset, length: UInt16(length), type: entry.type)
    let bytes: [UInt8] = withUnsafeBytes(of: head) { Array($0) } + entry.name
    return bytes + repeatElement(0, count: length - bytes.count)
  }

  /// The entries of a real directory, in the order of their names.
  private static func entries(of directory: Descriptor, at path: Location, in call: CallContext)
    -> [Entry]
  {
    let files: FileTable = call.kernel.files
    let onDisk: DataFile? = call.host.file(directory.status)
    files.recognize(directory.status, inLayerAt: path.layerPath)
    let parent: Int = onDisk?.number ?? files.number(of: directory.status.inode)
    // Orrery's own folder appears between a run and its replay.
    return directory.entries().filter { onDisk != nil || !$0.name.elementsEqual(".orrery".utf8) }
      .filter { !BytecodeCalls(call).hides(FileName.text(of: $0.name), in: path.whole) }
      .sorted { $0.name.lexicographicallyPrecedes($1.name) }
      .map { head, name in
        var status: stat = stat()
        // Zero would mark the entry as deleted.
        guard
          fstatat(
            directory.number, name.map(CChar.init(truncatingIfNeeded:)) + [0], &status,
            AT_SYMLINK_NOFOLLOW)
            == 0
        else { return (name, 1, head.type) }
        if let file = call.host.file(status) { return (name, file.number, head.type) }
        files.recognize(
          status, inLayerAt: Location(directory.path(of: name), follows: true, in: call).layerPath)
        return (name, files.number(of: status.inode, named: name, in: parent), head.type)
      }
  }
}

extension Descriptor {
  /// Reads all entries of a real directory, which moves the descriptor's offset.
  fileprivate func entries() -> [(head: DirectoryEntry, name: [UInt8])] {
    lseek(number, 0, SEEK_SET)
    var found: [(head: DirectoryEntry, name: [UInt8])] = []
    withUnsafeTemporaryAllocation(byteCount: 32_768, alignment: 8) { buffer in
      let address = Int(bitPattern: buffer.baseAddress)
      while case let count = RealCall.listDirectory(Int(number), address, buffer.count), count > 0 {
        var start: Int = 0
        while start < count {
          let head: DirectoryEntry = buffer.load(fromByteOffset: start, as: DirectoryEntry.self)
          let name = buffer[(start + MemoryLayout<DirectoryEntry>.size)...].prefix { $0 != 0 }
          found.append((head, Array(name)))
          start += Int(head.length)
        }
      }
    }
    return found
  }
}
#endif
