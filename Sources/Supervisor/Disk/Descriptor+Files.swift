#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Regular files, read and written without moving their offset.
extension Descriptor {
  /// An open file by its path; nil if that fails.
  static func open(_ path: String, flags: Int32, mode: mode_t = 0o644) -> Descriptor? {
    let number: Int32 = OrreryPlatform.open(path, flags | O_CLOEXEC, mode)
    return number < 0 ? nil : Descriptor(owning: number)
  }

  /// The same file for reading, or for writing too, with an offset of its own, whatever its mode.
  func reopened(as access: Int32 = O_RDWR) -> Descriptor? {
    let path: String = "/proc/self/fd/\(number)"
    if let opened = Self.open(path, flags: access) { return opened }
    let mode: mode_t = status.st_mode
    chmod(path, mode | 0o600)
    defer { chmod(path, mode) }
    return Self.open(path, flags: access)
  }

  func bytes(at offset: Int, count: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      filled = max(0, pread(number, buffer.baseAddress, count, offset))
    }
  }

  @discardableResult
  func put(_ bytes: [UInt8], at offset: Int) -> Bool {
    pwrite(number, bytes, bytes.count, offset) == bytes.count
  }

  /// The bytes in a range; a long one leaves out its holes, and moves the offset.
  func extents(in range: Range<Int>) -> [(offset: Int, bytes: [UInt8])] {
    let (seekData, seekHole): (Int32, Int32) = (3, 4)
    guard range.count > 1 << 16 else {
      return range.isEmpty
        ? [] : [(range.lowerBound, bytes(at: range.lowerBound, count: range.count))]
    }
    var (found, next): ([(offset: Int, bytes: [UInt8])], Int) = ([], range.lowerBound)
    while case let start = lseek(number, next, seekData), range.contains(start) {
      next = min(lseek(number, start, seekHole), range.upperBound, start + 1 << 26)
      found.append((start, bytes(at: start, count: next - start)))
    }
    return found
  }
}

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

  static func remove(_ path: String) { WorkingDirectories.remove(path) }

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
