#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension CallTable {
  static let status: Section = Section(
    title: "File status",
    rows: [
      SystemCall(
        "stat", [.path, .status], probe: "file_status",
        servers: .partial(.immediate) { StatusCalls($0).describe($0.path(0), into: $0[1]) },
        note: statusNote),
      SystemCall(
        "lstat", [.path, .status], probe: "file_status",
        servers: .partial(.immediate) { StatusCalls($0).describe($0.entry(0), into: $0[1]) },
        note: statusNote),
      SystemCall(
        "fstat", [.descriptor, .status], probe: "file_status",
        servers: .partial(.immediate) {
          StatusCalls($0).describe(
            $0.location(of: $0[0]), into: $0[1], flags: StatusCalls.emptyPath)
        }, note: statusNote),
      SystemCall(
        "newfstatat", [.descriptor, .path, .status, .bits], probe: "file_status",
        servers: .partial(.immediate) {
          StatusCalls($0).describe($0.pathAt(0, flags: $0[3]), into: $0[2], flags: $0[3])
        },
        note: statusNote),
      SystemCall(
        "statx", [.descriptor, .path, .bits, .bits, .address],
        probe: "calls_that_a_kernel_may_lack", servers: .missing(with: ENOSYS),
        note: "Programs fall back on `newfstatat`."),
      SystemCall(
        "statfs", [.path, .address], probe: "file_system_status",
        servers: .partial(.immediate) {
          StatusCalls($0).describeFileSystem(of: $0.path(0), into: $0[1])
        },
        note: "Every file system looks like ext4 with the size of `disk_mib`."),
      SystemCall(
        "fstatfs", [.descriptor, .address], probe: "file_system_status",
        servers: .partial(.immediate) {
          StatusCalls($0).describeFileSystem(of: $0.location(of: $0[0]), into: $0[1])
        },
        note: "Every file system looks like ext4 with the size of `disk_mib`."),
      SystemCall(
        "getdents64", [.descriptor, .address, .int], probe: "listing",
        servers: .partial(.immediate) { StatusCalls($0).list($0[0], into: $0[1], room: $0[2]) },
        note:
          "A server gets the entries in the order of their names. An offset counts entries."
      ),
      SystemCall("getdents", [], note: "The order and the inode numbers are the machine's."),
      SystemCall(
        "readlink", [.path, .received, .int], probe: "symbolic_links",
        servers: .simulated(.immediate) {
          ProcCalls($0).readLink($0.entry(0), into: $0[1], room: $0[2])
        }),
      SystemCall(
        "readlinkat", [.descriptor, .path, .received, .int], probe: "symbolic_links",
        servers: .simulated(.immediate) {
          ProcCalls($0).readLink($0.entryAt(0), into: $0[2], room: $0[3])
        }),
      SystemCall(
        "utimensat", [.descriptor, .path, .address, .bits], probe: "given_times",
        servers: .partial(.immediate) {
          AttributeCalls($0).setTimes(
            of: $0.pathAt(0, flags: $0[3]), to: $0[2] as Pointer<TimeSpec>)
        }, note: timeNote),
      SystemCall(
        "utimes", [.path, .address], probe: "given_times",
        servers: .partial(.immediate) {
          AttributeCalls($0).setTimes(of: $0.path(0), to: $0[1] as Pointer<TimeValue>)
        }, note: timeNote),
      SystemCall(
        "futimesat", [.descriptor, .path, .address], probe: "given_times",
        servers: .partial(.immediate) {
          AttributeCalls($0).setTimes(of: $0.pathAt(0), to: $0[2] as Pointer<TimeValue>)
        }, note: timeNote),
      SystemCall(
        "utime", [.path, .address], probe: "given_times",
        servers: .partial(.immediate) {
          AttributeCalls($0).setTimes(of: $0.path(0), toSeconds: $0[1])
        }, note: timeNote),
      SystemCall(
        "chown", [.path, .int, .int], probe: "own_files",
        servers: .partial(.immediate) {
          AttributeCalls($0).setOwner(of: $0.path(0), user: $0.slot(1), group: $0.slot(2))
        }, note: ownerNote),
      SystemCall(
        "lchown", [.path, .int, .int], probe: "own_files",
        servers: .partial(.immediate) {
          AttributeCalls($0).setOwner(of: $0.entry(0), user: $0.slot(1), group: $0.slot(2))
        }, note: ownerNote),
      SystemCall(
        "fchown", [.descriptor, .int, .int], probe: "own_files",
        servers: .partial(.immediate) {
          AttributeCalls($0).setOwner(
            of: $0.location(of: $0[0]), user: $0.slot(1), group: $0.slot(2))
        }, note: ownerNote),
      SystemCall(
        "fchownat", [.descriptor, .path, .int, .int, .bits], probe: "own_files",
        servers: .partial(.immediate) {
          AttributeCalls($0).setOwner(
            of: $0.pathAt(0, flags: $0[4]), user: $0.slot(2), group: $0.slot(3))
        }, note: ownerNote),
      SystemCall(
        "chmod", [.path, .mode], probe: "times_follow_changes",
        servers: .partial(.immediate) { AttributeCalls($0).setMode(of: $0.path(0)) }, note: modeNote
      ),
      SystemCall(
        "fchmod", [.descriptor, .mode], probe: "times_follow_changes",
        servers: .partial(.immediate) { AttributeCalls($0).setMode(of: $0.location(of: $0[0])) },
        note: modeNote),
      SystemCall(
        "fchmodat", [.descriptor, .path, .mode], probe: "times_follow_changes",
        servers: .partial(.immediate) { AttributeCalls($0).setMode(of: $0.pathAt(0)) },
        note: modeNote),
    ]
      + otherStatusRows)

  private static let otherStatusRows: [SystemCall] = {
    var rows: [SystemCall] = extendedAttributes(prefix: "", first: .path) { $0.path(0) }
    rows += extendedAttributes(prefix: "l", first: .path) { $0.entry(0) }
    rows += extendedAttributes(prefix: "f", first: .descriptor) { $0.location(of: $0[0]) }
    return rows
      + SystemCall.native(
        "ustat sysfs quotactl quotactl_fd",
        unrestored: nil, note: "The answer is that of the real file system.")
  }()

  /// Describes the system calls `setxattr`, `removexattr`, `getxattr` and `listxattr` with one prefix to their names:
  /// none, `l` or `f`.
  private static func extendedAttributes(
    prefix: String, first: ArgumentFormat, at path: @escaping @Sendable (CallContext) -> Location
  ) -> [SystemCall] {
    let probe: String = "extended_attributes"
    let note: String =
      "A server's disk [keeps and journals them](nodes.md#limits-of-the-files)."
    // A snapshot compares the real extended attributes of all files that have a name.
    let unrestored: UnrestoredState = .ofNode("extended attributes on a deleted file") {
      let path: Location = path($0)
      return path.resolved == nil || path.file?.status.st_nlink == 0
    }
    return [
      SystemCall(
        prefix + "setxattr", [first, .path, .sent, .long, .bits], probe: probe,
        servers: .partial(.immediate) {
          ExtendedAttributeCalls($0).set($0[1], of: path($0), to: $0.buffer(2), flags: $0[4])
        }, unrestored: unrestored, note: note),
      SystemCall(
        prefix + "removexattr", [first, .path], probe: probe,
        servers: .partial(.immediate) { ExtendedAttributeCalls($0).remove($0[1], of: path($0)) },
        unrestored: unrestored, note: note),
      SystemCall(
        prefix + "getxattr", [first, .path, .address, .long], probe: probe,
        servers: .partial(.immediate) {
          ExtendedAttributeCalls($0).get($0[1], of: path($0), into: $0.buffer(2))
        }, note: note),
      SystemCall(
        prefix + "listxattr", [first, .address, .long], probe: probe,
        servers: .partial(.immediate) {
          ExtendedAttributeCalls($0).list(of: path($0), into: $0.buffer(1))
        }, note: note),
    ]
  }

  private static let statusNote: String =
    "A server sees virtual inode numbers, owners, block counts and times. "
    + "As with `noatime`, a read leaves the time of access alone."

  private static let timeNote: String =
    "Times end in the year 2242. A power loss can undo them; outside the disk a restart does."

  private static let ownerNote: String =
    "The owner is what `stat` shows, and restricts nobody. "
    + "A power loss can undo it; outside the disk a restart does."

  private static let modeNote: String = "A power loss can undo it on the disk."
}
#endif
