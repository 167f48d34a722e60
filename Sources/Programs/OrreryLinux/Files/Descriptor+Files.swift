#if os(Linux)
package import OrreryPlatform

/// Regular files, read and written without moving their offset.
extension Descriptor {
  package typealias Extent = (offset: Int, bytes: [UInt8])

  private static let (seekData, seekHole): (Int32, Int32) = (3, 4)

  /// An open file by its path; nil if that fails.
  package static func open(_ path: String, flags: Int32, mode: mode_t = 0o644) -> Descriptor? {
    let number: Int32 = OrreryPlatform.open(FileName.bytes(of: path), flags | O_CLOEXEC, mode)
    return number < 0 ? nil : Descriptor(owning: number)
  }

  /// The path of the open file, as `/proc/self/fd` shows it.
  package var path: String? { FileTree.link(at: "/proc/self/fd/\(number)") }

  /// The path of an entry, if this is a directory.
  package func path(of name: [UInt8]) -> String? {
    path.map { "\($0)/\(String(decoding: name, as: UTF8.self))" }
  }

  /// Opens the file again with an offset of its own, even if its mode forbids that access.
  package func reopened(as access: Int32 = O_RDWR) -> Descriptor? {
    let path: String = "/proc/self/fd/\(number)"
    if let opened = Self.open(path, flags: access) { return opened }
    let mode: mode_t = status.st_mode
    chmod(path, mode | 0o600)
    defer { chmod(path, mode) }
    return Self.open(path, flags: access)
  }

  package func bytes(at offset: Int, count: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      filled = max(0, pread(number, buffer.baseAddress, count, offset))
    }
  }

  @discardableResult
  package func put(_ bytes: [UInt8], at offset: Int) -> Bool {
    pwrite(number, bytes, bytes.count, offset) == bytes.count
  }

  /// Where the next bytes begin that are no hole, or nil if there are none; it moves the offset.
  package func nextData(from offset: Int) -> Int? {
    let start: Int = lseek(number, offset, Self.seekData)
    return start < 0 ? nil : start
  }

  package func nextHole(from offset: Int) -> Int { lseek(number, offset, Self.seekHole) }

  /// The bytes in a range; a long one leaves out its holes, and moves the offset.
  package func extents(in range: Range<Int>) -> [Extent] {
    guard range.count > 1 << 16 else {
      return range.isEmpty
        ? [] : [(range.lowerBound, bytes(at: range.lowerBound, count: range.count))]
    }
    var (found, next): ([Extent], Int) = ([], range.lowerBound)
    while let start = nextData(from: next), range.contains(start) {
      next = min(nextHole(from: start), range.upperBound, start + 1 << 26)
      found.append((start, bytes(at: start, count: next - start)))
    }
    return found
  }

  /// The result of `openat2` with `O_PATH`, this directory as the root, and further `RESOLVE_` flags.
  package func openAsRoot(_ path: String, resolving flags: Int) -> Int {
    let resolveInRoot: Int = 0x10
    let how: [Int] = [Int(Linux.pathOnly | O_CLOEXEC), 0, resolveInRoot | flags]
    return FileName.bytes(of: path).withUnsafeBytes { path in
      how.withUnsafeBytes { how in
        var result: Int
        // A rename anywhere on the machine can make the walk over ".." fail.
        repeat {
          result = RealCall.openBeneath(
            Int(number), Int(bitPattern: path.baseAddress),
            Int(bitPattern: how.baseAddress), 24)
        } while result == -Int(EAGAIN)
        return result
      }
    }
  }
}
#endif
