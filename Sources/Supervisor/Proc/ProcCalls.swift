#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls of a server that name something below `/proc` or `/sys`, by a path or by a descriptor.
///
/// They are asked before the handler in a call's row, and return nil for any other file.
struct ProcCalls: ServerCallHandler {
  private typealias Handler = @Sendable (ProcCalls, CallContext) -> Treatment?

  /// What a path that can lead into the tree begins with, after any dots and slashes.
  private static let entrances: [[UInt8]] = ["proc", "sys", "dev/fd", "etc/mtab"].map {
    Array($0.utf8)
  }

  private static let handlers: [(names: String, handler: Handler)] = [
    ("open", { $0.open($1.path(0), flags: $1[1]) }),
    ("openat", { $0.open($1.pathAt(0), flags: $1[2]) }),
    ("creat", { $0.open($1.path(0), flags: O_CREAT | O_WRONLY) }),
    ("chdir", { $0.open($1.path(0), flags: O_DIRECTORY) }),
    ("stat", { $0.describe($1.path(0), flags: 0, into: $1[1]) }),
    ("lstat", { $0.describe($1.path(0), flags: AT_SYMLINK_NOFOLLOW, into: $1[1]) }),
    ("fstat", { $0.describe(PathArgument(.null, in: $1[0]), flags: 0, into: $1[1]) }),
    ("newfstatat", { $0.describe($1.pathAt(0), flags: $1[3], into: $1[2]) }),
    ("statfs", { $0.describeFileSystem($1.path(0), into: $1[1]) }),
    ("fstatfs", { $0.describeFileSystem(PathArgument(.null, in: $1[0]), into: $1[1]) }),
    ("access", { $0.check($1.path(0), for: $1[1], flags: 0) }),
    ("faccessat", { $0.check($1.pathAt(0), for: $1[2], flags: 0) }),
    ("faccessat2", { $0.check($1.pathAt(0), for: $1[2], flags: $1[3]) }),
    ("readlink", { $0.readLink($1.path(0), into: $1[1], room: $1[2]) }),
    ("readlinkat", { $0.readLink($1.pathAt(0), into: $1[2], room: $1[3]) }),
    ("getdents64", { $0.list($1[0], into: $1[1], room: $1[2]) }),
    ("read readv", { $0.refresh($1[0], at: nil) }),
    ("preadv2", { $0.refresh($1[0], at: $1[3] == -1 ? nil : $1[3] as Int) }),
    ("sendfile", { $0.refresh($1[1], at: $1.thread.read($1[2] as Pointer<Int>)) }),
    ("splice copy_file_range", { $0.refresh($1[0], at: $1.thread.read($1[1] as Pointer<Int>)) }),
    ("pread64 preadv", { $0.refresh($1[0], at: $1[3] as Int) }),
    ("write pwrite64", { $0.write($1[0], from: .buffer($1.buffer(1))) }),
    ("writev pwritev pwritev2", { $0.write($1[0], from: .vectors($1[1], count: $1[2])) }),
    ("getxattr", { $0.decide($1.path(0)) { _, _ in .failure(EOPNOTSUPP) } }),
    ("lgetxattr", { $0.decide($1.path(0), follows: false) { _, _ in .failure(EOPNOTSUPP) } }),
    ("listxattr", { $0.decide($1.path(0)) { _, _ in .answer(0) } }),
    ("llistxattr", { $0.decide($1.path(0), follows: false) { _, _ in .answer(0) } }),
    ("execve truncate", { $0.decide($1.path(0)) { _, _ in .failure(EACCES) } }),
    ("mkdir mknod", { $0.change($1.path(0), failing: EEXIST) }),
    ("mkdirat mknodat", { $0.change($1.pathAt(0), failing: EEXIST) }),
    ("link symlink", { $0.change($1.path(1), failing: EEXIST) }),
    ("linkat", { $0.change($1.pathAt(2), failing: EEXIST) }),
    ("symlinkat", { $0.change($1.pathAt(1), failing: EEXIST) }),
    ("unlink rmdir rename", { $0.change($1.path(0), failing: EACCES) }),
    ("unlinkat renameat renameat2", { $0.change($1.pathAt(0), failing: EACCES) }),
  ]

  private static let byNumber: [Handler?] = {
    var all: [Handler?] = Array(repeating: nil, count: (CallNumbers.byName.values.max() ?? 0) + 1)
    for (names, handler) in handlers {
      for name in names.split(separator: " ") {
        guard let number = CallNumbers.byName[name] else {
          preconditionFailure("\(name) is no call")
        }
        all[number] = handler
      }
    }
    return all
  }()

  let call: CallContext

  var mount: ProcMount { kernel.procMount }
  var tree: ProcTree { ProcTree(kernel: kernel, host: host, reader: thread) }

  /// Every trapped call of a server passes here.
  func treatment(of row: SystemCall) -> Treatment? {
    mount.charge(thread, until: clock.reading(of: .processor))
    return Self.byNumber.indices.contains(row.number) ? Self.byNumber[row.number]?(self, call) : nil
  }

  /// The walk of a path, or without a text that to a descriptor's file; nil if it cannot enter the tree.
  func walk(_ path: PathArgument, follows: Bool) -> ProcWalk? {
    guard let bytes = path.text.isNull ? [] : thread.text(at: path.text) else { return nil }
    guard !bytes.isEmpty else {
      guard mount.hasOpened.entry else { return nil }
      return OpenFiles.madeUpPath(of: path.folder, in: thread.identifier).map {
        ProcWalk($0, from: tree.root, follows: false)
      }
    }
    let (slash, dot): (UInt8, UInt8) = (UInt8(ascii: "/"), UInt8(ascii: "."))
    let rest: ArraySlice<UInt8> = bytes.drop { $0 == slash || $0 == dot }
    guard
      mount.hasOpened.folder && bytes[0] != slash
        || Self.entrances.contains(where: { rest.starts(with: $0) })
    else { return nil }
    var whole: String = kernel.view.whole(
      String(decoding: bytes, as: UTF8.self), in: path.folder, for: thread)
    // Behind a bad descriptor, or one that is no folder, the path means nothing.
    guard bytes[0] == slash || whole.hasPrefix("/") && whole.utf8.count > bytes.count + 1 else {
      return nil
    }
    // These two are the usual links from outside.
    if whole.hasPrefix("/dev/fd/") || follows && whole == "/dev/fd" {
      whole = "/proc/self" + whole.dropFirst(4)
    }
    if follows, whole == "/etc/mtab", kernel.view.isLink(whole) { whole = "/proc/self/mounts" }
    return ProcWalk(whole, from: tree.root, follows: follows)
  }

  /// Lets `found` decide a call whose path ends in the tree, and fails one whose path gets lost there.
  func decide(
    _ path: PathArgument, follows: Bool = true, found: (ProcWalk.Place, ProcWalk) -> Treatment?
  ) -> Treatment? {
    walk(path, follows: follows).flatMap { decide(after: $0, found: found) }
  }

  func decide(after walk: ProcWalk, found: (ProcWalk.Place, ProcWalk) -> Treatment?) -> Treatment? {
    switch walk.end {
    case .found(let place): return found(place, walk)
    case .belowFile: return .failure(ENOTDIR)
    case .missing(let path): return miss(path)
    case .outside:
      sweep()
      mount.prepare(toPass: walk)
      return nil
    }
  }

  /// A missing file that Linux may have is a refusal; a process, thread or descriptor that is gone is none.
  private func miss(_ path: String) -> Treatment {
    let parts: [Substring] = path.split(separator: "/")
    let last: Substring = parts.last ?? ""
    guard
      path == "/proc/1" || last.first?.isNumber == false && !["cwd", "exe", "root"].contains(last)
    else {
      return .failure(ENOENT)
    }
    let name: String = parts.prefix(8).map { Int($0) ?? 1 == 1 ? $0 : "N" }.joined(separator: "/")
    return kernel.refuse("/" + name.prefix(100), with: ENOENT)
  }

  private func sweep() {
    mount.sweep { path in
      if case .found = ProcWalk(path, from: tree.root, follows: false).end { true } else { false }
    }
  }

  private func open(_ path: PathArgument, flags: Int32) -> Treatment? {
    decide(path, follows: flags & O_NOFOLLOW == 0) { place, walk in
      if flags & (O_CREAT | O_EXCL) == O_CREAT | O_EXCL { return .failure(EEXIST) }
      if flags & Linux.temporaryFile != 0 { return .failure(EOPNOTSUPP) }
      if case .file(_, nil) = place.entry, flags & O_ACCMODE != O_RDONLY { return .failure(EACCES) }
      sweep()
      mount.prepare(toOpen: walk)
      return .rewrite { [mount] result in
        mount.restoreOwnLinks()
        return result
      }
    }
  }

  /// No name can be made or removed; `code` is the errno for one that exists.
  private func change(_ path: PathArgument, failing code: Int32) -> Treatment? {
    guard let walk = walk(path, follows: false) else { return nil }
    if case .missing = walk.end { return .failure(ENOENT) }
    return decide(after: walk) { _, _ in .failure(code) }
  }

  /// The walk to the regular file that a descriptor stands for.
  private func walk(toFile number: Int32) -> ProcWalk? {
    guard mount.hasOpened.entry, case .plain = file(number) else { return nil }
    return walk(PathArgument(.null, in: number), follows: false)
  }

  /// A read from the start of a file sees the present; the kernel then executes it.
  private func refresh(_ number: Int32, at offset: Int?) -> Treatment? {
    guard let walk = walk(toFile: number), let copy = try? process.copy(of: number),
      offset ?? lseek(copy.number, 0, SEEK_CUR) == 0
    else { return nil }
    if case .missing = walk.end { return .failure(ESRCH) }
    guard case .found(let place) = walk.end, case .file(let read, _) = place.entry,
      let writable = copy.reopened()
    else { return nil }
    ftruncate(writable.number, 0)
    writable.put(read(), at: 0)
    return nil
  }

  private func write(_ number: Int32, from transfer: Transfer) -> Treatment? {
    guard let walk = walk(toFile: number), let copy = try? process.copy(of: number),
      fcntl(copy.number, F_GETFL) & O_ACCMODE != O_RDONLY
    else { return nil }
    if case .missing = walk.end { return .failure(ESRCH) }
    guard case .found(let place) = walk.end, case .file(_, let write?) = place.entry else {
      return nil
    }
    guard let (bytes, _) = transfer.bytes(in: thread) else { return .failure(EFAULT) }
    let error: Int32 = write(bytes)
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }
}

extension FileView {
  fileprivate func isLink(_ path: String) -> Bool {
    var status = stat()
    return open("/").map { fstatat($0.number, "." + path, &status, AT_SYMLINK_NOFOLLOW) } == 0
      && status.st_mode & S_IFMT == S_IFLNK
  }
}
#endif
