#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// `poll`, `select` and `epoll_wait`: readiness is the kernel's, asked of our copies of the descriptors.
extension SupervisedProgram {
  /// After so many empty polls in a row, the next one waits for input or for `dozingTime`.
  private static var mostEmptyPolls: Int { 20 }
  private static var dozingTime: Int64 { 5_000_000 }

  /// What becomes of a poll that found nothing ready; nil if its time is up.
  func pollAgain(
    _ thread: TracedThread, timeout: @autoclosure () -> Int64?, maskAt mask: Int = 0
  ) -> Treatment? {
    var span: Int64?
    if thread.call?.hasWaited == false {
      span = timeout()
      clock.emptyPolls = span == 0 ? clock.emptyPolls + 1 : 0
      if clock.emptyPolls > Self.mostEmptyPolls { span = Self.dozingTime }
    }
    if hasExpired(span, for: thread) { return nil }
    guard isInterrupted(thread, maskAt: mask) else { return .hold(.change) }
    // Only the real call can put its own signal mask in place.
    return mask == 0 ? .failure(EINTR) : .execute
  }

  private func events(_ wanted: Int32, of number: Int32, in thread: TracedThread) -> Int32 {
    switch file(number, of: thread) {
    case nil: POLLNVAL
    case .plain, .random, .data: wanted & (POLLIN | POLLOUT)
    case .output: wanted & POLLOUT
    case .stream(let copy, _): copy.ready(for: wanted)
    case .simulated(let file): file.events & (wanted | POLLERR | POLLHUP)
    }
  }

  private func milliseconds(_ count: Int32) -> Int64? { count < 0 ? nil : Int64(count) * 1_000_000 }

  func poll(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    refreshSignalFiles(for: thread)
    let arguments = thread.registers
    guard (0...1 << 20).contains(arguments.integer(1)),
      var requests = thread.read(Int(arguments.integer(1)), of: pollfd.self, at: arguments[0])
    else { return .execute }
    for (place, request) in requests.enumerated() {
      let found = request.fd < 0 ? 0 : events(Int32(request.events), of: request.fd, in: thread)
      requests[place].revents = Int16(truncatingIfNeeded: found)
    }
    let count = requests.count { $0.revents != 0 }
    if count > 0 {
      clock.emptyPolls = 0
    } else if let treatment = pollAgain(
      thread,
      timeout: call == .poll
        ? milliseconds(arguments.integer(2)) : span(at: arguments[2], in: thread),
      maskAt: call == .poll ? 0 : arguments[3])
    {
      return treatment
    }
    return answer(count, writing: requests, at: arguments[0], in: thread)
  }

  func select(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    refreshSignalFiles(for: thread)
    let arguments = thread.registers
    let (bound, unit) = (Int(arguments.integer(0)), Int64(call == .select ? 1_000 : 1))
    guard (0...1 << 20).contains(bound) else { return .failure(EINVAL) }
    var sets: [(address: Int, words: [UInt64])] = []
    for (place, wanted) in [(1, POLLIN | POLLHUP | POLLERR), (2, POLLOUT | POLLERR), (3, POLLPRI)]
    where arguments[place] != 0 {
      guard var words = thread.read((bound + 63) / 64, of: UInt64.self, at: arguments[place])
      else { return .failure(EFAULT) }
      for number in 0..<bound where words[number / 64] >> (number % 64) & 1 != 0 {
        let found = events(wanted, of: Int32(number), in: thread)
        guard found != POLLNVAL else { return .failure(EBADF) }
        if found & wanted == 0 { words[number / 64] ^= 1 << (number % 64) }
      }
      sets.append((arguments[place], words))
    }
    let count = sets.flatMap(\.words).reduce(0) { $0 + $1.nonzeroBitCount }
    let hasMask = call == .pselect && arguments[5] != 0
    let mask = hasMask ? thread.read(1, of: Int.self, at: arguments[5])?.first ?? 0 : 0
    if count > 0 {
      clock.emptyPolls = 0
    } else if let treatment = pollAgain(
      thread, timeout: span(at: arguments[4], unit: unit, in: thread), maskAt: mask)
    {
      return treatment
    }
    for set in sets { thread.write(set.words, at: set.address) }
    guard thread.call?.hasWaited == true else { return .answer(count) }
    let rest = Self.fields(of: remainingTime(of: thread), unit: unit)
    return answer(count, writing: rest, at: arguments[4], in: thread)
  }

  func epoll(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    refreshSignalFiles(for: thread)
    let arguments = thread.registers
    if let file = thread.process.files.simulated[arguments.integer(0)] as? EpollFile {
      guard arguments.integer(2) > 0 else { return .failure(EINVAL) }
      if case let found = file.take(atMost: Int(arguments.integer(2))), !found.isEmpty {
        clock.emptyPolls = 0
        return answer(found.count, writing: found, at: arguments[1], in: thread)
      }
    } else if events(POLLIN, of: arguments.integer(0), in: thread) != 0 {
      clock.emptyPolls = 0
      return .execute
    }
    return pollAgain(
      thread,
      timeout: call == .epollPwait2
        ? span(at: arguments[3], in: thread) : milliseconds(arguments.integer(3)),
      maskAt: call == .epollWait ? 0 : arguments[4]) ?? .answer(0)
  }
}
#endif
