#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Virtual process and thread IDs, exec and exit, and waiting for children.
struct ProcessCalls: CallHandler {
  let call: CallContext

  func processIdentifier() -> Treatment { .answer(Int(process.virtualIdentifier)) }

  func parentIdentifier() -> Treatment { .answer(Int(process.parent?.virtualIdentifier ?? 1)) }

  func threadIdentifier() -> Treatment { .answer(Int(thread.virtualIdentifier)) }

  /// All processes are in one group and session, whatever they have asked for.
  func groupIdentifier() -> Treatment {
    .answer(Int(kernel.table.virtualIdentifier(ofProcess: kernel.table.group)))
  }

  /// A call that takes an ID, and is otherwise real.
  func translate(_ identifier: CallContext.Slot) -> Treatment {
    let real: pid_t = kernel.table.realIdentifier(of: identifier.value)
    return real == identifier.value ? .execute : .rewrite(arguments: [identifier.place: Int(real)])
  }

  func yield() -> Treatment {
    kernel.scheduler.forgetCurrent()
    return .answer(0)
  }

  func exec() -> Treatment {
    thread.hasCalledExec = true
    return .execute
  }

  /// The kernel reports the exit of a process's first thread only after all others, so it waits for them.
  func exit() -> Treatment {
    let isFirst: Bool = thread.identifier == process.identifier
    return isFirst && kernel.table.hasSiblings(thread) ? .hold(.change) : .execute
  }

  /// `wait4`.
  func wait(for child: CallContext.Slot, options: Int32, usage: Pointer<ResourceUsage>) -> Treatment
  {
    wait(for: child, or: child.value > 0 ? nil : -1, options: options, usage: usage, details: .null)
  }

  /// `waitid`.
  func wait(
    for child: CallContext.Slot, ofKind kind: Int32, details: Pointer<SignalInfo>, options: Int32,
    usage: Pointer<ResourceUsage>
  ) -> Treatment {
    let any: Int? = kind == Linux.oneChild ? nil : 0
    return wait(for: child, or: any, options: options, usage: usage, details: details)
  }

  /// `any` is the ID that stands for all children in this call; nil if it waits for one.
  private func wait(
    for child: CallContext.Slot, or any: Int?, options: Int32, usage: Pointer<ResourceUsage>,
    details: Pointer<SignalInfo>
  ) -> Treatment {
    let wanted: pid_t = kernel.table.realIdentifier(of: child.value)
    let children: [TracedProcess] = kernel.table.processes.filter {
      $0.parent === process && (any != nil || $0.identifier == wanted)
    }
    // A child that has ended takes signals until its parent has reaped it.
    let wouldWait: Bool =
      options & WNOHANG == 0 && children.contains { !$0.hasEnded }
      && !children.contains { $0.hasEnded && kill($0.identifier, 0) == 0 }
    guard !wouldWait || isInterrupted() else { return .hold(.change) }
    return .rewrite(arguments: [child.place: any ?? Int(wanted)]) { result in
      guard result >= 0 else { return result }
      thread.write(ResourceUsage(), to: usage)
      kernel.signals.disguise(at: details, in: thread)
      return Int(kernel.table.virtualIdentifier(ofProcess: pid_t(result)))
    }
  }
}
#endif
