#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// One processor and 8 GiB; with more processors, runtimes spin while they wait for a held thread.
struct MachineCalls: CallHandler {
  let call: CallContext

  func readAffinity(into mask: Pointer<UInt64>, size: Int) -> Treatment {
    let needed: Int = MemoryLayout<UInt64>.size
    return size >= needed ? answer(needed, writing: 1, to: mask) : .failure(EINVAL)
  }

  func readPlace(processor: Pointer<UInt32>, node: Pointer<UInt32>) -> Treatment {
    thread.write(0, to: node)
    return answer(0, writing: 0, to: processor)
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
    let facts = SystemInfo(uptime: uptime, totalMemory: 8 << 30, freeMemory: 4 << 30, processes: 1)
    return answer(0, writing: facts, to: info)
  }
}
#endif
