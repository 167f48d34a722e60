#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Virtual process and thread IDs, and waiting for children.
///
/// Virtual IDs lie beyond all real ones, and every call takes both kinds: libc keeps real thread IDs in
/// memory, where the kernel needs them for robust futexes.
extension SupervisedProgram {
  func thread(named identifier: pid_t) -> TracedThread? {
    threads.first { $0.identifier == identifier || $0.virtualIdentifier == identifier }
  }

  func realIdentifier(of identifier: pid_t) -> pid_t {
    thread(named: identifier)?.identifier
      ?? processes.first { $0.virtualIdentifier == identifier }?.identifier ?? identifier
  }

  func virtualIdentifier(ofProcess identifier: pid_t) -> pid_t {
    processes.last { $0.identifier == identifier }?.virtualIdentifier ?? identifier
  }

  /// A call that takes an ID, and is otherwise real.
  func translateIdentifier(of call: SystemCall, for thread: TracedThread) -> Treatment {
    guard let place = call.placeOfIdentifier else { preconditionFailure("\(call) takes an ID") }
    let identifier: pid_t = thread.registers.integer(place)
    let real: pid_t = realIdentifier(of: identifier)
    return real == identifier ? .execute : .rewrite(arguments: [place: Int(real)])
  }

  func awaitChild(_ call: SystemCall, in thread: TracedThread) -> Treatment {
    let (arguments, place) = (thread.registers, call == .wait4 ? 0 : 1)
    let options: Int32 = arguments.integer(call == .wait4 ? 2 : 3)
    let isForOne: Bool = call == .wait4 ? arguments.integer(0) > 0 : arguments.integer(0) == 1
    let wanted: pid_t = realIdentifier(of: arguments.integer(place))
    let children: [TracedProcess] = processes.filter {
      $0.parent === thread.process && (!isForOne || $0.identifier == wanted)
    }
    // A child that has ended takes signals until its parent has reaped it.
    let wouldWait: Bool =
      options & WNOHANG == 0 && children.contains { !$0.hasEnded }
      && !children.contains { $0.hasEnded && OrreryPlatform.kill($0.identifier, 0) == 0 }
    guard !wouldWait || isInterrupted(thread) else { return .hold(.change) }
    // All children are in one process group, whatever the program has asked for.
    let any: Int = call == .wait4 ? -1 : 0
    return .rewrite(arguments: [place: isForOne ? Int(wanted) : any]) {
      [unowned self, unowned thread] result in
      guard result >= 0 else { return result }
      let usage: Int = arguments[call == .wait4 ? 3 : 4]
      if usage != 0 { thread.write([Int](repeating: 0, count: 18), at: usage) }
      if call == .waitid { disguiseSignal(at: arguments[2], in: thread) }
      return Int(virtualIdentifier(ofProcess: pid_t(result)))
    }
  }
}
#endif
