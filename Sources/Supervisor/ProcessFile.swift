import Glibc

/// A small file below `/proc`; it reads as empty where there is none.
struct ProcessFile {
  private let descriptor: Descriptor?

  init(_ name: String, of identifier: pid_t) {
    let number = open("/proc/\(identifier)/task/\(identifier)/\(name)", O_RDONLY | O_CLOEXEC)
    descriptor = number < 0 ? nil : Descriptor(owning: number)
  }

  var text: String {
    guard let descriptor else { return "" }
    return String(unsafeUninitializedCapacity: 4_096) {
      max(0, pread(descriptor.number, $0.baseAddress, $0.count, 0))
    }
  }

  /// The resident memory that no file backs, in bytes, if this is `statm`.
  var anonymousBytes: Int {
    let fields = text.utf8.split(separator: UInt8(ascii: " "), maxSplits: 3).prefix(3)
    let pages = fields.map { $0.reduce(0) { $0 * 10 + Int($1 & 0xf) } }
    return pages.count == 3 ? (pages[1] - pages[2]) * Int(getpagesize()) : 0
  }

  /// Whether the thread sleeps in the kernel, and its processor time in nanoseconds, if this is `stat`.
  var activity: (isAsleep: Bool, processorTime: Int64) {
    let fields = (text.split(separator: ")").last ?? "").split(separator: " ")
    guard fields.count > 12 else { return (false, 0) }
    let ticks = (Int64(fields[11]) ?? 0) + (Int64(fields[12]) ?? 0)
    return (fields[0] == "S", ticks * 1_000_000_000 / Int64(sysconf(Int32(_SC_CLK_TCK))))
  }

  /// The signal sets with some names, such as `SigBlk`, if this is `status`.
  func signalSets(_ names: [String]) -> [UInt64] {
    let lines = text.split(separator: "\n")
    return names.map { name in
      lines.first { $0.hasPrefix(name) }.flatMap { UInt64($0.suffix(16), radix: 16) } ?? 0
    }
  }
}
