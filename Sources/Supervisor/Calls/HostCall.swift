#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The system calls that are trapped only for real servers, by their numbers on x86-64.
enum HostCall: Int, CaseIterable {
  case socket = 41, connect = 42, accept = 43, accept4 = 288, bind = 49, listen = 50
  case getsockname = 51, getpeername = 52, setsockopt = 54, getsockopt = 55, ioctl = 16
  case sendfile = 40, sendmmsg = 307, recvmmsg = 299, epollCreate = 213, epollCreate1 = 291
  case pwrite = 18, pwritev = 296, pwritev2 = 328, truncate = 76, ftruncate = 77, fallocate = 285
  case fsync = 74, fdatasync = 75, sync = 162, syncfs = 306, syncRange = 277, mmap = 9
  case creat = 85, mkdir = 83, mkdirat = 258, rmdir = 84, unlink = 87, unlinkat = 263
  case rename = 82, renameat = 264, renameat2 = 316, link = 86, linkat = 265
  case symlink = 88, symlinkat = 266, openat2 = 437, ioSetup = 206, utimensat = 280
  case stat = 4, fstat = 5, lstat = 6, fstatat = 262, statx = 332, statfs = 137, fstatfs = 138
  case getdents = 217, readlink = 89, readlinkat = 267, uname = 63, getgroups = 115

  /// Those that may wait, or act on the world, cost time and let other threads run.
  var kind: SystemCall {
    switch self {
    case .connect, .accept, .accept4, .sendfile, .pwrite, .pwritev, .pwritev2, .fsync, .fdatasync,
      .sync, .syncfs:
      .ofHost
    default: .ofHostAtOnce
    }
  }
}

extension SupervisedProgram {
  func handleHostCall(of thread: TracedThread) -> Treatment {
    guard let host, let call = HostCall(rawValue: thread.registers.call) else {
      preconditionFailure("only real servers make such calls")
    }
    return switch call {
    case .socket: createSocket(for: thread, on: host)
    case .connect, .accept, .accept4, .bind, .listen, .getsockname, .getpeername, .setsockopt,
      .getsockopt:
      handle(call, ofSocketBy: thread, on: host)
    case .ioctl: control(for: thread)
    case .sendfile: sendFile(for: thread)
    case .sendmmsg, .recvmmsg: refuse("\(call)", with: ENOSYS)
    case .ioSetup: refuse("io_setup", with: ENOSYS)
    case .openat2: .failure(ENOSYS)
    case .epollCreate, .epollCreate1: createEpoll(for: thread)
    case .pwrite, .pwritev, .pwritev2: writeAtOffset(call, for: thread, on: host)
    case .truncate, .ftruncate, .fallocate: resize(call, for: thread, on: host)
    case .fsync, .fdatasync, .sync, .syncfs: sync(call, for: thread, on: host)
    // It makes nothing durable.
    case .syncRange: .answer(0)
    case .getgroups: .answer(0)
    case .mmap: map(for: thread)
    case .creat: open(at: 0, flags: O_CREAT | O_WRONLY | O_TRUNC, for: thread, on: host)
    case .mkdir, .mkdirat, .link, .linkat, .symlink, .symlinkat:
      makeName(call, for: thread, on: host)
    case .rmdir, .unlink, .unlinkat: removeName(call, for: thread, on: host)
    case .rename, .renameat, .renameat2: rename(call, for: thread, on: host)
    case .stat, .fstat, .lstat, .fstatat, .statx: describeFile(call, for: thread, on: host)
    case .statfs, .fstatfs: describeFileSystem(for: thread, on: host)
    case .utimensat: setTimes(for: thread, on: host)
    case .getdents: listDirectory(for: thread)
    case .readlink, .readlinkat: readLink(call, for: thread)
    case .uname: describeKernel(for: thread, on: host)
    }
  }
}
#endif
