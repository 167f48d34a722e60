#if os(Linux) && arch(x86_64)
import OrreryPlatform

extension CallTable {
  static let descriptors: Section = Section(
    title: "Descriptors",
    rows: [
      SystemCall(
        "open", [.path, .openFlags, .mode], probe: "opening",
        all: .partial(.immediate) { OpenCalls($0).open($0.path(0), flags: $0.slot(1)) },
        note: openNote),
      SystemCall(
        "openat", [.descriptor, .path, .openFlags, .mode], probe: "opening",
        all: .partial(.immediate) { OpenCalls($0).open($0.pathAt(0), flags: $0.slot(2)) },
        note: openNote),
      SystemCall(
        "creat", [.path, .mode], probe: "creation",
        servers: .partial(.immediate) {
          NameCalls($0).open($0.path(0), flags: O_CREAT | O_WRONLY | O_TRUNC)
        }, note: textNote),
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
        all: .partial { DescriptorCalls($0).duplicate($0[0], as: $0[1]) },
        note: "Even one that fails closes a simulated file at the new number."),
      SystemCall(
        "dup3", [.descriptor, .descriptor, .bits], probe: "copies_of_descriptors",
        all: .partial { DescriptorCalls($0).duplicate($0[0], as: $0[1]) },
        note: "Even one that fails closes a simulated file at the new number."),
      SystemCall(
        "fcntl", [.descriptor, .int, .bits], probe: "copies_of_descriptors",
        all: .partial(.immediate) {
          DescriptorCalls($0).control($0[0], command: $0[1], argument: $0[2])
        },
        note: "Waiting for a lock is not simulated."),
      SystemCall(
        "flock", [.descriptor, .int], probe: "file_lock",
        all: .simulated(.immediate) { DescriptorCalls($0).lock($0[0], operation: $0[1]) }),
      SystemCall(
        "ioctl", [.descriptor, .bits, .address], probe: "reading",
        servers: .partial(.immediate) {
          SocketOptionCalls($0).control($0[0], request: $0[1], value: $0[2])
        },
        note:
          "`FIONBIO`, `FIONREAD` and `TIOCOUTQ` act on simulated sockets, and `FICLONE` fails. Others are native."
      ),
    ]
      + SystemCall.native(
        "pipe pipe2 socketpair eventfd eventfd2 memfd_create memfd_secret",
        note: "The file is real; reads, writes and polls of it are trapped.")
      + SystemCall.native(
        "inotify_init inotify_init1 inotify_add_watch inotify_rm_watch fanotify_init fanotify_mark",
        note: "Events are those of the real file system.")
      + SystemCall.native("name_to_handle_at open_by_handle_at", note: "Handles are the machine's.")
  )

  private static let openNote: String =
    "A server's `O_DIRECT` is ignored and its `O_TMPFILE` fails. No power loss undoes a name that is not UTF-8."

  static let disk: Section = Section(
    title: "Syncs and sizes",
    rows: [
      SystemCall(
        "fsync", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).sync($0[0] as Int32) }, note: syncNote),
      SystemCall(
        "fdatasync", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).sync($0[0] as Int32) }, note: syncNote),
      SystemCall(
        "sync", [], probe: "syncs", nodes: .ignored,
        servers: .simulated { DiskCalls($0).sync(nil) },
        note: "It does nothing for a node, which loses no power."),
      SystemCall(
        "syncfs", [.descriptor], probe: "syncs", nodes: .ignored,
        servers: .partial { DiskCalls($0).sync(nil) },
        note: "It does nothing for a node, which loses no power. A closed descriptor is no error."),
      SystemCall(
        "sync_file_range", [.descriptor, .long, .long, .bits], probe: "syncs", servers: .ignored,
        note: "It returns at once, and as on Linux makes nothing durable."),
      SystemCall("msync", [], note: "It takes no time, meets no fault, and makes nothing durable."),
      SystemCall(
        "truncate", [.path, .long], probe: "sizes",
        servers: .partial(.immediate) { DiskCalls($0).truncate($0.path(0), to: $0[1]) },
        note: "Holes count against `disk_mib`."),
      SystemCall(
        "ftruncate", [.descriptor, .long], probe: "sizes",
        servers: .partial(.immediate) { DiskCalls($0).truncate($0[0] as Int32, to: $0[1]) },
        note: "Holes count against `disk_mib`."),
      SystemCall(
        "fallocate", [.descriptor, .bits, .long, .long], probe: "sizes",
        servers: .partial(.immediate) {
          DiskCalls($0).allocate(in: $0[0], mode: $0[1], from: $0[2], count: $0[3])
        },
        note: "It only extends a file. `FALLOC_FL_KEEP_SIZE` does nothing, and other modes fail."),
    ])

  private static let syncNote: String =
    "It does nothing for a node. With `names: \"ext4\"` it commits all changes of names; ext4 commits fewer."

  static let names: Section = Section(
    title: "Names",
    rows: [
      SystemCall(
        "mkdir", [.path, .mode], probe: "directories",
        servers: .partial(.immediate) { NameCalls($0).make($0.path(0)) }, note: textNote),
      SystemCall(
        "mkdirat", [.descriptor, .path, .mode], probe: "directories",
        servers: .partial(.immediate) { NameCalls($0).make($0.pathAt(0)) }, note: textNote),
      SystemCall(
        "link", [.path, .path], probe: "hard_links",
        servers: .partial(.immediate) { NameCalls($0).make($0.path(1)) }, note: textNote),
      SystemCall(
        "linkat", [.descriptor, .path, .descriptor, .path, .bits], probe: "hard_links",
        servers: .partial(.immediate) { NameCalls($0).make($0.pathAt(2)) }, note: textNote),
      SystemCall(
        "symlink", [.path, .path], probe: "symbolic_links",
        servers: .partial(.immediate) { NameCalls($0).make($0.path(1)) }, note: textNote),
      SystemCall(
        "symlinkat", [.path, .descriptor, .path], probe: "symbolic_links",
        servers: .partial(.immediate) { NameCalls($0).make($0.pathAt(1)) }, note: textNote),
      SystemCall(
        "rmdir", [.path], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.path(0)) }),
      SystemCall(
        "unlink", [.path], probe: "hard_links",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.path(0)) }),
      SystemCall(
        "unlinkat", [.descriptor, .path, .bits], probe: "directories",
        servers: .simulated(.immediate) { NameCalls($0).remove($0.pathAt(0)) }),
      SystemCall(
        "rename", [.path, .path], probe: "renames",
        servers: .partial(.immediate) { NameCalls($0).rename($0.path(0), to: $0.path(1)) },
        note: textNote),
      SystemCall(
        "renameat", [.descriptor, .path, .descriptor, .path], probe: "renames",
        servers: .partial(.immediate) { NameCalls($0).rename($0.pathAt(0), to: $0.pathAt(2)) },
        note: textNote),
      SystemCall(
        "renameat2", [.descriptor, .path, .descriptor, .path, .bits], probe: "renames",
        servers: .partial(.immediate) {
          NameCalls($0).rename($0.pathAt(0), to: $0.pathAt(2), flags: $0[4])
        }, note: "Every flag but `RENAME_NOREPLACE` fails with `EINVAL`. A new name must be UTF-8."),
    ]
      + SystemCall.native("mknod mknodat", note: "A power loss never undoes the new name.")
      + SystemCall.native("getcwd chdir fchdir access faccessat faccessat2 umask"))

  private static let textNote: String = "A new name must be UTF-8."
}
#endif
