#if os(Linux)
import Determinism
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The memory map and memory usage of a process, as the simulated `/proc` reports them.
///
/// The resident size of private anonymous memory is that of its touched pages, which the program alone decides. Which
/// pages of files and of shared memory are resident depends on the real machine's page cache, and those of stacks on
/// its processor, so such a mapping is reported as resident up to a fixed bound.
struct MemoryMap {
  private typealias Part = (mapping: Mapping, resident: Int)

  /// The most bytes of a mapped file, or of shared memory, that are reported as resident.
  private static let mostResident: Int = 8 << 20
  /// The multiple to which the size of touched memory is rounded up in reports.
  ///
  /// The rounding hides that a signal's frame may touch one page more on another processor model.
  private static let grain: Int = 1 << 20
  /// For how long `/proc/PID/stat` repeats its memory figures while no mapping changes; servers poll it, and measuring
  /// is slow.
  private static let interval: Nanoseconds = .seconds(1)
  /// The bytes reported as resident for a thread's stack of which little has been touched.
  private static let mostResidentStack: Int = 64 << 10
  /// The size of the largest inaccessible mapping that is taken for the guard pages below a thread's stack.
  private static let largestGuard: Int = 64 << 10

  private let tree: ProcTree
  private let program: String?
  /// Whether the process is a fork that has not called exec.
  private let isFork: Bool
  private var parts: [Part] = []

  /// The cached memory figures of `/proc/PID/stat`, with the real page counts and the time at which they were measured.
  struct Totals {
    let counts: [ArraySlice<UInt8>]
    let size: Int
    let resident: Int
    let time: ProgramInstant
  }

  static func totals(of process: TracedProcess, in tree: ProcTree) -> Totals {
    // The other fields count resident pages, which depend on the machine.
    let counts: [ArraySlice<UInt8>] = Array(ProcessFile("statm", of: process.identifier).text.utf8)
      .split(separator: 32).enumerated().filter { [0, 3, 5].contains($0.offset) }.map(\.element)
    let now: ProgramInstant = tree.kernel.clock.now
    if let last = process.traits.memory, last.counts == counts, now - last.time < interval {
      return last
    }
    let map: MemoryMap = MemoryMap(of: process, in: tree)
    let totals: Totals = Totals(counts: counts, size: map.size, resident: map.resident, time: now)
    process.traits.memory = totals
    return totals
  }

  /// The bytes of anonymous memory of all the node's processes, measured at most 100 ms of virtual time ago.
  static func usage(in tree: ProcTree) -> Int {
    let now: ProgramInstant = tree.kernel.clock.now
    if let last = tree.kernel.memory.shownUsage, now - last.time < interval / 10 {
      return last.bytes
    }
    let all: Int = tree.processes.filter { !$0.hasEnded }.reduce(0) {
      $0 + MemoryMap(of: $1, in: tree).anonymous
    }
    // Forks share pages, which the limit counts once; a node that still runs is below it.
    let bytes: Int = min(all, tree.machine.memory / 16 * 15)
    tree.kernel.memory.shownUsage = (now, bytes)
    return bytes
  }

  /// Reads the mappings of a process.
  ///
  /// Resident sizes are right only with `measures`, which makes the kernel walk the page tables.
  init(of process: TracedProcess, in tree: ProcTree, measures: Bool = true) {
    (self.tree, program) = (tree, FileTree.link(at: "/proc/\(process.identifier)/exe"))
    isFork = process.parent != nil && !process.hasExecuted
    var left: Int = tree.machine.memory
    for mapping in Self.mappings(of: process, measures: measures) {
      let isStack: Bool =
        mapping.path.isEmpty
        && parts.last.map {
          !$0.mapping.isAccessible && $0.mapping.addresses.count <= Self.largestGuard
            && $0.mapping.addresses.upperBound == mapping.addresses.lowerBound
        } == true
      let isPrivate: Bool = mapping.inode == 0 && !mapping.isShared && mapping.path != "[stack]"
      let touched: Int = (mapping.touched + Self.grain - 1) / Self.grain * Self.grain
      let bound: Int =
        !mapping.isAccessible
        ? 0
        : isStack && touched <= Self.grain
          ? Self.mostResidentStack : isPrivate ? max(touched, Self.grain) : Self.mostResident
      let resident: Int = min(mapping.addresses.count, bound, left)
      parts.append((mapping, resident))
      left -= resident
    }
  }

  /// Reads a process's mappings and merges adjacent anonymous ones that are alike.
  ///
  /// Whether the real kernel merges them depends on its version, and on earlier forks.
  private static func mappings(of process: TracedProcess, measures: Bool) -> [Mapping] {
    ProcessFile(measures ? "smaps" : "maps", of: process.identifier).mappings(onlyShared: false)
      .reduce(into: []) {
        all, real in
        var next: Mapping = real
        // The size of these pages depends on the version too, so they count as part of what `AddressLayout` reserves.
        if next.path.hasPrefix("[vvar") { (next.path, next.permissions) = ("", "---p") }
        guard let last = all.last, last.addresses.upperBound == next.addresses.lowerBound,
          next.inode == 0, !next.isShared,
          last.path == next.path, last.permissions == next.permissions
        else { return all.append(next) }
        all[all.count - 1].addresses = last.addresses.lowerBound..<next.addresses.upperBound
        all[all.count - 1].touched += next.touched
      }
  }

  var size: Int { size { _ in true } }
  var resident: Int { parts.reduce(0) { $0 + $1.resident } }

  private var anonymous: Int { parts.reduce(0) { $0 + Self.anonymous(in: $1) } }
  private var code: Int { size { $0.isExecutable && $0.path == program } }
  private var stack: Int { size { $0.path == "[stack]" } }
  private var data: Int { size { $0.isWritable && !$0.isShared } }

  private func size(where counts: (Mapping) -> Bool) -> Int {
    parts.reduce(0) { $0 + (counts($1.mapping) ? $1.mapping.addresses.count : 0) }
  }

  private static func anonymous(in part: Part) -> Int {
    !part.mapping.isShared && (part.mapping.isWritable || part.mapping.inode == 0)
      ? part.resident : 0
  }

  /// The bytes of a forked process's mapping that are reported as shared with its parent; on arm64, Redis exits if a
  /// fork has none.
  ///
  /// The real count is not used, since it would differ in a process restored from a snapshot, which shares all its
  /// pages.
  private func inherited(in part: Part) -> Int {
    isFork ? min(Self.anonymous(in: part), Self.grain) : 0
  }

  /// The text of `/proc/PID/statm`.
  var pages: String {
    [size, resident, resident - anonymous, code, 0, data, 0].map { String($0 / Machine.pageSize) }
      .joined(separator: " ")
  }

  /// The lines about memory in `/proc/PID/status`.
  var status: String {
    let amounts: KeyValuePairs<String, Int> = [
      "VmPeak": size, "VmSize": size, "VmLck": 0, "VmPin": 0, "VmHWM": resident, "VmRSS": resident,
      "RssAnon": anonymous, "RssFile": resident - anonymous, "RssShmem": 0, "VmData": data - stack,
      "VmStk": stack, "VmExe": code, "VmLib": size(where: \.isExecutable) - code, "VmPTE": 0,
      "VmSwap": 0,
      "HugetlbPages": 0,
    ]
    return amounts.map { "\($0):\t" + "\($1 >> 10) kB\n".padded(to: 12) }.joined()
  }

  /// The text of `/proc/PID/maps`, or that of `smaps` if `withAmounts` is set.
  func text(withAmounts: Bool) -> String {
    var (text, file): (String, (path: String, identity: String)) = ("", ("", "00:00 0"))
    for part in parts {
      let mapping: Mapping = part.mapping
      if mapping.path != file.path { file = (mapping.path, identity(of: mapping)) }
      let access: String = "\(mapping.permissions) \(String(mapping.offset, width: 8, radix: 16))"
      text += Self.heading(
        mapping.addresses, facts: "\(access) \(file.identity)", name: mapping.path)
      guard withAmounts else { continue }
      let flags: [String] = zip(mapping.permissions, ["rd ", "wr ", "ex ", "sh "])
        .map { "-p".contains($0) ? "" : $1 }
      text += String(amount: "Size", bytes: mapping.addresses.count)
      for name in ["KernelPageSize", "MMUPageSize"] {
        text += String(amount: name, bytes: Machine.pageSize)
      }
      text += amounts(of: [part])
      text += "VmFlags: \(flags.joined())mr mw me \n"
    }
    return text
  }

  /// The text of `/proc/PID/smaps_rollup`.
  var sums: String {
    guard let first = parts.first?.mapping, let last = parts.last?.mapping else { return "" }
    let all: Range<Int> = first.addresses.lowerBound..<last.addresses.upperBound
    return Self.heading(all, facts: "---p 00000000 00:00 0", name: "[rollup]") + amounts(of: parts)
  }

  /// The device and inode of a mapped file as `stat` shows them; a deleted file's inode is a hash of its last path.
  private func identity(of mapping: Mapping) -> String {
    guard mapping.path.hasPrefix("/") else { return "00:00 0" }
    guard let status = tree.kernel.view.open(mapping.path)?.status else {
      return "00:01 \(Digest(of: Array(mapping.path.utf8)).value >> 33)"
    }
    return tree.host.file(status).map { "00:02 \($0.number)" }
      ?? "00:01 \(tree.kernel.files.number(of: status.inode))"
  }

  private static func heading(_ addresses: Range<Int>, facts: String, name: String) -> String {
    let start: String =
      "\(String(addresses.lowerBound, width: 8, radix: 16))-"
      + "\(String(addresses.upperBound, width: 8, radix: 16)) \(facts) "
    return start + (name.isEmpty ? "" : "".padded(to: 73 - start.utf8.count) + name) + "\n"
  }

  private func amounts(of parts: [Part]) -> String {
    let resident: Int = parts.reduce(0) { $0 + $1.resident }
    let anonymous: Int = parts.reduce(0) { $0 + Self.anonymous(in: $1) }
    let shared: Int = parts.reduce(0) { $0 + inherited(in: $1) }
    let amounts: KeyValuePairs<String, Int> = [
      "Rss": resident, "Pss": resident, "Shared_Clean": 0, "Shared_Dirty": shared,
      "Private_Clean": resident - anonymous, "Private_Dirty": anonymous - shared,
      "Referenced": resident, "Anonymous": anonymous, "AnonHugePages": 0, "Swap": 0, "SwapPss": 0,
      "Locked": 0,
    ]
    return amounts.map { String(amount: $0, bytes: $1) }.joined()
  }
}
#endif
