#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Trees of real files.
enum FileTree {
  /// The paths below a directory, relative to it, sorted, each directory before its entries.
  static func entries(of root: String, below folder: String = "") -> [(path: String, status: stat)]
  {
    let names: [String] =
      (try? FileManager.default.contentsOfDirectory(atPath: "\(root)/\(folder)")) ?? []
    return names.sorted().flatMap { name -> [(path: String, status: stat)] in
      var status = stat()
      guard lstat("\(root)/\(folder)\(name)", &status) == 0 else { return [] }
      let inner = status.isDirectory ? entries(of: root, below: "\(folder)\(name)/") : []
      return [(folder + name, status)] + inner
    }
  }

  /// Copies files, directories and symbolic links, with their modes and holes.
  @discardableResult
  static func copy(_ source: String, to target: String) -> Bool {
    var status = stat()
    guard stat(source, &status) == 0 else { return false }
    return ([("", status)] + entries(of: source)).allSatisfy { path, status in
      let (from, to) = path.isEmpty ? (source, target) : ("\(source)/\(path)", "\(target)/\(path)")
      let mode: mode_t = status.st_mode & 0o777
      if status.isDirectory { return mkdir(to, mode | 0o700) == 0 || errno == EEXIST }
      if let link = link(at: from), !path.isEmpty { return symlink(link, to) == 0 }
      guard status.isRegular else { return true }
      guard let input = Descriptor.open(from, flags: O_RDONLY),
        let output = Descriptor.open(to, flags: O_WRONLY | O_CREAT | O_TRUNC, mode: mode)
      else { return false }
      return ftruncate(output.number, status.st_size) == 0
        && input.extents(in: 0..<status.st_size).allSatisfy { output.put($1, at: $0) }
    }
  }

  /// Where a symbolic link points.
  static func link(at path: String) -> String? {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4_096) { buffer in
      let count: Int = buffer.baseAddress.map { readlink(path, $0, buffer.count) } ?? -1
      return count < 0
        ? nil : String(decoding: UnsafeRawBufferPointer(buffer)[..<count], as: UTF8.self)
    }
  }

  @discardableResult
  static func write(_ text: String, to path: String) -> Bool {
    Descriptor.open(path, flags: O_WRONLY | O_CREAT | O_TRUNC)?.put(Array(text.utf8), at: 0) == true
  }
}

extension stat {
  var isDirectory: Bool { st_mode & S_IFMT == S_IFDIR }
  var isRegular: Bool { st_mode & S_IFMT == S_IFREG }
  var inode: Inode { Inode(device: st_dev, number: st_ino) }
}

/// What identifies a real file while it exists.
struct Inode: Hashable {
  let device: dev_t
  let number: ino_t
}
#endif
