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
#endif
