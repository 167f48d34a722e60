#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The calls that create, copy, lock and close descriptors.
extension SupervisedProgram {
  /// A call that closes a descriptor or changes what others wait for.
  func change(_ call: SystemCall, by thread: TracedThread) -> Treatment {
    let (arguments, process) = (thread.registers, thread.process)
    switch call {
    case .close: process.files.close(arguments.integer(0))
    case .dup2, .dup3: process.files.duplicate(arguments.integer(0), as: arguments.integer(1))
    case .closeRange:
      let (first, last) = (arguments[0] & 0xffff_ffff, arguments[1] & 0xffff_ffff)
      let onlyMarks: Bool = arguments[2] & 4 != 0
      process.files.close { !onlyMarks && first <= $0 && $0 <= last }
    case .shutdown:
      if let file = socketFile(arguments.integer(0), of: thread) {
        return shutDown(file, for: thread)
      }
    default: if let treatment = changeInterest(for: thread) { return treatment }
    }
    hasChanged = true
    return .execute
  }

  /// `dup`, and `fcntl` with `F_DUPFD` or `F_DUPFD_CLOEXEC`.
  func duplicate(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let (old, process) = (thread.registers.integer(0), thread.process)
    if call == .fcntl, thread.registers.integer(1) == F_SETFL {
      socketFile(old, of: thread)?.isBlocking = thread.registers.integer(2) & O_NONBLOCK == 0
    }
    guard call == .dup || [0, 1_030].contains(thread.registers.integer(1)),
      process.files.simulated.contains(key: old)
    else { return .execute }
    return .rewrite { new in
      if new >= 0 { process.files.duplicate(old, as: Int32(new)) }
      return new
    }
  }

  /// Lets the program create a placeholder in place of the file that it asks for.
  func createFile(
    flags: Int, for thread: TracedThread, make: @escaping (Placeholder) -> any SimulatedFile
  ) -> Treatment {
    guard Int32(truncatingIfNeeded: flags) & ~(O_CLOEXEC | O_NONBLOCK) == 0 else {
      return .failure(EINVAL)
    }
    return .rewrite(call: Placeholder.creatingCall, arguments: [0: 0, 1: flags]) {
      [process = thread.process] number in
      guard number >= 0 else { return number }
      guard let copy = try? process.copy(of: Int32(number)) else { return -Int(EMFILE) }
      process.files.simulated[Int32(number)] = make(Placeholder(copy))
      process.files.hasReadableFiles = true
      return number
    }
  }

  /// What becomes of a read of a simulated file that has nothing.
  func awaitInput(of file: any ReadableFile, in thread: TracedThread) -> Treatment {
    guard file.placeholder.copy.isBlocking else {
      return pollAgain(thread, timeout: 0) ?? .failure(EAGAIN)
    }
    return isInterrupted(thread) ? .interrupt() : .hold(.change)
  }

  /// A lock belongs to the open file, so we can take it through our copy, without waiting.
  func lock(for thread: TracedThread) -> Treatment {
    let operation: Int32 = thread.registers.integer(1)
    guard let copy = try? thread.process.copy(of: thread.registers.integer(0)) else {
      return .execute
    }
    guard flock(copy.number, operation | LOCK_NB) != 0 else {
      if threads.contains(where: { $0.call?.kind == .flock && $0 !== thread }) { hasChanged = true }
      return .answer(0)
    }
    guard errno == EWOULDBLOCK, operation & LOCK_NB == 0 else { return .failure(errno) }
    return isInterrupted(thread) ? .interrupt() : .hold(.change)
  }

  func open(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let (arguments, first) = (thread.registers, call == .open ? 0 : 1)
    let (address, flags) = (arguments[first], arguments.integer(first + 1))
    guard let path = thread.string(at: address) else { return .execute }
    // Below these two, a path means something else to us than to the program; no named pipe lies there.
    if path.hasPrefix("/proc/"), host == nil {
      return open(path, belowProcAt: address, for: thread)
    }
    guard !path.hasPrefix("/dev/") || path.hasPrefix("/dev/shm/"), !path.hasPrefix("/proc/") else {
      return .execute
    }
    let folder: Int32 = call == .open ? AT_FDCWD : arguments.integer(0)
    let base: String = path.hasPrefix("/") ? "root" : folder == AT_FDCWD ? "cwd" : "fd/\(folder)"
    let whole: String = "/proc/\(thread.identifier)/\(base)/\(path)"
    var status = stat()
    guard flags & O_DIRECTORY == 0, stat(whole, &status) == 0, status.st_mode & S_IFMT == S_IFIFO
    else { return host.map { open(at: first, flags: flags, for: thread, on: $0) } ?? .execute }
    return open(pipeAt: whole, flags: flags, for: thread)
  }

  /// Puts real IDs into the path for the length of the call; they are no longer, and slashes fill the rest.
  private func open(_ path: String, belowProcAt address: Int, for thread: TracedThread) -> Treatment
  {
    let parts: [String] = path.split(separator: "/", omittingEmptySubsequences: false).map { part in
      let real: String = pid_t(part).map { String(realIdentifier(of: $0)) } ?? String(part)
      return real + String(repeating: "/", count: part.utf8.count - real.utf8.count)
    }
    let real: String = parts.joined(separator: "/")
    guard real != path, thread.write(Array(real.utf8), at: address) else { return .execute }
    return .rewrite { [unowned thread] result in
      thread.write(Array(path.utf8), at: address)
      return result
    }
  }

  /// Opening one end of a named pipe waits for the other; a descriptor of ours stands in for a waiting reader.
  private func open(pipeAt path: String, flags: Int32, for thread: TracedThread) -> Treatment {
    let probe = { (mode: Int32) in
      Descriptor(owning: OrreryPlatform.open(path, mode | O_NONBLOCK | O_CLOEXEC))
    }
    let mode: Int32 = flags & O_ACCMODE
    if thread.call?.hasWaited == false { hasChanged = true }
    guard flags & O_NONBLOCK == 0, mode != O_RDWR else { return .execute }
    let end: Descriptor = thread.call?.standIn ?? probe(mode)
    guard end.number >= 0 || errno == ENXIO else { return .execute }
    var byte: UInt8 = 0
    // An empty pipe without a writer reads as ended.
    let hasPeer: Bool =
      end.number >= 0
      && (mode == O_WRONLY || end.ready(for: POLLIN) != 0
        || OrreryPlatform.read(end.number, &byte, 1) < 0)
    guard hasPeer else {
      if mode == O_RDONLY { thread.call?.standIn = end }
      return isInterrupted(thread) ? .interrupt() : .hold(.change)
    }
    // The writer may have come and gone, so we are one until the program has its descriptor.
    let ends: [Descriptor] = [end, probe(O_WRONLY)]
    hasChanged = true
    return .rewrite { result in withExtendedLifetime(ends) { result } }
  }
}
#endif
