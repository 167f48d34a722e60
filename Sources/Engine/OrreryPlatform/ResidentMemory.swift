/// The resident set of a process at one moment, in bytes; empty if the process has ended.
package struct ResidentMemory {
  package let total: Int
  /// The part that no file backs: heap and stacks, but not the code that has been paged in.
  package let anonymous: Int
}

/// Measures the memory of one process, as often as it is asked.
package struct MemoryGauge: Sendable {
  /// The gauge of this process.
  package static let own: MemoryGauge = MemoryGauge(of: getpid())

  #if canImport(Darwin)
    private let process: pid_t

    package init(of process: pid_t) {
      self.process = process
    }

    package var resident: ResidentMemory {
      var usage = rusage_info_v2()
      _ = withUnsafeMutablePointer(to: &usage) {
        $0.withMemoryRebound(to: rusage_info_t?.self, capacity: 1) {
          proc_pid_rusage(process, RUSAGE_INFO_V2, $0)
        }
      }
      // The footprint includes compressed pages, which the resident size leaves out.
      let footprint = Int(usage.ri_phys_footprint)
      return ResidentMemory(
        total: max(Int(usage.ri_resident_size), footprint), anonymous: footprint)
    }
  #else
    /// Stays open: opening costs more than reading.
    private let statm: Descriptor

    package init(of process: pid_t) {
      // In a PID namespace with the outer /proc, only `self` leads to this process.
      let name = process == getpid() ? "self" : "\(process)"
      statm = Descriptor(owning: open("/proc/\(name)/statm", O_RDONLY | O_CLOEXEC))
    }

    /// The first three fields count the pages that are mapped, resident, and resident but shared.
    package var resident: ResidentMemory {
      let pages = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 128) { buffer in
        buffer[..<max(0, pread(statm.number, buffer.baseAddress, buffer.count, 0))]
          .split(separator: UInt8(ascii: " "), maxSplits: 3).prefix(3)
          .map { digits in digits.reduce(0) { $0 * 10 + Int($1 & 0xf) } }
      }
      guard pages.count == 3 else { return ResidentMemory(total: 0, anonymous: 0) }
      let size = Int(getpagesize())
      return ResidentMemory(total: pages[1] * size, anonymous: (pages[1] - pages[2]) * size)
    }
  #endif
}
