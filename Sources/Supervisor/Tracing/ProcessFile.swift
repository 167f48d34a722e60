#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// A small file below `/proc`; it reads as empty where there is none.
struct ProcessFile {
  private let descriptor: Descriptor?

  /// A file about a thread, or about the whole process that it belongs to.
  init(_ name: String, of identifier: pid_t, isOfProcess: Bool = false) {
    let task = isOfProcess ? "" : "/task/\(identifier)"
    let number = open("/proc/\(identifier)\(task)/\(name)", O_RDONLY | O_CLOEXEC)
    descriptor = number < 0 ? nil : Descriptor(owning: number)
  }

  var text: String { text(from: 0) }

  private func text(from offset: Int) -> String {
    guard let descriptor else { return "" }
    return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 4_096) { buffer in
      let count = max(0, pread(descriptor.number, buffer.baseAddress, buffer.count, offset))
      return String(decoding: buffer[..<count], as: UTF8.self)
    }
  }

  /// The file and the offset in it behind an address of shared memory, if this is `maps`.
  func sharedPlace(of address: Int) -> (file: Substring, offset: Int)? {
    guard let (fields, offset) = mapping(of: address), fields[1].last == "s" else { return nil }
    return (fields[3] + " " + fields[4], offset)
  }

  /// Whether a file is mapped shared and writable, if this is `maps`.
  func sharesForWriting(_ path: String) -> Bool {
    mappings.contains { $0.count == 6 && $0[1] == "rw-s" && $0[5].drop { $0 == " " } == path }
  }

  private var mappings: [[Substring]] {
    var all = ""
    while case let part = text(from: all.utf8.count), !part.isEmpty { all += part }
    return all.split(separator: "\n").map { $0.split(separator: " ", maxSplits: 5) }
  }

  /// The fields of the line of `maps` that covers an address, and the address's offset in its file.
  func mapping(of address: Int) -> (fields: [Substring], offset: Int)? {
    for fields in mappings where fields.count > 4 {
      let numbers = (fields[0].split(separator: "-") + [fields[2]]).compactMap {
        Int($0, radix: 16)
      }
      guard numbers.count == 3, numbers[0] <= address, address < numbers[1] else { continue }
      return (fields, numbers[2] + address - numbers[0])
    }
    return nil
  }

  /// Whether the thread sleeps in the kernel, and its processor time in nanoseconds, if this is `stat`.
  ///
  /// The time includes that of the children that its process has reaped.
  var activity: (isAsleep: Bool, processorTime: Int64) {
    let fields = (text.split(separator: ")").last ?? "").split(separator: " ")
    guard fields.count > 14 else { return (false, 0) }
    let ticks = fields[11...14].reduce(0) { $0 + (Int64($1) ?? 0) }
    return (fields[0] == "S", ticks * 1_000_000_000 / Int64(sysconf(Int32(_SC_CLK_TCK))))
  }

  /// The signal sets with some names, such as `SigBlk`, if this is `status`.
  func signalSets(_ names: [String]) -> [UInt64] {
    // PostgreSQL signals at every commit, and splitting by characters would be a tenth of its runs.
    let lines: [ArraySlice<UInt8>] = Array(text.utf8).split(separator: UInt8(ascii: "\n"))
    return names.map { name in
      lines.first { $0.starts(with: name.utf8) }
        .flatMap { UInt64(String(decoding: $0.suffix(16), as: UTF8.self), radix: 16) } ?? 0
    }
  }
}
#endif
