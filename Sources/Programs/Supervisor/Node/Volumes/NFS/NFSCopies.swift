#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The older versions of files that an NFS server and its clients' caches still have; the real file is the newest
/// version.
final class NFSCopies {
  /// An older version of a file: the real file, overlaid with saved copies of the pages that have changed since.
  struct Version {
    let size: Int
    let modified: RawInstant
    fileprivate var pages: [Int: [UInt8]] = [:]

    func bytes(at offset: Int, atMost limit: Int, of real: Descriptor) -> [UInt8] {
      let range: Range<Int> = min(offset, size)..<min(offset + limit, size)
      var bytes: [UInt8] = real.bytes(at: range.lowerBound, count: range.count).padded(
        to: range.count)
      for start in NFSCopies.pages(in: range) {
        guard let page = pages[start] else { continue }
        let part: Range<Int> = (start..<start + page.count).clamped(to: range)
        bytes[part.lowerBound - range.lowerBound..<part.upperBound - range.lowerBound] =
          page[part.lowerBound - start..<part.upperBound - start]
      }
      return bytes
    }

    fileprivate mutating func save(_ range: Range<Int>, of real: Descriptor?) {
      for start in NFSCopies.pages(in: range.clamped(to: 0..<size)) where pages[start] == nil {
        pages[start] = real?.bytes(at: start, count: FileBlocks.size).padded(to: FileBlocks.size)
      }
    }
  }

  /// What one client has cached of a file, and until when; a nil version means that the cache is up to date.
  private struct View {
    let node: Int
    let expiry: RawInstant
    var version: Version?
  }

  private struct Copies {
    weak var file: DataFile?
    /// The version of the file that the NFS server has, which matters only while the client that writes the file has
    /// unflushed changes.
    var flushed: Version?
    var views: [View] = []
  }

  var now: RawInstant = 0
  /// The older versions of each file, by the file's number.
  private var all: [Int: Copies] = [:]
  /// The number of files (at least 64) that were left after the last removal of versions that no client can see.
  ///
  /// The next removal comes when twice as many files are tracked.
  private var keptCount: Int = 64

  private static func pages(in range: Range<Int>) -> StrideTo<Int> {
    let first: Int =
      range.isEmpty ? range.upperBound : range.lowerBound / FileBlocks.size * FileBlocks.size
    return stride(from: first, to: range.upperBound, by: FileBlocks.size)
  }

  /// Copies a byte range of a file, before a client overwrites it, into the older versions that the NFS server and
  /// other clients still see.
  ///
  /// A change of size (`isResize`) reaches the server at once.
  func save(_ file: DataFile, _ range: Range<Int>, through copy: Descriptor, isResize: Bool) {
    var copies: Copies = all.removeValue(forKey: file.number) ?? Copies(file: file)
    let present: Version = Version(size: file.size, modified: file.modified)
    let real: Descriptor? = range.lowerBound < file.size ? copy.reopened(as: O_RDONLY) : nil
    if copies.flushed == nil || !file.isDirty { copies.flushed = present }
    if isResize { copies.flushed = nil }
    copies.flushed?.save(range, of: real)
    copies.views.removeAll { $0.expiry <= now }
    for index in copies.views.indices {
      let isOwn: Bool = copies.views[index].node == file.user
      if isOwn || copies.views[index].version == nil {
        copies.views[index].version = isOwn ? nil : present
      }
      copies.views[index].version?.save(range, of: real)
    }
    all[file.number] = copies
  }

  /// Notes that all writes to a file have reached the NFS server.
  func publish(_ file: DataFile) { all[file.number]?.flushed = nil }

  func publish(_ scope: NodeDisk.SyncScope) {
    guard case .contents(let parts, _) = scope else { return }
    for (file, _) in parts { publish(file) }
  }

  func isCached(_ file: DataFile, on node: Int) -> Bool { view(of: file, on: node) != nil }

  /// Refreshes a client's cache of a file with the server's version, which it then trusts until `expiry`.
  func revalidate(_ file: DataFile, on node: Int, until expiry: RawInstant) {
    if all.count > 2 * keptCount {
      all = all.filter {
        $0.value.file?.isDirty == true || $0.value.views.contains { $0.expiry > now }
      }
      keptCount = max(all.count, 64)
    }
    let view: View = View(node: node, expiry: expiry, version: serverVersion(of: file, for: node))
    all[file.number, default: Copies(file: file)].views.removeAll { $0.node == node }
    all[file.number]?.views.append(view)
  }

  /// The older version of a file that a node sees; nil if it sees the real file.
  func version(of file: DataFile, on node: Int) -> Version? {
    guard file.mappers.isEmpty else { return nil }
    guard let view = view(of: file, on: node) else { return serverVersion(of: file, for: node) }
    return view.version
  }

  /// The older version of a file that the server would give a node; nil if it has all writes, or the node is their
  /// writer.
  func serverVersion(of file: DataFile, for node: Int) -> Version? {
    file.isDirty && file.user != node ? all[file.number]?.flushed : nil
  }

  func forget(node: Int) {
    all = all.mapValues {
      Copies(file: $0.file, flushed: $0.flushed, views: $0.views.filter { $0.node != node })
    }
  }

  private func view(of file: DataFile, on node: Int) -> View? {
    all[file.number]?.views.first { $0.node == node && $0.expiry > now }
  }
}
#endif
