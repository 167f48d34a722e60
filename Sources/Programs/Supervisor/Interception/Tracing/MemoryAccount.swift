#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Compares the memory of a program with its limit: anonymous and shared memory, each page counted once.
///
/// Pages of files do not count, since the kernel can drop them. An exact count walks the page tables, so it is
/// made only when a quick one, which counts a shared page for every process, exceeds the limit.
struct MemoryAccount {
  /// A copy on write changes no quick count, so the exact one is repeated after this much virtual time.
  private static let interval: Nanoseconds = .milliseconds(100)
  /// How `maps` names shared memory.
  static let sharedNames: [String] = [
    "/dev/zero", "/dev/shm/", "/SYSV", "/memfd:", "[anon_shmem",
  ]

  /// No kernel clears pages faster.
  private static let mostBytesPerNanosecond: Int = 64

  /// What `/proc` and `/sys` last told of the node's use, and when.
  var shownUsage: (time: ProgramInstant, bytes: Int)?
  private let limit: Int
  /// The real time for which the program has to run before it can have reached the limit.
  private var respite: Duration = .zero
  /// At least what its snapshots hide from both counts, by sharing its pages.
  private var frozen: Int = 0
  /// The last exact count: when it was made, and the quick count above which it could exceed the limit.
  private var last: (time: ProgramInstant, ceiling: Int)?
  /// The files of `memfd_create`, which take memory without being mapped.
  private var files: [(process: TracedProcess, number: Int32, inode: Inode)] = []

  init(limits: ProgramLimits) {
    limit = limits.memory << 20
  }

  /// After a snapshot the count is only an upper bound.
  var isEstimate: Bool { frozen > 0 }

  mutating func addFile(_ number: Int32, of process: TracedProcess) {
    if let copy = try? process.copy(of: number) {
      files.append((process, number, copy.status.inode))
    }
  }

  /// Call before its processes are first forked.
  mutating func noteSnapshot(of processes: [TracedProcess]) {
    for process in processes { frozen += Self.share(of: process.identifier, without: []) }
  }

  mutating func isExceeded(
    by processes: [TracedProcess], at now: ProgramInstant, after work: Duration
  )
    -> Bool
  {
    respite -= work
    guard respite <= .zero else { return false }
    let open: [stat?] = files.map { file in
      (try? file.process.copy(of: file.number).status).flatMap { $0.inode == file.inode ? $0 : nil }
    }
    files = zip(files, open).filter { $1 != nil }.map(\.0)
    let held: Int = open.reduce(frozen) { $0 + ($1?.st_blocks ?? 0) * 512 }
    let quick: Int = processes.reduce(held) { $0 + ($1.memory?.resident.total ?? 0) }
    respite = .nanoseconds((limit - quick) / Self.mostBytesPerNanosecond)
    guard quick > limit else { return false }
    if let last, quick <= last.ceiling, now - last.time < Self.interval { return false }
    let counted: [ino_t] = files.map(\.inode.number)
    let exact: Int = processes.filter { !$0.hasEnded }
      .reduce(held) { $0 + Self.share(of: $1.identifier, without: counted) }
    last = (now, quick + limit - exact)
    return exact > limit
  }

  /// Whether one running thread's process is above a limit by itself.
  static func isExceeded(_ limits: ProgramLimits, by thread: pid_t) -> Bool {
    let limit: Int = limits.memory << 20
    return MemoryGauge(of: thread).resident.total > limit && share(of: thread, without: []) > limit
  }

  /// The bytes of a process, where a page that several have is divided among them (PSS).
  private static func share(of process: pid_t, without files: [ino_t]) -> Int {
    let sums: [[UInt8]] = ProcessFile("smaps_rollup", of: process).lines
    let anonymous: Int = bytes("Pss_Anon:", in: sums[...])
    guard bytes("Pss_Shmem:", in: sums[...]) > 0 else { return anonymous }
    // That sum includes the node's own files if they lie on a tmpfs, which must make no difference.
    let lines: [[UInt8]] = ProcessFile("smaps", of: process).lines
    return lines.indices.reduce(anonymous) { sum, index in
      guard let mapping = Mapping(lines[index], onlyShared: true), !files.contains(mapping.inode),
        sharedNames.contains(where: mapping.path.hasPrefix)
      else { return sum }
      return sum + bytes("Pss:", in: lines[index...])
    }
  }

  private static func bytes(_ name: String, in lines: ArraySlice<[UInt8]>) -> Int {
    let line: [UInt8] = lines.first { $0.starts(with: name.utf8) } ?? []
    return (Int(String(decoding: line, as: UTF8.self).filter(\.isNumber)) ?? 0) << 10
  }
}
#endif
