#if os(Linux) && arch(x86_64)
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
        servers: .partial(.immediate) { StatusCalls($0).describe($0.path(0), into: $0[1]) },
        note: statusNote),
      SystemCall(
        "fstat", [.descriptor, .status], probe: "file_status",
        servers: .partial(.immediate) {
          StatusCalls($0).describe(PathArgument(.null, in: $0[0]), into: $0[1])
        }, note: statusNote),
      SystemCall(
        "newfstatat", [.descriptor, .path, .status, .bits], probe: "file_status",
        servers: .partial(.immediate) { StatusCalls($0).describe($0.pathAt(0), into: $0[2]) },
        note: statusNote),
      SystemCall(
        "statx", [.descriptor, .path, .bits, .bits, .address],
        probe: "calls_that_a_kernel_may_lack", servers: .missing(with: ENOSYS),
        note: "Programs fall back on `newfstatat`."),
      SystemCall(
        "statfs", [.path, .address], probe: "file_system_status",
        servers: .partial(.immediate) { StatusCalls($0).describeFileSystem(into: $0[1]) },
        note: "Every file system looks like ext4 with the size of `disk_mib`."),
      SystemCall(
        "fstatfs", [.descriptor, .address], probe: "file_system_status",
        servers: .partial(.immediate) { StatusCalls($0).describeFileSystem(into: $0[1]) },
        note: "Every file system looks like ext4 with the size of `disk_mib`."),
      SystemCall(
        "getdents64", [.descriptor, .address, .int], probe: "listing",
        servers: .partial(.immediate) { StatusCalls($0).list($0[0], into: $0[1], room: $0[2]) },
        note:
          "A server gets the entries in the order of their names. A seek to any offset but 0 is ignored."
      ),
      SystemCall("getdents", [], note: "The order and the inode numbers are the machine's."),
      SystemCall(
        "readlink", [.path, .received, .int], probe: "symbolic_links",
        servers: .partial(.immediate) {
          StatusCalls($0).readLink($0[0], into: $0[1], room: $0[2])
        }, note: "For `/proc/self/exe` a size of zero is no error."),
      SystemCall(
        "readlinkat", [.descriptor, .path, .received, .int], probe: "symbolic_links",
        servers: .partial(.immediate) {
          StatusCalls($0).readLink($0[1], into: $0[2], room: $0[3])
        }, note: "For `/proc/self/exe` a size of zero is no error."),
      SystemCall(
        "utimensat", [.descriptor, .path, .address, .bits], probe: "file_times",
        servers: .partial(.immediate) { StatusCalls($0).setTimes(of: $0.pathAt(0), to: $0[2]) },
        note:
          "It sets the one time that a file on the simulated disk has; a power loss never undoes that."
      ),
    ]
      + SystemCall.native(
        "utime utimes futimesat", note: "They do not change the time that `stat` shows to a server."
      )
      + SystemCall.native(
        """
        chmod fchmod fchmodat fchmodat2 chown fchown lchown fchownat setxattr lsetxattr fsetxattr
        setxattrat removexattr lremovexattr fremovexattr removexattrat file_setattr
        """, note: "A power loss never undoes them.")
      + SystemCall.native(
        """
        getxattr lgetxattr fgetxattr getxattrat listxattr llistxattr flistxattr listxattrat
        file_getattr cachestat ustat sysfs quotactl quotactl_fd statmount listmount
        """, note: "The answer is that of the real file system."))

  private static let statusNote: String =
    "A server sees virtual inode numbers, owners and block counts, and one time in place of three."
}
#endif
