#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension CallTable {
  static let memory: Section = Section(
    title: "Memory",
    rows: [
      SystemCall(
        "mmap", [.address, .long, .bits, .bits, .descriptor, .long], probe: "shared_mapping",
        all: .partial(.immediate) {
          CodeCalls($0).map(
            $0[4], from: $0[5], near: $0[0], count: $0[1], protection: $0[2], flags: $0[3])
        },
        onlyWith: (argument: 2, bits: UInt32(PROT_EXEC)),
        (argument: 3, bits: UInt32(MAP_SHARED | Linux.droppable)),
        or: .atLeast(argument: 1, value: UInt32(LargeMappings.leastSize - Machine.pageSize + 1)),
        note:
          "The seed decides [addresses](nodes.md#threads-and-time). In code, `rdrand` and `cpuid` are replaced. "
          + "[A power loss can undo](nodes.md#what-a-sync-makes-durable) a store into a shared mapping."
      ),
      SystemCall(
        "mprotect", [.address, .long, .bits], probe: "shared_mapping",
        servers: .simulated(.immediate) { MappingCalls($0).allowStores(at: $0[0], count: $0[1]) },
        onlyWith: (argument: 2, bits: UInt32(PROT_WRITE)), note: "Only `PROT_WRITE` is trapped."),
      SystemCall(
        "pkey_mprotect", [.address, .long, .bits, .int], probe: "shared_mapping",
        servers: .simulated(.immediate) { MappingCalls($0).allowStores(at: $0[0], count: $0[1]) },
        onlyWith: (argument: 2, bits: UInt32(PROT_WRITE)), note: "Only `PROT_WRITE` is trapped."),
      SystemCall(
        "mremap", [.address, .long, .long, .bits], probe: "shared_mapping",
        all: .simulated(.immediate) {
          PlacementCalls($0).resize(at: $0[0], from: $0[1], to: $0[2], flags: $0[3])
        }),
      SystemCall(
        "madvise", [.address, .long, .int], probe: "advice_and_fences",
        all: .partial(.immediate) { _ in .failure(EINVAL) }, onlyWith: (argument: 2, bits: ~31),
        note: "It is native, but guard regions and poisoned pages fail with `EINVAL`."),
      SystemCall(
        "membarrier", [.int, .bits, .int], probe: "advice_and_fences",
        all: .simulated(.immediate) { MachineCalls($0).fence($0[0]) }),
      SystemCall(
        "pkey_alloc", [.bits, .bits], all: .missing(with: ENOSPC),
        note: "The processor has no protection keys."),
      SystemCall("userfaultfd", [], note: "The wait of a thread that faults is not simulated."),
    ] + segmentCalls + nativeMemoryCalls.flatMap(\.self))

  private static let segmentCalls: [SystemCall] = [
    SystemCall(
      "shmget", [.int, .long, .bits], probe: "segments",
      servers: .simulated(.immediate) { SegmentCalls($0).get() },
      // `SHM_HUGETLB`.
      unrestored: .ofNode("a segment of huge pages") { ($0[2] as Int32) & 0o4000 != 0 },
      note: "A server has an IPC namespace of its own."),
    SystemCall(
      "shmat", [.int, .address, .bits], probe: "segments",
      servers: .simulated(.immediate) { SegmentCalls($0).translate($0.slot(0)) }),
    SystemCall(
      "shmctl", [.int, .int, .address], probe: "segments",
      servers: .partial(.immediate) { SegmentCalls($0).control($0.slot(0), command: $0[1]) },
      note: "`IPC_STAT` gives real times and process IDs."),
  ]

  private static let nativeMemoryCalls: [[SystemCall]] = [
    SystemCall.native("brk munmap mlock munlock munlockall pkey_free shmdt", unrestored: nil),
    SystemCall.native("mlock2 mlockall", unrestored: .ofProcess("locks on future pages")),
    SystemCall.native(
      "remap_file_pages", unrestored: .ofProcess("a special mapping")),
    SystemCall.native(
      "semget msgget",
      unrestored: .ofNode("a new System V semaphore or message queue in a branch") {
        $0.kernel.isRestored
      },
      note: "A server has an IPC namespace of its own."),
    SystemCall.native(
      "mincore mbind set_mempolicy_home_node get_mempolicy migrate_pages move_pages",
      unrestored: nil,
      note: "The answer depends on the real machine's memory."),
    // libnuma tries a policy when it is loaded; that of a lone thread is inherited, in a branch too.
    SystemCall.native(
      "set_mempolicy",
      unrestored: .ofProcess("a NUMA policy for one of its threads") {
        $0.kernel.table.hasSiblings($0.thread)
      }),
  ]

  static let machine: Section = Section(
    title: "The machine",
    rows: [
      SystemCall(
        "getrandom", [.received, .long, .bits], probe: "random_bytes",
        all: .partial { RandomFile.fill($0.buffer(0), flags: $0[2], in: $0) },
        note: "The bytes are seeded. Flags are ignored, and a null buffer is no error."),
      SystemCall(
        "sched_getaffinity", [.identifier, .long, .address], probe: "processors",
        all: .partial { MachineCalls($0).readAffinity(of: $0[0], into: $0[2], size: $0[1]) },
        note: processorNote),
      SystemCall(
        "sched_setaffinity", [.identifier, .long, .address], probe: "processors", nodes: .ignored,
        servers: .partial(.immediate) {
          MachineCalls($0).setAffinity(of: $0[0], to: $0[2], size: $0[1])
        }, note: processorNote),
      SystemCall(
        "getcpu", [.address, .address], probe: "processors",
        all: .partial { MachineCalls($0).readProcessor(processor: $0[0], node: $0[1]) },
        note: processorNote),
      SystemCall(
        "getrusage", [.int, .address], probe: "usage_and_memory",
        all: .partial { MachineCalls($0).readUsage(into: $0[1]) },
        note: usageNote),
      SystemCall(
        "times", [.address], probe: "usage_and_memory",
        all: .partial { MachineCalls($0).readTimes(into: $0[0]) },
        note: usageNote),
      SystemCall(
        "sysinfo", [.address], probe: "usage_and_memory",
        all: .partial { MachineCalls($0).describe(into: $0[0]) },
        note:
          "A server has its `memory_mib`, and a node 8 GiB with half of it free. There is no load."),
      SystemCall(
        "ioprio_get", [.int, .identifier], probe: "settings_of_a_process",
        servers: .partial(.immediate) { ProcessCalls($0).translate($0.slot(1)) },
        note: priorityOfIONote),
      SystemCall(
        "ioprio_set", [.int, .identifier, .int], probe: "settings_of_a_process",
        servers: .partial(.immediate) { ProcessCalls($0).translate($0.slot(1)) },
        unrestored: .ofProcess("an I/O priority", namedBy: 1), note: priorityOfIONote),
      SystemCall(
        "unshare", [.bits], probe: "shared_descriptor_table",
        all: .partial(.immediate) { DescriptorCalls($0).unshare(flags: $0[0]) },
        unrestored: .ofProcess("namespaces of its own") { $0[0] as Int32 != 0 },
        note: "Only `CLONE_FILES` is followed, and only between processes."),
      SystemCall(
        "uname", [.address], probe: "kernel_and_groups",
        servers: .simulated(.immediate) { StatusCalls($0).describeKernel(into: $0[0]) },
        note: "A server sees its node's name and Linux 6.1.0."),
    ]
      + SystemCall.native(
        """
        mount umount2 pivot_root chroot open_tree move_mount fsopen fsconfig fsmount
        fspick mount_setattr setns sethostname setdomainname
        """, unrestored: .ofNode("other mounts or namespaces"),
        note: "The supervisor does not follow a program into other mounts or namespaces.")
      + SystemCall.native(
        """
        syslog acct swapon swapoff reboot vhangup iopl ioperm init_module finit_module delete_module
        kexec_load kexec_file_load bpf add_key request_key keyctl
        """, unrestored: .ofNode("state in the real machine"),
        note: "They act on the real machine, as far as the program's privileges reach.")
      + SystemCall.native(
        """
        uselib _sysctl create_module get_kernel_syms query_module nfsservctl getpmsg putpmsg
        afs_syscall tuxcall security vserver lookup_dcookie epoll_ctl_old epoll_wait_old uretprobe
        uprobe
        """, unrestored: nil, note: "They are obsolete, reserved, or for the kernel's own use.")
      + newerCalls)

  private static let newerCalls: [SystemCall] = """
    cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue statmount listmount
    lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal setxattrat getxattrat listxattrat
    removexattrat open_tree_attr file_getattr file_setattr listns rseq_slice_yield
    """.split(whereSeparator: \.isWhitespace).map {
      SystemCall(
        String($0), [], all: .missing(with: ENOSYS),
        note: "They fail with `ENOSYS`, as in Linux 6.1.")
    }

  private static let processorNote: String =
    "A node has one processor, and a server as many as `processors` says. Threads run one at a time."

  private static let priorityOfIONote: String =
    "A server's call takes the virtual ID of a process. The simulated disk ignores priorities."

  private static let usageNote: String =
    "The user time is the virtual time that the program's calls have taken; everything else is zero."
}
#endif
