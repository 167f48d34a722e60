#if os(Linux)
import OrreryPlatform

extension CallTable {
  static let descriptors: Section = Section(
    title: "Descriptors",
    rows: [
      SystemCall(
        "open", [.path, .openFlags, .mode], probe: "opening",
        nodes: .partial(.immediate) { OpenCalls($0).open($0[0], in: AT_FDCWD, flags: $0[1]) },
        servers: .partial(.immediate) {
          OpenCalls($0).open($0.path(0, follows: $0[1] & O_NOFOLLOW == 0), flags: $0[1], at: 1)
        },
        note: openNote),
      SystemCall(
        "openat", [.descriptor, .path, .openFlags, .mode], probe: "opening",
        nodes: .partial(.immediate) { OpenCalls($0).open($0[1], in: $0[0], flags: $0[2]) },
        servers: .partial(.immediate) {
          OpenCalls($0).open($0.pathAt(0, follows: $0[2] & O_NOFOLLOW == 0), flags: $0[2], at: 2)
        },
        note: openNote),
      SystemCall(
        "creat", [.path, .mode], probe: "creation",
        servers: .simulated(.immediate) {
          OpenCalls($0).open($0.path(0), flags: O_CREAT | O_WRONLY | O_TRUNC, at: nil)
        }),
      SystemCall(
        "openat2", [.descriptor, .path, .address, .long], probe: "calls_that_a_kernel_may_lack",
        servers: .missing(with: ENOSYS),
        note: "Programs fall back on `openat`."),
      SystemCall(
        "close", [.descriptor], probe: "reads_and_writes",
        all: .simulated { DescriptorCalls($0).close($0[0]) }),
      SystemCall(
        "close_range", [.int, .int, .bits], probe: "copies_of_descriptors",
        all: .simulated { DescriptorCalls($0).close(from: $0[0], through: $0[1], flags: $0[2]) }),
      SystemCall(
        "dup", [.descriptor], probe: "copies_of_descriptors",
        all: .simulated(.immediate) { DescriptorCalls($0).duplicate($0[0]) }),
      SystemCall(
        "dup2", [.descriptor, .descriptor], probe: "copies_of_descriptors",
        all: .simulated { DescriptorCalls($0).duplicate($0[0], as: $0[1]) }),
      SystemCall(
        "dup3", [.descriptor, .descriptor, .bits], probe: "copies_of_descriptors",
        all: .simulated { DescriptorCalls($0).duplicate($0[0], as: $0[1], flags: $0[2]) }),
      SystemCall(
        "fcntl", [.descriptor, .int, .bits], probe: "copies_of_descriptors",
        all: .partial(.immediate) {
          DescriptorCalls($0).control($0[0], command: $0[1], argument: $0[2])
        },
        // `F_SETSIG`, `F_SETLEASE`, `F_NOTIFY` and `F_ADD_SEALS`.
        unrestored: .ofNode("seals, a lease or notifications on a file") {
          [10, 1_024, 1_026, 1_033].contains($0[1] as Int32)
        },
        note: "Only a server can wait for a lock, and no deadlock is reported. "
          + "A file can have an owner, but no `SIGIO` is sent."),
      SystemCall(
        "flock", [.descriptor, .int], probe: "file_lock",
        all: .simulated(.immediate) { DescriptorCalls($0).lock($0[0], operation: $0[1]) }),
      SystemCall(
        "ioctl", [.descriptor, .bits, .address], probe: "reading",
        servers: .partial(.immediate) {
          TerminalCalls($0).control($0[0], request: $0[1], value: $0[2])
            ?? SocketOptionCalls($0).control($0[0], request: $0[1], value: $0[2])
        },
        // `FS_IOC_SETFLAGS` and `FS_IOC_FSSETXATTR`.
        unrestored: .ofNode("inode flags") { [0x4008_6602, 0x401c_5820].contains($0[1] as Int32) },
        note:
          "Sockets answer those about their queues and about interfaces. `SIOCETHTOOL` and `FICLONE` fail. "
          + "A pseudo-terminal has no flow control and no packet mode, and stops no background job."
      ),
      SystemCall(
        "memfd_create", [.path, .bits], probe: "special_files",
        servers: .simulated(.immediate) { MachineCalls($0).createMemoryFile(flags: $0[1]) },
        note: "A server's file counts against `memory_mib`."),
      SystemCall(
        "inotify_add_watch", [.descriptor, .address, .bits], probe: "special_files",
        servers: .simulated(.immediate) { VolumeCalls($0).watch($0.path(1)) },
        note:
          "Events are those of the real file system, also for what other nodes do to a shared volume."
      ),
    ]
      + SystemCall.native(
        "pipe pipe2 socketpair eventfd eventfd2 memfd_secret", unrestored: nil,
        note: "The file is real; reads, writes and polls of it are trapped.")
      + SystemCall.native(
        "inotify_init inotify_init1 inotify_rm_watch fanotify_init fanotify_mark",
        unrestored: nil,
        note: "Events are those of the real file system.")
      + SystemCall.native(
        "name_to_handle_at open_by_handle_at", unrestored: nil, note: "Handles are the machine's.")
  )

  private static let openNote: String =
    "A server's `O_DIRECT` needs no alignment, and its `O_TMPFILE` fails in a container's layer "
    + "and on a shared volume. "
    + "Its `/dev/ptmx`, `/dev/pts/N` and `/dev/tty` are simulated, and appear in no listing."

  static let disk: Section = Section(
    title: "Syncs and sizes",
    rows: [
      SystemCall(
        "fsync", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).sync($0[0], withInode: true) }, note: syncNote),
      SystemCall(
        "fdatasync", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).sync($0[0], withInode: false) }, note: syncNote),
      SystemCall(
        "sync", [], probe: "syncs", nodes: .ignored,
        servers: .simulated { DiskCalls($0).syncEverything() },
        note: "It does nothing for a node, which loses no power."),
      SystemCall(
        "syncfs", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).syncEverything() },
        note: "It does nothing for a node, which loses no power. A closed descriptor is no error."),
      SystemCall(
        "sync_file_range", [.descriptor, .long, .long, .bits], probe: "syncs", servers: .ignored,
        note: "It returns at once, and as on Linux makes nothing durable."),
      SystemCall(
        "msync", [.address, .long, .bits], probe: "shared_mapping",
        servers: .partial { MappingCalls($0).sync(at: $0[0], count: $0[1], flags: $0[2]) },
        onlyWith: (argument: 2, bits: UInt32(MS_SYNC)),
        note: "Only `MS_SYNC` is trapped. Unmapped addresses beside a server's file are no error."),
      SystemCall(
        "truncate", [.path, .long], probe: "sizes",
        servers: .simulated(.immediate) { DiskCalls($0).truncate($0.path(0), to: $0[1]) }),
      SystemCall(
        "ftruncate", [.descriptor, .long], probe: "sizes",
        servers: .simulated(.immediate) {
          DiskCalls($0).truncate($0.location(of: $0[0]), to: $0[1])
        }),
      SystemCall(
        "fallocate", [.descriptor, .bits, .long, .long], probe: "sizes",
        servers: .partial(.immediate) {
          DiskCalls($0).allocate(in: $0.location(of: $0[0]), mode: $0[1], from: $0[2], count: $0[3])
        },
        note: "`FALLOC_FL_KEEP_SIZE` takes no room. Other modes, such as hole punching, fail."),
    ])

  private static let syncNote: String =
    "It does nothing for a node. For a server it makes durable "
    + "[what ext4 would](nodes.md#what-a-sync-makes-durable)."

  static let names: Section = Section(
    title: "Names",
    rows: [
      SystemCall(
        "mkdir", [.path, .mode], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).make($0.entry(0)) }),
      SystemCall(
        "mkdirat", [.descriptor, .path, .mode], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).make($0.entryAt(0)) }),
      SystemCall(
        "link", [.path, .path], probe: "hard_links",
        servers: .simulated(.immediate) { NameCalls($0).link($0.entry(0), as: $0.entry(1)) }),
      SystemCall(
        "linkat", [.descriptor, .path, .descriptor, .path, .bits], probe: "hard_links",
        servers: .simulated(.immediate) {
          NameCalls($0).link(
            $0.pathAt(0, follows: $0[4] & AT_SYMLINK_FOLLOW != 0), as: $0.entryAt(2))
        }),
      SystemCall(
        "symlink", [.path, .path], probe: "symbolic_links",
        servers: .simulated(.immediate) { NameCalls($0).makeLink($0.entry(1), to: $0[0]) }),
      SystemCall(
        "symlinkat", [.path, .descriptor, .path], probe: "symbolic_links",
        servers: .simulated(.immediate) { NameCalls($0).makeLink($0.entryAt(1), to: $0[0]) }),
      SystemCall(
        "rmdir", [.path], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.entry(0)) }),
      SystemCall(
        "unlink", [.path], probe: "hard_links",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.entry(0)) }),
      SystemCall(
        "unlinkat", [.descriptor, .path, .bits], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.entryAt(0)) }),
      SystemCall(
        "rename", [.path, .path], probe: "renames",
        servers: .simulated(.immediate) { NameCalls($0).rename($0.entry(0), to: $0.entry(1)) }),
      SystemCall(
        "renameat", [.descriptor, .path, .descriptor, .path], probe: "renames",
        servers: .simulated(.immediate) { NameCalls($0).rename($0.entryAt(0), to: $0.entryAt(2)) }),
      SystemCall(
        "renameat2", [.descriptor, .path, .descriptor, .path, .bits], probe: "renames",
        servers: .partial(.immediate) {
          NameCalls($0).rename($0.entryAt(0), to: $0.entryAt(2), flags: $0[4])
        }, note: "`RENAME_WHITEOUT` fails with `EINVAL`."),
      SystemCall(
        "mknod", [.path, .mode, .long], probe: "special_files",
        servers: .simulated(.immediate) { NameCalls($0).make($0.entry(0)) }),
      SystemCall(
        "mknodat", [.descriptor, .path, .mode, .long], probe: "special_files",
        servers: .simulated(.immediate) { NameCalls($0).make($0.entryAt(0)) }),
      ofProc("chdir", taking: [.path]) { ProcCalls($0).enter($0.path(0)) },
      ofProc("access", taking: [.path, .bits]) { ProcCalls($0).check($0.path(0), for: $0[1]) },
      ofProc("faccessat", taking: [.descriptor, .path, .bits]) {
        ProcCalls($0).check($0.pathAt(0), for: $0[2])
      },
      ofProc("faccessat2", taking: [.descriptor, .path, .bits, .bits]) {
        ProcCalls($0).check($0.pathAt(0, flags: $0[3]), for: $0[2])
      },
    ] + SystemCall.native("getcwd fchdir umask", unrestored: nil))

  /// Describes a system call that is trapped only because it may name something in the simulated `/proc` or `/sys`.
  static func ofProc(
    _ name: String, taking arguments: [ArgumentFormat], by handler: @escaping SystemCall.Handler
  ) -> SystemCall {
    SystemCall(
      name, arguments, probe: "ways_into_proc", servers: .simulated(.immediate, by: handler),
      note: "Outside a server's `/proc` and `/sys`, the answer is that of the real file system.")
  }
}
#endif
