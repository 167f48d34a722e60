#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Makes a stopped thread, all of whose signals are blocked, execute system calls for the supervisor.
struct Injector {
  static let scratchSize: Int = 256 << 10

  let thread: TracedThread
  /// The registers of some thread of the process at a system call, which locate a `syscall` instruction to reuse.
  let base: Registers
  /// The address of memory that the supervisor has mapped in the process, for the arguments and results of injected
  /// calls.
  var scratch: Int = 0

  /// Returns an injector for another thread of the process, or for a fork of it.
  func moved(to identifier: pid_t) -> Injector {
    Injector(thread: TracedThread(identifier, of: thread.process), base: base, scratch: scratch)
  }

  @discardableResult
  func callAsFunction(_ call: RealCall, _ arguments: Int...) throws(SnapshotObstacle) -> Int {
    let result: Int = try attempt(call, with: arguments)
    guard result >= 0 else {
      throw SnapshotObstacle("system call \(call.number)", code: Int32(-result))
    }
    return result
  }

  /// Makes the thread execute a system call, and returns the result or a negated errno.
  func attempt(_ call: RealCall, with arguments: [Int]) throws(SnapshotObstacle) -> Int {
    prepare(call, with: arguments)
    var hasEntered: Bool = false
    while true {
      try SnapshotObstacle.unless(thread.trace(.resumeToCall) == 0, "a frozen process was killed")
      let stop: Reaper.Report = try awaitStop()
      try SnapshotObstacle.unless(
        stop.event != nil || stop.signal == PtraceEvent.callSignal,
        "a thread got signal \(stop.signal)")
      guard stop.event == nil else { continue }
      if hasEntered { break }
      hasEntered = thread.isEnteringCall
    }
    thread.transferRegisters(.getRegisters)
    return thread.registers.result
  }

  /// Sets the thread's registers so that it makes a call when it is resumed; a call at which it has stopped is skipped.
  func prepare(_ call: RealCall, with arguments: [Int]) {
    assert(arguments.count <= 6, "a system call has at most six arguments")
    thread.registers = base
    thread.registers.call = call.number
    for index in 0..<6 { thread.registers[index] = index < arguments.count ? arguments[index] : 0 }
    thread.registers.repeatCall()
    thread.registers.call = -1
    thread.transferRegisters(.setRegisters)
  }

  @discardableResult
  func awaitStop() throws(SnapshotObstacle) -> Reaper.Report {
    guard let report = Reaper.report(of: thread.identifier), report.isStop else {
      throw SnapshotObstacle("a thread ended while it was copied")
    }
    return report
  }

  /// Makes the thread call `clone`, and returns an injector for the new thread or process, which is stopped.
  func clone(flags: Int, clearing word: Int = 0) throws(SnapshotObstacle) -> Injector {
    // Architectures disagree on the place of that argument, and the other is ignored.
    let child: Injector = moved(to: pid_t(try self(.clone, flags, 0, 0, word, word)))
    try child.awaitStop()
    return child
  }

  /// Writes the arguments of an injected system call into memory that the supervisor has mapped in the process, and
  /// returns their address.
  func lend<Value: BitwiseCopyable>(_ values: [Value], at offset: Int = 0) -> Int {
    assert(scratch != 0, "freezing a process maps its scratch memory first")
    thread.write(all: values, to: Pointer(scratch + offset))
    return scratch + offset
  }

  /// Reads values that an injected call has written to the start of the scratch memory.
  func results<Value: BitwiseCopyable>(_ count: Int) throws(SnapshotObstacle) -> [Value] {
    try SnapshotObstacle.need(thread.read(count, at: Pointer(scratch)), "reading memory")
  }

  /// Moves a descriptor from the process to the supervisor.
  func take(_ number: Int) throws(SnapshotObstacle) -> Descriptor {
    let copy: Descriptor = try SnapshotObstacle.need(
      try? thread.process.copy(of: Int32(number)), "pidfd_getfd")
    try self(.close, number)
    return copy
  }

  /// Creates two connected Unix sockets in the process, and returns their descriptors there.
  ///
  /// Sockets made by the supervisor would belong to the machine's network namespace.
  func makeSocketPair(type: Int32) throws(SnapshotObstacle) -> [Int] {
    try self(.socketPair, Int(AF_UNIX), Int(type), 0, scratch)
    return (try results(2) as [Int32]).map { Int($0) }
  }
}
#endif
