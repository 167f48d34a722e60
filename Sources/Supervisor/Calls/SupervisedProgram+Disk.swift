#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that change a node's directory, which its `NodeDisk` must see, and those that sync it.
extension SupervisedProgram {
  /// A write to a file of the node, at an offset or at that of its descriptor.
  func write(
    _ call: SystemCall, to file: DataFile, through copy: Descriptor, at offset: Int?,
    for thread: TracedThread, on host: Host
  ) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync(in: thread, on: host) }
    let flags: Int32 = fcntl(copy.number, F_GETFL)
    guard flags & O_ACCMODE != O_RDONLY, offset ?? 0 >= 0,
      let count = vectors(of: call, in: thread)?.reduce(0, { $0 + min($1.length, 1 << 31) }),
      count > 0
    else { return .execute }
    guard flags & O_DSYNC == 0 || clock.maySend else { return .postpone }
    let start: Int = flags & O_APPEND != 0 ? file.size : offset ?? lseek(copy.number, 0, SEEK_CUR)
    guard start < 1 << 50 else { return .failure(EFBIG) }
    let end: Int = start + count
    guard host.disk.prepare(file, toWrite: start..<end, size: max(file.size, end), through: copy)
    else { return .failure(ENOSPC) }
    guard flags & O_DSYNC != 0 else { return .execute }
    // It counts as a sync of the whole file, which can hide a bug but not invent one.
    guard let (bytes, _) = bytes(of: call, in: thread, atMost: count) else {
      return .failure(EFAULT)
    }
    copy.put(bytes, at: start)
    if offset == nil { lseek(copy.number, end, SEEK_SET) }
    thread.call?.progress = count
    thread.call?.sync = host.beginSync(of: file, isDirectory: false)
    return .hold(.change)
  }

  func writeAtOffset(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    guard case .data(let file, let copy) = file(thread.registers.integer(0), of: thread) else {
      return .execute
    }
    guard call != .pwritev2 || thread.registers[5] == 0 else { return .failure(EOPNOTSUPP) }
    let offset: Int? = call == .pwritev2 && thread.registers[3] == -1 ? nil : thread.registers[3]
    return write(
      call == .pwrite ? .write : .writev, to: file, through: copy, at: offset, for: thread, on: host
    )
  }

  func sync(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync(in: thread, on: host) }
    guard clock.maySend else { return .postpone }
    guard call == .fsync || call == .fdatasync else {
      thread.call?.sync = host.beginSync(of: nil, isDirectory: false)
      return .hold(.change)
    }
    switch file(thread.registers.integer(0), of: thread) {
    case .data(let file, let copy):
      thread.call?.sync = host.beginSync(of: file, isDirectory: copy.status.isDirectory)
      return .hold(.change)
    case .plain: return .answer(0)
    case nil: return .failure(EBADF)
    default: return .failure(EINVAL)
    }
  }

  /// No signal ends this wait.
  private func awaitSync(in thread: TracedThread, on host: Host) -> Treatment {
    guard let error = thread.call?.sync?.error else { return .hold(.change) }
    return error == 0 ? .answer(thread.call?.progress ?? 0) : .failure(error)
  }

  /// `fallocate` only makes a file longer, with a hole, so that it acts alike on every file system.
  func resize(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    let arguments: Registers = thread.registers
    let copy: Descriptor? =
      call == .truncate
      ? view.path(at: 0, for: thread).flatMap { view.open($0) }
      : try? thread.process.copy(of: arguments.integer(0))
    guard let copy, copy.status.isRegular, let file = host.disk[copy.status],
      call == .truncate || fcntl(copy.number, F_GETFL) & O_ACCMODE != O_RDONLY
    else { return .execute }
    var size: Int = arguments[1]
    if call == .fallocate {
      guard arguments.integer(1) == 0 else {
        return .failure(arguments.integer(1) == 1 ? 0 : EOPNOTSUPP)
      }
      guard arguments[2] >= 0, arguments[3] > 0 else { return .failure(EINVAL) }
      size = max(file.size, min(arguments[2], 1 << 50) + min(arguments[3], 1 << 50))
    }
    guard size >= 0 else { return .failure(EINVAL) }
    guard size == file.size || host.disk.prepare(file, toWrite: 0..<0, size: size, through: copy)
    else { return .failure(ENOSPC) }
    return call == .fallocate ? .failure(ftruncate(copy.number, size) == 0 ? 0 : errno) : .execute
  }

  /// A shared mapping of a file that is open for writing; SQLite's index of its write-ahead log need not last.
  func map(for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    if arguments.integer(2) & PROT_WRITE != 0, arguments.integer(3) & MAP_SHARED != 0,
      arguments.integer(3) & MAP_ANONYMOUS == 0,
      case .data(let file, _) = file(arguments.integer(4), of: thread), !file.name.hasSuffix("-shm")
    {
      file.isMapped = true
    }
    return .execute
  }

  /// `open` with its path in an argument, which follows that of a directory unless it is the first.
  func open(at place: Int, flags: Int32, for thread: TracedThread, on host: Host) -> Treatment {
    let (direct, temporary): (Int32, Int32) = (0x4000, 0x40_0000)
    guard flags & temporary == 0 else { return .failure(EOPNOTSUPP) }
    let arguments: [Int: Int] = flags & direct == 0 ? [:] : [place + 1: Int(flags & ~direct)]
    if flags & O_CREAT != 0, let refusal = refuseName(at: place, for: thread) { return refusal }
    guard flags & (O_CREAT | O_TRUNC) != 0,
      let path = view.path(at: place, besideFolder: place > 0, for: thread)
    else { return arguments.isEmpty ? .execute : .rewrite(arguments: arguments) }
    if let existing = view.open(path) {
      if flags & (O_TRUNC | O_EXCL) == O_TRUNC, let file = host.disk[existing.status], file.size > 0
      {
        _ = host.disk.prepare(file, toWrite: 0..<0, size: 0, through: existing)
      }
      return arguments.isEmpty ? .execute : .rewrite(arguments: arguments)
    }
    guard flags & O_CREAT != 0, view.name(of: path) != nil else { return .execute }
    guard host.disk.hasRoom(for: 0) else { return .failure(ENOSPC) }
    return .rewrite(arguments: arguments) { [view, identifier = thread.identifier] number in
      if let name = view.name(ofDescriptor: number, in: identifier) { host.disk.noteMade(name) }
      return number
    }
  }

  /// The journal of names could not follow a new name that is not text.
  private func refuseName(at place: Int, for thread: TracedThread) -> Treatment? {
    guard thread.string(at: thread.registers[place]) == nil else { return nil }
    return refuse("a file name that is not UTF-8", with: EILSEQ)
  }

  /// The path below the node's directory that an argument names; nil for one outside of it.
  private func name(at place: Int, besideFolder: Bool, for thread: TracedThread) -> String? {
    view.path(at: place, besideFolder: besideFolder, for: thread).flatMap(view.name)
  }

  func makeName(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    let places: [HostCall: Int] = [.mkdir: 0, .symlinkat: 2, .linkat: 3]
    let hasFolder: Bool = [.mkdirat, .linkat, .symlinkat].contains(call)
    if let refusal = refuseName(at: places[call] ?? 1, for: thread) { return refusal }
    guard let name = name(at: places[call] ?? 1, besideFolder: hasFolder, for: thread) else {
      return .execute
    }
    guard host.disk.has(name) || host.disk.hasRoom(for: 0) else { return .failure(ENOSPC) }
    return .rewrite { result in
      if result == 0 { host.disk.noteMade(name) }
      return result
    }
  }

  func removeName(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    let hasFolder: Bool = call == .unlinkat
    guard let name = name(at: hasFolder ? 1 : 0, besideFolder: hasFolder, for: thread) else {
      return .execute
    }
    let finish: (Bool) -> Void = host.disk.prepareRemoval(of: name)
    return .rewrite { result in
      finish(result == 0)
      return result
    }
  }

  func rename(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    let hasFolder: Bool = call != .rename
    // Of the flags, only RENAME_NOREPLACE is known.
    guard call != .renameat2 || thread.registers.integer(4) & ~1 == 0 else {
      return .failure(EINVAL)
    }
    if let refusal = refuseName(at: hasFolder ? 3 : 1, for: thread) { return refusal }
    guard let old = name(at: hasFolder ? 1 : 0, besideFolder: hasFolder, for: thread),
      let new = name(at: hasFolder ? 3 : 1, besideFolder: hasFolder, for: thread), old != new
    else { return .execute }
    let isReplacing: Bool = host.disk.has(new)
    let finish: (Bool) -> Void = host.disk.prepareRemoval(of: new)
    return .rewrite { result in
      // Between two names of one file, it does nothing.
      let hasHappened: Bool = result == 0 && !host.disk.has(old)
      finish(hasHappened)
      if hasHappened { host.disk.noteRenamed(old, to: new, isReplacing: isReplacing) }
      return result
    }
  }
}
#endif
