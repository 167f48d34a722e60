#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles the calls about the simulated machine's processors and memory, and about how much of them a program has
/// used.
struct MachineCalls: CallHandler {
  /// The `prctl` option `PR_GET_NAME`.
  static let getName: Int32 = 16
  private static let maskSize: Int = MemoryLayout<UInt64>.size
  /// The mask of the commands that `membarrier` has in Linux 6.1.
  private static let fences: UInt32 = 0x1ff
  /// The flags `MFD_NOEXEC_SEAL` and `MFD_EXEC` of `memfd_create`, which Linux 6.1 lacks.
  private static let newerFileFlags: UInt32 = 0x18

  let call: CallContext

  private var machine: Machine { Machine(of: kernel.host) }

  /// The thread that an ID names, where zero is the caller.
  private func target(_ identifier: pid_t) -> TracedThread? {
    identifier == 0 ? thread : kernel.table.thread(named: identifier)
  }

  func readAffinity(of identifier: pid_t, into mask: Pointer<UInt64>, size: UInt32) -> Treatment {
    guard size > 0, Int(size) % Self.maskSize == 0 else { return .failure(EINVAL) }
    let target: TracedThread? = target(identifier)
    // A zombie has no thread.
    guard
      target != nil
        || kernel.table.processes.contains(where: { $0.virtualIdentifier == identifier })
    else { return .failure(ESRCH) }
    return answer(Self.maskSize, writing: machine.affinity(of: target), to: mask)
  }

  func setAffinity(of identifier: pid_t, to mask: Pointer<UInt8>, size: UInt32) -> Treatment {
    guard let bytes = thread.read(min(Int(size), Self.maskSize), at: mask) else {
      return .failure(EFAULT)
    }
    guard let target = target(identifier) else { return .failure(ESRCH) }
    let wanted: UInt64 = bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) }
    guard wanted & machine.everyProcessor != 0 else { return .failure(EINVAL) }
    target.traits.affinity = wanted
    return .answer(0)
  }

  func readProcessor(processor: Pointer<UInt32>, node: Pointer<UInt32>) -> Treatment {
    thread.write(0, to: node)
    return answer(0, writing: UInt32(machine.processor(of: thread)), to: processor)
  }

  /// Handles `prctl` with `PR_GET_NAME`, answering with a name that was written to the simulated `comm` file.
  func control(_ option: Int32, argument: Pointer<UInt8>) -> Treatment {
    guard option == Self.getName, let name = thread.givenName else { return .execute }
    return answer(0, writingAll: name + repeatElement(0, count: 16 - name.count), to: argument)
  }

  func readUsage(into usage: Pointer<ResourceUsage>) -> Treatment {
    let used = TimeValue(nanoseconds: clock.reading(of: .processor))
    return answer(0, writing: ResourceUsage(userTime: used), to: usage)
  }

  func readTimes(into times: Pointer<ProcessTimes>) -> Treatment {
    let ticks = { (kind: VirtualClock.Kind) in Int(clock.reading(of: kind)) / ProcessTimes.tick }
    return answer(ticks(.monotonic), writing: ProcessTimes(user: ticks(.processor)), to: times)
  }

  func describe(into info: Pointer<SystemInfo>) -> Treatment {
    let uptime = Int(TimeSpec(nanoseconds: clock.reading(of: .monotonic)).seconds)
    let used: Int =
      kernel.host.map { MemoryMap.usage(in: ProcTree(kernel: kernel, host: $0, reader: thread)) }
      ?? machine.memory / 2
    let facts = SystemInfo(
      uptime: uptime, totalMemory: machine.memory, freeMemory: machine.memory - used, processes: 1)
    return answer(0, writing: facts, to: info)
  }

  /// Handles `membarrier`, hiding the commands that are newer than Linux 6.1; command zero asks which ones exist.
  func fence(_ command: UInt32) -> Treatment {
    guard command == 0 else { return command > Self.fences ? .failure(EINVAL) : .execute }
    return .rewrite { $0 < 0 ? $0 : $0 & Int(Self.fences) }
  }

  /// Whether an option of `prctl` is newer than Linux 6.1, as is `PR_GET_AUXV`, or optional, as is `PR_SET_VMA`.
  static func lacks(option: Int32) -> Bool {
    (65..<128).contains(option) || option == 0x4155_5856 || option == 0x5356_4d41
  }

  func createMemoryFile(flags: UInt32) -> Treatment {
    guard flags & Self.newerFileFlags == 0 else { return .failure(EINVAL) }
    return .rewrite { result in
      if result >= 0 { kernel.memory.addFile(Int32(result), of: process) }
      return result
    }
  }
}
#endif
