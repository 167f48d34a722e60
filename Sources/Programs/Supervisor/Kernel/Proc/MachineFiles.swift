#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Generates the files of `/proc` that describe a whole node, such as `meminfo` and `cpuinfo`.
struct MachineFiles {
  /// The `st_dev` of `/proc` and of `/sys`; files of the real machine show 1, and those of the node's simulated disk 2.
  static let devices: (proc: dev_t, sys: dev_t) = (3, 4)

  /// The text of `/proc/cgroups`; the JVM reads no limits unless all of these controllers are listed.
  private static let controllers: String =
    "#subsys_name\thierarchy\tnum_cgroups\tenabled"
    + ["cpuset", "cpu", "cpuacct", "blkio", "memory", "pids"].map { "\n\($0)\t0\t1\t1" }.joined()

  let tree: ProcTree

  private var clock: VirtualClock { tree.kernel.clock }
  private var threads: [TracedThread] { tree.kernel.table.threads }
  private var running: Int { threads.count { $0.isRunning } }

  var entries: ProcEntry.Listing {
    [
      ("cgroups", .line(Self.controllers)),
      ("cmdline", .line("root=/dev/root rw")),
      ("cpuinfo", .text((0..<tree.machine.processors).map(describe).joined())),
      (
        "devices",
        .line("Character devices:\n  1 mem\n  5 /dev/tty\n136 pts\n\nBlock devices:\n254 virtblk")
      ),
      ("diskstats", .line(" 254       0 vda" + String(repeating: " 0", count: 17))),
      ("filesystems", .line("nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\n\text4")),
      ("loadavg", .line(load)), ("meminfo", .text(memory)), ("modules", .text("")),
      (
        "partitions",
        .line("major minor  #blocks  name\n\n 254        0 \(tree.host.disk.capacity >> 10) vda")
      ),
      ("stat", .text(statistics)),
      ("swaps", .line("Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority")),
      ("sys", .listing { KernelSettings(tree: tree).entries }), ("uptime", .line(uptime)),
      ("version", .line("Linux version \(KernelSettings.release) (orrery@orrery) (gcc) #1 SMP")),
      ("vmstat", .text(paging)),
    ]
  }

  private var mounts: [(device: dev_t, source: String, path: String, type: String)] {
    [
      (1, "/dev/root", "/", "ext4"), (Self.devices.proc, "proc", "/proc", "proc"),
      (Self.devices.sys, "sysfs", "/sys", "sysfs"),
      (Self.devices.sys, "cgroup2", "/sys/fs/cgroup", "cgroup2"),
    ] + tree.host.layout.diskFolders.map(describe(diskAt:))
      + tree.host.layout.temporary.map { (1, "tmpfs", $0, "tmpfs") }
  }

  private func describe(diskAt path: String) -> (
    device: dev_t, source: String, path: String, type: String
  ) {
    guard let volume = tree.host.mount(at: path)?.mount.volume else {
      return (2, "/dev/vda", path, "ext4")
    }
    guard let server = volume.server else { return (volume.device, "/dev/vdb", path, "ext4") }
    return (volume.device, "\(tree.host.plan.names[server.node]):/\(volume.name)", path, "nfs4")
  }

  var mountList: String {
    mounts.map { "\($0.source) \($0.path) \($0.type) rw,relatime 0 0\n" }.joined()
  }

  var mountDetails: String {
    mounts.enumerated().map {
      "\($0 + 1) 1 0:\($1.device) / \($1.path) rw,relatime - \($1.type) \($1.source) rw\n"
    }
    .joined()
  }

  private func describe(_ processor: Int) -> String {
    Architecture.describe(processor: processor, among: tree.machine.processors)
  }

  private var load: String {
    "0.00 0.00 0.00 \(running)/\(threads.count) \(threads.map(\.virtualIdentifier).max() ?? 1)"
  }

  /// The busy and idle clock ticks of one processor, for `/proc/stat`; all processors report an equal share of the
  /// work.
  private var ticks: (busy: Int, idle: Int) {
    let busy: Int = Int(clock.reading(of: .processor)) / tree.machine.processors
    return (
      busy / ProcessTimes.tick, (Int(clock.reading(of: .monotonic)) - busy) / ProcessTimes.tick
    )
  }

  private var uptime: String {
    [Int(clock.reading(of: .monotonic)) / ProcessTimes.tick, ticks.idle * tree.machine.processors]
      .map { "\($0 / 100)." + "\($0 % 100)".padded(to: 2, with: "0") }.joined(separator: " ")
  }

  private var statistics: String {
    let (count, ticks): (Int, (busy: Int, idle: Int)) = (tree.machine.processors, self.ticks)
    let row = { (name: String, share: Int) -> String in
      "cpu\(name) \(ticks.busy * share) 0 0 \(ticks.idle * share) 0 0 0 0 0 0\n"
    }
    let boot: Int64 = (clock.reading(of: .wall) - clock.reading(of: .monotonic)) / TimeSpec.second
    let rest: String = """
      intr 0\nctxt 0\nbtime \(boot)\nprocesses \(threads.count)\nprocs_running \(running)
      procs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n
      """
    return row(" ", count) + (0..<count).map { row("\($0)", 1) }.joined() + rest
  }

  private var memory: String {
    let (all, used): (Int, Int) = (tree.machine.memory, MemoryMap.usage(in: tree))
    let sizes: [Substring: Int] = [
      "MemTotal": all, "MemFree": all - used, "MemAvailable": all - used,
      "Active": used, "Active(anon)": used, "AnonPages": used, "CommitLimit": all / 2,
      "Committed_AS": used, "VmallocTotal": 1 << 45 - 1,
    ]
    let names: [Substring] = """
      MemTotal MemFree MemAvailable Buffers Cached SwapCached Active Inactive Active(anon) Inactive(anon)
      Active(file) Inactive(file) Unevictable Mlocked SwapTotal SwapFree Dirty Writeback AnonPages Mapped
      Shmem KReclaimable Slab SReclaimable SUnreclaim KernelStack PageTables NFS_Unstable Bounce WritebackTmp
      CommitLimit Committed_AS VmallocTotal VmallocUsed VmallocChunk AnonHugePages
      """.split(whereSeparator: \.isWhitespace)
    let huge: [String] = ["Total:", "Free: ", "Rsvd: ", "Surp: "].map {
      "HugePages_\($0)       0\n"
    }
    return names.map { String(amount: String($0), bytes: sizes[$0] ?? 0) }.joined() + huge.joined()
      + String(amount: "Hugepagesize", bytes: 2 << 20)
  }

  private var paging: String {
    "nr_free_pages \((tree.machine.memory - MemoryMap.usage(in: tree)) / Machine.pageSize)\n"
      + """
      nr_inactive_anon nr_active_anon nr_inactive_file nr_active_file nr_mlock nr_mapped nr_file_pages nr_dirty
      nr_writeback nr_shmem pgpgin pgpgout pswpin pswpout pgfree pgfault pgmajfault oom_kill
      """.split(whereSeparator: \.isWhitespace).map { "\($0) 0\n" }.joined()
  }
}
#endif
