import OrreryBase
package import OrreryPlatform

/// Reads, copies and removes trees of real files.
package enum FileTree {
  /// The entries of a directory, sorted; none if it cannot be read.
  package static func names(in folder: String) -> [String] { FileName.all(in: folder) }

  /// The result of `lstat`, which does not follow a final link.
  package static func status(of path: String) -> stat? {
    var status = stat()
    return lstat(FileName.bytes(of: path), &status) == 0 ? status : nil
  }

  /// When an entry was last changed; Linux and macOS name the field differently.
  package static func modificationTime(of path: String) -> timespec? {
    #if os(Linux)
    status(of: path)?.st_mtim
    #else
    status(of: path)?.st_mtimespec
    #endif
  }

  /// The paths below a directory, relative to it, sorted, each directory before its entries.
  package static func entries(of root: String, below folder: String = "") -> [(
    path: String, status: stat
  )] {
    names(in: "\(root)/\(folder)").flatMap { name -> [(path: String, status: stat)] in
      guard let status = Self.status(of: "\(root)/\(folder)\(name)") else { return [] }
      let inner = status.isDirectory ? entries(of: root, below: "\(folder)\(name)/") : []
      return [(folder + name, status)] + inner
    }
  }

  /// Removes a tree, even where a program has made its directories read-only.
  package static func remove(_ path: String) {
    let real: [CChar] = FileName.bytes(of: path)
    var status = stat()
    // Foundation reaches deeper than a path can be long, but would take an escaped name literally.
    if real == Array(path.utf8CString), (try? FileManager.default.removeItem(atPath: path)) != nil {
      return
    }
    guard unlink(real) != 0, lstat(real, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else {
      return
    }
    chmod(real, 0o700)
    for name in FileName.all(in: path) { remove("\(path)/\(name)") }
    rmdir(real)
  }
}

extension stat {
  package var isDirectory: Bool { st_mode & S_IFMT == S_IFDIR }
  package var isRegular: Bool { st_mode & S_IFMT == S_IFREG }
}

extension FileTree {
  /// An absolute path without its last part; empty for the root.
  package static func folder(of path: String) -> String { path.parentFolder ?? "" }

  /// The folders above an absolute path from the top down, without the root.
  package static func ancestors(of path: String) -> [String] {
    Array(sequence(first: folder(of: path), next: { folder(of: $0) }).prefix { !$0.isEmpty })
      .reversed()
  }
}

#if os(Linux)
extension FileTree {
  /// Creates a directory that its owner can change, otherwise with the mode of `other`; returns true also if the name
  /// exists.
  @discardableResult
  package static func makeFolder(_ path: String, like other: stat? = nil) -> Bool {
    let mode: mode_t = (other?.st_mode ?? 0o755) & 0o1777 | 0o700
    // The mode at creation depends on the user's umask.
    let made: [CChar] = FileName.bytes(of: path)
    return mkdir(made, 0o700) == 0 ? chmod(made, mode) == 0 : errno == EEXIST
  }

  /// Copies a tree of files, directories and symbolic links with their modes and holes, leaving out the entries with
  /// some names.
  @discardableResult
  package static func copy(_ source: String, to target: String, without names: [String] = [])
    -> Bool
  {
    var status = stat()
    return stat(source, &status) == 0 && copy(source, to: target, as: status)
      && entries(of: source).allSatisfy { path, status in
        names.contains { path.split(separator: "/").contains($0[...]) }
          || copy("\(source)/\(path)", to: "\(target)/\(path)", as: status)
      }
  }

  /// Copies one entry, given its status; a directory stays empty, and a filter must keep the length of its bytes.
  ///
  /// The bytes of a file before `start` are left out.
  package static func copy(
    _ source: String, to target: String, as status: stat, from start: Int = 0,
    through filter: ([UInt8]) -> [UInt8] = { $0 }
  ) -> Bool {
    var plain: stat = status
    plain.st_mode &= 0o777
    if status.isDirectory { return makeFolder(target, like: plain) }
    guard status.isRegular else {
      return link(at: source).map {
        symlink(FileName.bytes(of: $0), FileName.bytes(of: target)) == 0
      } ?? true
    }
    guard let input = Descriptor.open(source, flags: O_RDONLY),
      let output = Descriptor.open(target, flags: O_WRONLY | O_CREAT | O_TRUNC, mode: plain.st_mode)
    else { return false }
    return fchmod(output.number, plain.st_mode) == 0
      && ftruncate(output.number, status.st_size - start) == 0
      && input.extents(in: start..<status.st_size).allSatisfy {
        output.put(filter($1), at: $0 - start)
      }
  }

  /// The lines of a text file that are not empty, as far as its first MiB goes.
  package static func lines(of path: String) -> [Substring] {
    guard let file = Descriptor.open(path, flags: O_RDONLY | O_NONBLOCK) else { return [] }
    let bytes: [UInt8] = file.bytes(at: 0, count: min(file.status.st_size, 1 << 20))
    return String(decoding: bytes, as: UTF8.self).utf8.split(separator: UInt8(ascii: "\n")).map {
      Substring($0)
    }
  }

  /// Where a symbolic link points.
  package static func link(at path: String) -> String? {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4_096) { buffer in
      let count: Int =
        buffer.baseAddress.map { readlink(FileName.bytes(of: path), $0, buffer.count) } ?? -1
      return count < 0 ? nil : FileName.text(of: UnsafeRawBufferPointer(buffer)[..<count])
    }
  }

  @discardableResult
  package static func write(_ text: String, to path: String) -> Bool {
    guard let file = Descriptor.open(path, flags: O_WRONLY | O_CREAT | O_TRUNC) else {
      return false
    }
    return fchmod(file.number, 0o644) == 0 && file.put(Array(text.utf8), at: 0)
  }
}

extension stat {
  package var isProgram: Bool { isRegular && st_mode & 0o111 != 0 }
  package var inode: Inode { Inode(device: st_dev, number: st_ino) }
}

/// What identifies a real file while it exists.
package struct Inode: Hashable {
  let device: dev_t
  package let number: ino_t

  package init(device: dev_t, number: ino_t) {
    self.device = device
    self.number = number
  }
}

extension Dictionary where Key == Inode {
  /// Moves the entries to the new inodes of their files, replacing any stale entry that had such an inode.
  package mutating func follow(_ moves: [Inode: Inode]) {
    let old: Self = self
    self = old.filter { moves[$0.key] == nil }
    for (from, to) in moves { self[to] = old[from] }
  }
}
#endif
