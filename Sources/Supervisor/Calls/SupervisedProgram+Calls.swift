#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// Deciding a trapped call; a call that was held is decided again from the start.
extension SupervisedProgram {
  func handle(_ call: TracedThread.Call, of thread: TracedThread) -> Treatment {
    if let result = call.result { return .answer(result) }
    let treatment: Treatment = treatment(of: call, in: thread)
    return thread.call?.isMalformed == true ? .failure(EINVAL) : treatment
  }

  private func treatment(of call: TracedThread.Call, in thread: TracedThread) -> Treatment {
    switch call.kind {
    case .clockGettime, .clockGetres, .gettimeofday, .time: readClock(call.kind, for: thread)
    case .nanosleep, .clockNanosleep: sleep(call.kind, in: thread)
    case .alarm, .setitimer, .getitimer: setAlarm(call.kind, for: thread)
    case .timerfdCreate, .timerfdSet, .timerfdGet: timerFile(call.kind, for: thread)
    case .timerCreate, .timerSet, .timerGet, .timerOverrun, .timerDelete:
      signalTimer(call.kind, for: thread)
    case .signalfd, .signalfd4: signalFile(call.kind, for: thread)
    case .sigqueue, .tgsigqueue: queueSignal(call.kind, from: thread)
    case .open, .openat: open(call.kind, for: thread)
    case .dup, .fcntl: duplicate(call.kind, for: thread)
    case .flock: lock(for: thread)
    case .futex: futex(of: thread)
    case .read, .readv, .pread, .recvfrom, .recvmsg: read(call.kind, for: thread)
    case .write, .writev, .sendto, .sendmsg: write(call.kind, for: thread)
    case .close, .dup2, .dup3, .closeRange, .shutdown, .epollControl: change(call.kind, by: thread)
    case .poll, .ppoll: poll(call.kind, for: thread)
    case .select, .pselect: select(call.kind, for: thread)
    case .epollWait, .epollPwait, .epollPwait2: epoll(call.kind, for: thread)
    case .kill, .tkill, .tgkill: sendSignal(call.kind, from: thread)
    case .pause, .sigsuspend, .sigtimedwait: awaitSignal(call.kind, in: thread)
    case .wait4, .waitid: awaitChild(call.kind, in: thread)
    case .ofHost, .ofHostAtOnce: handleHostCall(of: thread)
    case .execve, .execveat: .execute
    case .exit: exit(thread)
    case .yield: .answer(0)
    case .getpid: .answer(Int(thread.process.virtualIdentifier))
    case .getppid: .answer(Int(thread.process.parent?.virtualIdentifier ?? 1))
    case .gettid: .answer(Int(thread.virtualIdentifier))
    case .getpgrp, .getpgid, .getsid: .answer(Int(virtualIdentifier(ofProcess: group)))
    case .getPriority, .setPriority, .setParameters, .getParameters, .setScheduler, .getScheduler,
      .prlimit, .setAttributes, .getAttributes:
      translateIdentifier(of: call.kind, for: thread)
    case .getrandom: fill(thread.registers[0], count: thread.registers[1], in: thread)
    case .getAffinity, .getcpu, .getrusage, .sysinfo, .times: describeMachine(call.kind, to: thread)
    }
  }

  /// Fails a call that is not simulated, and remembers it for the findings.
  func refuse(_ name: String, with code: Int32) -> Treatment {
    if !streams.step.refusedCalls.contains(name) { streams.step.refusedCalls.append(name) }
    return .failure(code)
  }

  /// Answers with a result once some values are written to an address, which may be null.
  func answer<Value: BitwiseCopyable>(
    _ result: Int, writing values: [Value], at address: Int, in thread: TracedThread
  ) -> Treatment {
    address == 0 || thread.write(values, at: address) ? .answer(result) : .failure(EFAULT)
  }

  func randomBytes(count: Int) -> [UInt8] {
    let words = (0..<(count + 7) / 8).map { _ in draw(.randomBytes).bits }
    return words.withUnsafeBytes { Array($0.prefix(count)) }
  }

  /// Fills a buffer with seeded bytes; like the kernel, with fewer than a huge one holds.
  func fill(_ address: Int, count: Int, in thread: TracedThread) -> Treatment {
    let bytes = randomBytes(count: min(max(0, count), 1 << 25))
    return answer(bytes.count, writing: bytes, at: address, in: thread)
  }

  /// One processor and 8 GiB; with more processors, runtimes spin while they wait for a held thread.
  private func describeMachine(_ call: SystemCall, to thread: TracedThread) -> Treatment {
    let (arguments, used) = (thread.registers, Int(clock.reading(of: .processor)))
    let uptime = Int(clock.reading(of: .monotonic))
    let zeros = { (count: Int) in [Int](repeating: 0, count: count) }
    switch call {
    case .getAffinity:
      guard arguments[1] >= 8 else { return .failure(EINVAL) }
      return answer(8, writing: [1], at: arguments[2], in: thread)
    case .getcpu:
      if arguments[1] != 0 { thread.write([Int32(0)], at: arguments[1]) }
      return answer(0, writing: [Int32(0)], at: arguments[0], in: thread)
    case .getrusage:
      let usage = [used / 1_000_000_000, used / 1_000 % 1_000_000] + zeros(16)
      return answer(0, writing: usage, at: arguments[1], in: thread)
    case .times:
      let ticks = [used / 10_000_000, 0, 0, 0]
      return answer(uptime / 10_000_000, writing: ticks, at: arguments[0], in: thread)
    default:
      let facts = [uptime / 1_000_000_000, 0, 0, 0, 8 << 30, 4 << 30] + zeros(4) + [1, 0, 0, 1]
      return answer(0, writing: facts, at: arguments[0], in: thread)
    }
  }
}
#endif
