#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The calls that create, copy, lock and close descriptors.
struct DescriptorCalls: CallHandler {
  /// The flag `CLOSE_RANGE_UNSHARE`, with which `close_range` first gives the process a descriptor table of its own.
  private static let unsharesFirst: Int = 2

  let call: CallContext

  func close(_ number: Int32) -> Treatment {
    process.files[number] = nil
    return executeRelease()
  }

  func close(from first: UInt32, through last: UInt32, flags: UInt32) -> Treatment {
    guard case let flags = Int(flags), flags & ~(Self.unsharesFirst | Linux.onlyMarks) == 0,
      first <= last
    else { return executeRelease() }
    if flags & Self.unsharesFirst != 0 { process.files = process.files.unshared() }
    process.files.close { flags & Linux.onlyMarks == 0 && first <= $0 && $0 <= last }
    return executeRelease()
  }

  func unshare(flags: Int) -> Treatment {
    guard flags & CloneRequest.Flag.descriptors.rawValue != 0 else { return .execute }
    return Treatment.execute.onSuccess { _ in process.files = process.files.unshared() }
  }

  func shutDown(_ number: Int32, how: Int32) -> Treatment {
    simulated(SocketFile.self, number).map { SocketCalls(call).shutDown($0, how: how) }
      ?? executeChange()
  }

  func duplicate(_ old: Int32, as new: Int32, flags: Int32 = 0) -> Treatment {
    guard process.files[old] != nil || process.files[new] != nil else { return executeRelease() }
    // A call that cannot fail is spared the stop at its end; pytest makes several for each test.
    if old != new, flags & ~O_CLOEXEC == 0,
      process.files[old] != nil || (try? process.copy(of: old)) != nil,
      (0..<DescriptorLimit.realLimit(of: thread.identifier)).contains(Int(new))
    {
      process.files[new] = process.files[old]
      return executeRelease()
    }
    // One that fails leaves the file at the new number open.
    return .rewrite { result in
      if result >= 0 { process.files[new] = process.files[old] }
      process.files.inFlight.dropLostPassengers()
      kernel.scheduler.noteChange()
      return result
    }
  }

  func duplicate(_ old: Int32) -> Treatment {
    guard let file = process.files[old] else { return .execute }
    return Treatment.execute.onSuccess { process.files[Int32($0)] = file }
  }

  /// Handles `fcntl`: tracks the commands that affect simulated files, and leaves the others to the real kernel.
  func control(_ number: Int32, command: Int32, argument: Int32) -> Treatment {
    if let treatment = OwnerCalls(call).control(number, command: command, argument: call[2]) {
      return treatment
    }
    if kernel.host != nil, let treatment = LockCalls(call).control(command: command, lock: call[2])
    {
      return treatment
    }
    if command == F_SETFL, let file = simulated(SocketFile.self, number) {
      file.isBlocking = argument & O_NONBLOCK == 0
    }
    let direct: Int32 = Architecture.directFlag
    let known: DiskFile? = process.files[number] as? DiskFile
    if command == F_GETFL, known?.isDirect == true {
      return .rewrite { $0 < 0 ? $0 : $0 | Int(direct) }
    }
    if command == F_SETFL, argument & direct != 0 || known?.isDirect == true,
      let file = file(number) as? DiskFile
    {
      return Treatment.rewrite(arguments: [2: Int(argument & ~direct)]).onSuccess { _ in
        file.isDirect = argument & direct != 0
      }
    }
    return command == F_DUPFD || command == F_DUPFD_CLOEXEC ? duplicate(number) : .execute
  }

  /// Creates a simulated file such as a timerfd, by making the program call `eventfd2` for a real descriptor that
  /// stands in for it.
  ///
  /// `eventfd2` takes the same flags as `timerfd_create` and `signalfd4`.
  func create(flags: Int, by make: @escaping (Placeholder) -> any SimulatedFile) -> Treatment {
    guard Int32(truncatingIfNeeded: flags) & ~(O_CLOEXEC | O_NONBLOCK) == 0 else {
      return .failure(EINVAL)
    }
    return .rewrite(call: .createEvent, arguments: [0: 0, 1: flags]) { number in
      guard number >= 0 else { return number }
      guard let copy = try? process.copy(of: Int32(number)) else { return -Int(EMFILE) }
      process.files[Int32(number)] = make(Placeholder(copy))
      return number
    }
  }

  /// Handles `flock`.
  ///
  /// The lock belongs to the open file, so the supervisor takes it through its own duplicate, without blocking.
  func lock(_ number: Int32, operation: Int32) -> Treatment {
    guard let copy = try? process.copy(of: number) else { return .execute }
    kernel.host?.localState.note(locking: call.location(of: number).whole)
    guard flock(copy.number, operation | LOCK_NB) != 0 else {
      if kernel.table.threads.contains(where: { $0.isIn(.lockFile) && $0 !== thread }) {
        kernel.scheduler.noteChange()
      }
      return .answer(0)
    }
    guard errno == EWOULDBLOCK, operation & LOCK_NB == 0 else { return .failure(errno) }
    return awaitChange()
  }
}
#endif
