#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles the calls that get and set a thread's niceness, which exists only in the supervisor.
///
/// The real niceness is inherited from Orrery, and cannot be lowered.
struct PriorityCalls: CallHandler {
  /// `PRIO_PROCESS`, `PRIO_PGRP` and `PRIO_USER`.
  private static let (ofThread, ofGroup, ofUser): (Int32, Int32, Int32) = (0, 1, 2)
  /// The index of `sched_nice` among the 32-bit words of `sched_attr`.
  private static let nicenessWord: Int = 4

  let call: CallContext

  /// Handles `getpriority`, which returns 20 minus the niceness.
  func read(kind: Int32, of identifier: pid_t) -> Treatment {
    withThreads(kind: kind, of: identifier) { .answer(20 - ($0.map(\.traits.niceness).min() ?? 0)) }
  }

  /// Handles `setpriority`, which changes only the virtual niceness.
  func set(kind: Int32, of identifier: pid_t, to value: Int32) -> Treatment {
    let wanted: Int = Self.clamped(value)
    return withThreads(kind: kind, of: identifier) { threads in
      for target in threads where mayGive(wanted, to: target) { target.traits.niceness = wanted }
      return threads.allSatisfy { $0.traits.niceness == wanted } ? .answer(0) : .failure(EACCES)
    }
  }

  /// Handles `sched_getattr`: the real kernel executes it, and the niceness that it returns is replaced by the
  /// simulated one.
  func readAttributes(of identifier: CallContext.Slot, into words: Pointer<Int32>) -> Treatment {
    let niceness: Int32 = Int32(target(identifier.value)?.traits.niceness ?? 0)
    return ProcessCalls(call).translate(identifier).onSuccess { _ in
      // The priority and `sched_runtime` follow; since Linux 6.12 that is the real time slice.
      thread.write(all: [niceness, 0, 0, 0], to: words.advanced(by: Self.nicenessWord))
    }
  }

  /// Handles `sched_setattr`: the real call sets the policy, while the requested niceness is only recorded as the
  /// virtual one.
  func setAttributes(of identifier: pid_t, to words: Pointer<Int32>) -> Treatment {
    let field: Pointer<Int32> = words.advanced(by: Self.nicenessWord)
    guard let target = target(identifier), let value = thread.read(field) else { return .execute }
    guard mayGive(Self.clamped(value), to: target) else { return .failure(EPERM) }
    thread.write(Int32(20 - RealCall.getPriority(0, Int(target.identifier))), to: field)
    return .rewrite(arguments: [0: Int(target.identifier)]) { result in
      thread.write(value, to: field)
      if result == 0 { self.target(identifier)?.traits.niceness = Self.clamped(value) }
      return result
    }
  }

  /// Whether the caller may give a thread a niceness; `RLIMIT_NICE` is zero, so only root may lower it.
  private func mayGive(_ niceness: Int, to target: TracedThread) -> Bool {
    niceness >= target.traits.niceness || credentials(of: process)?.can(.raisePriority) == true
  }

  private static func clamped(_ niceness: Int32) -> Int { min(max(Int(niceness), -20), 19) }

  private func target(_ identifier: pid_t) -> TracedThread? {
    identifier == 0 ? thread : kernel.table.thread(named: identifier)
  }

  private func withThreads(kind: Int32, of identifier: pid_t, work: ([TracedThread]) -> Treatment)
    -> Treatment
  {
    let threads: [TracedThread]
    switch kind {
    case Self.ofThread:
      if let target = target(identifier) { return work([target]) }
      // A zombie has no thread.
      return kernel.table.existingProcess(named: identifier) == nil ? .failure(ESRCH) : work([])
    case Self.ofGroup:
      let group: Int = identifier == 0 ? process.group : Int(identifier)
      threads = kernel.table.threads.filter { $0.process.group == group }
    case Self.ofUser:
      let wanted: UInt32 = identifier == 0 ? user(of: process) : UInt32(bitPattern: identifier)
      threads = kernel.table.threads.filter { user(of: $0.process) == wanted }
    default: return .failure(EINVAL)
    }
    return threads.isEmpty ? .failure(ESRCH) : work(threads)
  }

  private func user(of process: TracedProcess) -> UInt32 {
    credentials(of: process)?.users.real ?? getuid()
  }

  /// The simulated user IDs and capabilities of a process; nil if its program has no simulated machine, and so uses the
  /// real ones.
  private func credentials(of process: TracedProcess) -> Credentials? {
    process.credentials ?? kernel.host?.credentials
  }
}
#endif
