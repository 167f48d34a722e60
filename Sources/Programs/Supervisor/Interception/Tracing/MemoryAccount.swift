#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Compares the memory of a program with its limit: anonymous and shared memory, each page counted once.
///
/// Pages of files do not count, since the kernel can drop them. An exact count walks the page tables, so it is
/// made only when a quick one, which counts a shared page for every process, exceeds the limit.
struct MemoryAccount {
  /// The virtual time after which a program's memory is counted exactly again, from its page tables.
  ///
  /// The cheap count of resident bytes is not enough, since a copy on write uses memory without changing it.
  private static let interval: Nanoseconds = .milliseconds(100)
  /// The prefixes of the names that shared memory has in `/proc/PID/maps`.
  static let sharedNames: [String] = [
    "/dev/zero", "/dev/shm/", "/SYSV", "/memfd:", "[anon_shmem",
  ]

  /// An upper bound on how fast memory can grow, since no kernel clears pages faster.
  private static let mostBytesPerNanosecond: Int = 64

  /// The node's memory usage as `/proc` and `/sys` last reported it, and when that was measured.
  var shownUsage: (time: ProgramInstant, bytes: Int)?
  private let limit: Int
  /// The real time for which the program can still run without possibly reaching its memory limit, and so without being
  /// measured.
  private var respite: Duration = .zero
  /// An upper bound on the bytes that the program shares with snapshots (suspended forks of its processes), and that
  /// its measured usage therefore lacks.
  private var frozen: Int = 0
  /// When the program's memory was last counted exactly, and the total of resident bytes above which it could have
  /// exceeded its limit since.
  private var last: (time: ProgramInstant, ceiling: Int)?
  /// The files from `memfd_create`, which take memory without being mapped.
  private var files: [(process: TracedProcess, number: Int32, inode: Inode)] = []

  init(limits: ProgramLimits) {
    limit = limits.memory << 20
  }

  /// Whether the measured memory usage is only an upper bound, as it is after a snapshot.
  var isEstimate: Bool { frozen > 0 }

  mutating func addFile(_ number: Int32, of process: TracedProcess) {
    if let copy = try? process.copy(of: number) {
      files.append((process, number, copy.status.inode))
    }
  }

  /// Records the memory that the processes will share with a snapshot; call it before they are first forked.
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

  /// Whether the process of one running thread exceeds the memory limit by itself.
  static func isExceeded(_ limits: ProgramLimits, by thread: pid_t) -> Bool {
    let limit: Int = limits.memory << 20
    return MemoryGauge(of: thread).resident.total > limit && share(of: thread, without: []) > limit
  }

  /// The bytes of anonymous and shared memory of a process, with each shared page divided among its users (PSS).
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
