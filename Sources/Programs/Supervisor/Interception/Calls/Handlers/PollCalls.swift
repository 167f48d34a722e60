#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Handles `poll`, `select` and epoll, by asking the real kernel about the supervisor's duplicates of the descriptors.
///
/// The epoll instances of a real server also watch its simulated sockets.
struct PollCalls: CallHandler {
  /// The timeout argument of a polling call; a negative count or a null pointer means no timeout.
  enum Timeout {
    case milliseconds(Int32)
    case span(Pointer<TimeSpec>)
  }

  /// The three descriptor sets of `select`, each of which may be null, and their bound `nfds`.
  struct Sets {
    let bound: Int32
    let reading: Pointer<UInt64>
    let writing: Pointer<UInt64>
    let exceptional: Pointer<UInt64>
  }

  let call: CallContext

  func poll(
    _ list: Pointer<pollfd>, count: Int32, timeout: Timeout, mask: Pointer<UInt64> = .null
  ) -> Treatment {
    refreshSignalFiles()
    guard (0...1 << 20).contains(count), var requests = thread.read(Int(count), at: list) else {
      return .execute
    }
    for (index, request) in requests.enumerated() {
      let found: Int32 = request.fd < 0 ? 0 : events(Int32(request.events), of: request.fd)
      requests[index].revents = Int16(truncatingIfNeeded: found)
    }
    let ready: Int = requests.count { $0.revents != 0 }
    if ready > 0 {
      clock.noteProgress()
    } else if let treatment = pollAgain(timeout: span(of: timeout), under: mask) {
      return treatment
    }
    return answer(ready, writingAll: requests, to: list)
  }

  func select<Format: TimeFormat>(
    _ given: Sets, timeout: Pointer<Format>, mask: Pointer<MaskArgument> = .null
  ) -> Treatment {
    refreshSignalFiles()
    let bound = Int(given.bound)
    guard (0...1 << 20).contains(bound) else { return .failure(EINVAL) }
    var sets: [(pointer: Pointer<UInt64>, words: [UInt64])] = []
    for (pointer, wanted) in [
      (given.reading, POLLIN | POLLHUP | POLLERR), (given.writing, POLLOUT | POLLERR),
      (given.exceptional, POLLPRI),
    ] where !pointer.isNull {
      guard var words = thread.read((bound + 63) / 64, at: pointer) else { return .failure(EFAULT) }
      for number in 0..<bound where words[number / 64] >> (number % 64) & 1 != 0 {
        let found: Int32 = events(wanted, of: Int32(number))
        guard found != POLLNVAL else { return .failure(EBADF) }
        if found & wanted == 0 { words[number / 64] ^= 1 << (number % 64) }
      }
      sets.append((pointer, words))
    }
    let ready: Int = sets.flatMap(\.words).reduce(0) { $0 + $1.nonzeroBitCount }
    if ready > 0 {
      clock.noteProgress()
    } else if let treatment = pollAgain(
      timeout: span(at: timeout), under: thread.read(mask)?.mask ?? .null)
    {
      return treatment
    }
    for set in sets { thread.write(all: set.words, to: set.pointer) }
    guard thread.call?.hasWaited == true else { return .answer(ready) }
    return answer(ready, writing: Format(nanoseconds: remainingTime.count), to: timeout)
  }

  func awaitEvents(
    of number: Int32, into list: Pointer<EpollEvent>, atMost limit: Int32, timeout: Timeout,
    mask: Pointer<UInt64> = .null
  ) -> Treatment {
    refreshSignalFiles()
    if let file = simulated(EpollFile.self, number) {
      guard limit > 0 else { return .failure(EINVAL) }
      if case let found = file.take(atMost: Int(limit)), !found.isEmpty {
        clock.noteProgress()
        return answer(found.count, writingAll: found, to: list)
      }
    } else if events(POLLIN, of: number) != 0 {
      clock.noteProgress()
      return .execute
    }
    return pollAgain(timeout: span(of: timeout), under: mask) ?? .answer(0)
  }

  func createEpoll() -> Treatment {
    .rewrite { number in
      if number >= 0, let copy = try? process.copy(of: Int32(number)) {
        process.files[Int32(number)] = EpollFile(copy)
      }
      return number
    }
  }

  /// Handles `epoll_ctl`: the supervisor watches simulated sockets and nested instances, and the real kernel every
  /// other file.
  func changeInterest(
    of instance: Int32, operation: Int32, in number: Int32, to event: Pointer<EpollEvent>
  ) -> Treatment {
    guard let epoll = simulated(EpollFile.self, instance),
      let source = process.files[number].flatMap(EpollFile.Source.init)
    else { return executeChange() }
    guard source.object !== epoll, (Linux.addInterest...Linux.changeInterest).contains(operation)
    else { return .failure(EINVAL) }
    guard (source.object as? EpollFile)?.watches(epoll) != true else { return .failure(ELOOP) }
    let isKnown: Bool = epoll.interests[number]?.source.object === source.object
    guard isKnown != (operation == Linux.addInterest) else {
      return .failure(isKnown ? EEXIST : ENOENT)
    }
    guard operation != Linux.removeInterest else {
      epoll.interests[number] = nil
      return .answer(0)
    }
    guard let event = thread.read(event) else { return .failure(EFAULT) }
    epoll.watch(source, as: number, for: event)
    kernel.scheduler.noteChange()
    return .answer(0)
  }

  private func span(of timeout: Timeout) -> Nanoseconds? {
    switch timeout {
    case .milliseconds(let count): count < 0 ? nil : Nanoseconds.milliseconds(Int64(count))
    case .span(let pointer): span(at: pointer)
    }
  }

  private func events(_ wanted: Int32, of number: Int32) -> Int32 {
    file(number).map { $0.events(among: wanted) & (wanted | POLLERR | POLLHUP | POLLNVAL) }
      ?? POLLNVAL
  }

  /// Makes each signalfd of the process readable exactly if the calling thread has one of its signals pending.
  private func refreshSignalFiles() {
    guard process.signals.hasHadSignal, process.files.hasReadableFiles else { return }
    for case let file as SignalFile in process.files.all.values {
      if thread.pendingSignals & file.mask != 0 {
        file.placeholder.raise()
      } else {
        file.placeholder.lower()
      }
    }
  }
}
#endif
