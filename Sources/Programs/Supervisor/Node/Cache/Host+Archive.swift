#if os(Linux)
import CSupervisor
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Saves a node's files in a cache entry and restores them: all that `install(filesOf:)` copies, and `/orrery/out`.
extension Host {
  private typealias Entry = (head: [String], real: String, status: stat)

  /// The real folders that are archived to cache a node's files: its writable overlay, its working directory, the other
  /// folders of its simulated disk, and its `/orrery/out`.
  ///
  /// The list is empty if the overlay cannot be created.
  private var trees: [String] {
    (try? files.ownLayer()).map { [$0.files, disk.root, files.volumes, annex + "/out"] } ?? []
  }

  /// The node's files, folders and links to archive, each with its header record, its real path and its `stat`.
  ///
  /// A header has the index of the archived top folder that contains the file, its mode, its size, the marker of its
  /// apparent owner (`OwnerMark`), the overlay's opaque flag, its path, and the target of a link.
  private var archivedEntries: [Entry] {
    var all: [Entry] = []
    for (tree, root) in trees.enumerated() {
      for (path, status) in FileTree.entries(of: root) {
        let (real, mark): (String, OwnerMark?) = ("\(root)/\(path)", OwnerMark(of: status))
        if tree == 0, status.isRegular, mark != nil { continue }
        let isOpaque: Bool =
          tree == 0 && status.isDirectory
          && ExtendedAttributes(at: real).names.contains(Array("user.overlay.opaque".utf8))
        let numbers: [Int] = [
          tree, Int(status.st_mode), status.isRegular ? status.st_size : 0, mark?.rawValue ?? 0,
          isOpaque ? 1 : 0,
        ]
        all.append(
          (numbers.map(\.description) + [path, FileTree.link(at: real) ?? ""], real, status))
      }
    }
    return all
  }

  var checksumOfFiles: Digest {
    var digest: Digest = Digest()
    for (head, real, status) in archivedEntries {
      digest.absorb(head.joined(separator: "\0"))
      if status.isRegular { digest.absorb(orrery_checksum(FileName.bytes(of: real))) }
    }
    return digest
  }

  /// Writes the node's files and then their extended attributes to an archive; returns whether that succeeded.
  ///
  /// An empty record ends each list: the extents of one file, the files, and the attributes.
  func archive(into archive: RecordFile) -> Bool {
    for (head, real, status) in archivedEntries {
      guard archive.append(texts: head) else { return false }
      guard status.isRegular else { continue }
      guard let file = Descriptor.open(real, flags: O_RDONLY) else { return false }
      for (offset, bytes) in file.extents(in: 0..<status.st_size) {
        guard archive.append(texts: ["\(offset)"]), archive.append(bytes) else { return false }
      }
      guard archive.append(texts: []) else { return false }
    }
    guard archive.append(texts: []) else { return false }
    for (path, status) in disk.entries {
      for (name, value) in disk[status]?.extended ?? [] {
        guard archive.append(texts: [path]), archive.append(name), archive.append(value) else {
          return false
        }
      }
    }
    return archive.append(texts: [])
  }

  /// Replaces the node's files by those that `archive(into:)` has written; returns false if the archive is damaged.
  func install(from archive: RecordFile) -> Bool {
    guard replaceFiles(by: { unpack(archive) }) else { return false }
    while let head = archive.nextTexts() {
      guard let path = head.first else { return true }
      guard let name = archive.next(), let value = archive.next(),
        let status = FileTree.status(of: disk.real(path))
      else { return false }
      disk[status]?.extended.append((name, value))
    }
    return false
  }

  private func unpack(_ archive: RecordFile) -> Bool {
    let trees: [String] = self.trees
    var marks: [(mark: OwnerMark, real: String)] = []
    defer { for (mark, real) in marks { mark.put(on: real) } }
    while let head = archive.nextTexts() {
      let numbers: [Int] = head.prefix(5).compactMap { Int($0) }
      guard head.count == 7, numbers.count == 5, trees.indices.contains(numbers[0]) else {
        return head.isEmpty
      }
      let real: String = "\(trees[numbers[0]])/\(head[5])"
      var status: stat = stat()
      (status.st_mode, status.st_size) = (mode_t(numbers[1]), numbers[2])
      guard Self.make(real, as: status, linkingTo: head[6], from: archive) else { return false }
      if let mark = OwnerMark(rawValue: numbers[3]) { marks.append((mark, real)) }
      if numbers[4] == 1, orrery_make_opaque(FileName.bytes(of: real)) != 0 { return false }
    }
    return false
  }

  private static func make(
    _ real: String, as status: stat, linkingTo target: String, from archive: RecordFile
  ) -> Bool {
    let path: [CChar] = FileName.bytes(of: real)
    guard !status.isDirectory else { return FileTree.makeFolder(real, like: status) }
    unlink(path)
    if !target.isEmpty { return symlink(FileName.bytes(of: target), path) == 0 }
    // No copy takes over a socket or a pipe.
    guard status.isRegular else {
      return status.st_mode & S_IFMT != S_IFCHR || mknod(path, S_IFCHR, 0) == 0
    }
    guard let file = Descriptor.open(real, flags: O_WRONLY | O_CREAT | O_EXCL),
      fchmod(file.number, status.st_mode & 0o777) == 0, ftruncate(file.number, status.st_size) == 0
    else { return false }
    while let head = archive.nextTexts() {
      guard let offset = head.first.flatMap({ Int($0) }) else { return true }
      guard let bytes = archive.next(), file.put(bytes, at: offset) else { return false }
    }
    return false
  }
}
#endif
