#if os(Linux)
package import OrreryPlatform

/// A small file below `/proc`; it reads as empty where there is none.
package struct ProcessFile {
  private let descriptor: Descriptor?

  /// A file about a thread, or about the whole process that it belongs to.
  package init(_ name: String, of identifier: pid_t, isOfProcess: Bool = false) {
    let task = isOfProcess ? "" : "/task/\(identifier)"
    let number = open("/proc/\(identifier)\(task)/\(name)", O_RDONLY | O_CLOEXEC)
    descriptor = number < 0 ? nil : Descriptor(owning: number)
  }

  init(ofMachine name: String) {
    descriptor = Descriptor.open("/proc/\(name)", flags: O_RDONLY)
  }

  /// The first 4,096 bytes of the file, as text.
  package var text: String {
    guard let descriptor else { return "" }
    return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 4_096) { buffer in
      let count = max(0, pread(descriptor.number, buffer.baseAddress, buffer.count, 0))
      return String(decoding: buffer[..<count], as: UTF8.self)
    }
  }

  /// The whole contents of the file, however long.
  package var bytes: [UInt8] {
    var all: [UInt8] = []
    while let part = descriptor?.bytes(at: all.count, count: 1 << 14), !part.isEmpty { all += part }
    return all
  }

  package var lines: [[UInt8]] { bytes.split(separator: UInt8(ascii: "\n")).map(Array.init) }

  /// Parses the file, which must be `maps` or `smaps`, into its mappings.
  package func mappings(onlyShared: Bool) -> [Mapping] {
    Self.mappings(in: bytes, onlyShared: onlyShared)
  }

  static func mappings(in bytes: [UInt8], onlyShared: Bool) -> [Mapping] {
    bytes.withUnsafeBufferPointer { text in
      var (mappings, start): ([Mapping], Int) = ([], 0)
      while let base = text.baseAddress, let end = memchr(base + start, 10, text.count - start) {
        let length: Int = UnsafeRawPointer(end) - UnsafeRawPointer(base + start)
        let line = UnsafeBufferPointer(start: base + start, count: length)
        if let mapping = Mapping(line, onlyShared: onlyShared) {
          mappings.append(mapping)
        } else if !onlyShared, !mappings.isEmpty, length > 10,
          memcmp(base + start, "Anonymous:", 10) == 0 || memcmp(base + start, "Swap:", 5) == 0
        {
          mappings[mappings.count - 1].touched +=
            line.reduce(0) { $1 &- 48 < 10 ? 10 * $0 + Int($1 - 48) : $0 } << 10
        }
        start += length + 1
      }
      return mappings
    }
  }

  /// The mapping that covers an address, and the address's offset in its file, if this is `maps`.
  package func mapping(of address: Int, onlyShared: Bool = false) -> (
    mapping: Mapping, offset: Int
  )? {
    mappings(onlyShared: onlyShared).first { $0.addresses.contains(address) }
      .map { ($0, $0.offset &+ (address - $0.addresses.lowerBound)) }
  }

  /// The file and the offset in it behind an address of shared memory, if this is `maps`.
  package func sharedPlace(of address: Int) -> (file: Substring, offset: Int)? {
    mapping(of: address, onlyShared: true).map { ("\($0.device) \($0.inode)", $1) }
  }

  /// Whether the thread sleeps in the kernel, and its processor time in nanoseconds, if this is `stat`.
  ///
  /// The time includes that of the children that its process has reaped.
  package var activity: (isAsleep: Bool, processorTime: Int64) {
    let fields = fieldsAfterName
    guard fields.count > 14 else { return (false, 0) }
    let ticks = fields[11...14].reduce(0) { $0 + (Int64($1) ?? 0) }
    return (fields[0] == "S", ticks * 1_000_000_000 / Int64(sysconf(Int32(_SC_CLK_TCK))))
  }

  /// The kernel's `PF_` flags of the thread, if this is `stat`.
  var taskFlags: UInt64 { fieldsAfterName.dropFirst(6).first.flatMap { UInt64($0) } ?? 0 }

  /// Some fields after the name, counted from 1 as in proc(5), if this is `stat`.
  package func numbers(_ places: [Int]) -> [Int] {
    let fields: [Substring] = fieldsAfterName
    return places.compactMap { fields.indices.contains($0 - 3) ? Int(fields[$0 - 3]) : nil }
  }

  private var fieldsAfterName: [Substring] {
    (text.split(separator: ")").last ?? "").split(separator: " ")
  }

  /// The signal sets with some names, such as `SigBlk`, if this is `status`.
  package func signalSets(_ names: [String]) -> [UInt64] {
    // PostgreSQL signals at every commit, and splitting by characters would be a tenth of its runs.
    let lines: [ArraySlice<UInt8>] = Array(text.utf8).split(separator: UInt8(ascii: "\n"))
    return names.map { name in
      lines.first { $0.starts(with: name.utf8) }
        .flatMap { UInt64(String(decoding: $0.suffix(16), as: UTF8.self), radix: 16) } ?? 0
    }
  }
}
#endif
