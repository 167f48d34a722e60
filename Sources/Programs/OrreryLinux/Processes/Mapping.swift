#if os(Linux)
package import OrreryPlatform

/// A line of `/proc/PID/maps`.
package struct Mapping {
  package var addresses: Range<Int>
  /// The permissions as the kernel prints them, such as `rw-p`.
  package var permissions: String
  /// The offset in the mapped file at which the mapping begins.
  package let offset: Int
  package let device: String
  package let inode: ino_t
  /// The path of the mapped file, or a name such as `[stack]`; empty for anonymous memory.
  package var path: String
  /// The bytes of its anonymous pages that have been written to; only `smaps` tells.
  package var touched: Int = 0

  package var isAccessible: Bool { !permissions.hasPrefix("---") }
  package var isWritable: Bool { permissions.contains("w") }
  package var isExecutable: Bool { permissions.contains("x") }
  package var isShared: Bool { permissions.hasSuffix("s") }

  /// Parses a line of `maps`; nil for any other line, and for the page of `vsyscall`, which lies beyond a process's
  /// addresses.
  package init?(_ line: [UInt8], onlyShared: Bool) {
    let parsed: Mapping? = line.withUnsafeBufferPointer { Mapping($0, onlyShared: onlyShared) }
    guard let parsed else { return nil }
    self = parsed
  }

  /// Parses a line of `maps` without copying or splitting it, since a server with hundreds of mappings may read its
  /// `stat` every second.
  package init?(_ line: UnsafeBufferPointer<UInt8>, onlyShared: Bool) {
    guard let start = line.baseAddress else { return nil }
    var fields = Fields(place: start, end: start + line.count)
    guard let low = fields.number(radix: 16), let high = fields.number(radix: 16), low <= high
    else { return nil }
    permissions = fields.word()
    guard !onlyShared || permissions.hasSuffix("s"), let offset = fields.number(radix: 16)
    else { return nil }
    device = fields.word()
    guard let inode = fields.unsigned(radix: 10) else { return nil }
    addresses = low..<high
    self.offset = offset
    self.inode = ino_t(inode)
    path = fields.rest()
  }
}

/// Reads a line from left to right; each field ends with one separator.
private struct Fields {
  var place: UnsafePointer<UInt8>
  let end: UnsafePointer<UInt8>

  mutating func number(radix: UInt) -> Int? {
    guard let value = unsigned(radix: radix), value >> 63 == 0 else { return nil }
    return Int(bitPattern: value)
  }

  mutating func unsigned(radix: UInt) -> UInt? {
    var (value, count): (UInt, Int) = (0, 0)
    let length: Int = end - place
    while count < length {
      let byte = UInt(place[count])
      let digit: UInt = byte >= 97 ? byte - 87 : byte <= 57 ? byte &- 48 : .max
      guard digit < radix else { break }
      value = value &* radix &+ digit
      count = count + 1
    }
    place += min(count + 1, length)
    return count > 0 ? value : nil
  }

  mutating func word() -> String {
    var count: Int = 0
    let length: Int = end - place
    while count < length, place[count] != 32 { count += 1 }
    defer { place += min(count + 1, length) }
    return String(decoding: UnsafeBufferPointer(start: place, count: count), as: UTF8.self)
  }

  /// Reads the rest of the line, after the spaces that pad it.
  mutating func rest() -> String {
    while place != end, place.pointee == 32 { place += 1 }
    return String(decoding: UnsafeBufferPointer(start: place, count: end - place), as: UTF8.self)
  }
}
#endif
