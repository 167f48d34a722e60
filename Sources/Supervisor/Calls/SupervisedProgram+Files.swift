#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Reads and writes: those that would wait are held, and output is taken straight from memory.
extension SupervisedProgram {
  /// A write of at most this many bytes to a pipe that is ready does not wait.
  private static var atomicWrite: Int { 4_096 }
  /// What one write can put into stdout or stderr, which are read between any two calls.
  private static var pipeCapacity: Int { 65_536 }

  func file(_ number: Int32, of thread: TracedThread) -> DescriptorTable.File? {
    do throws(ProgramFailure) {
      return try thread.process.file(number, outputs: outputInodes, disk: host?.disk)
    } catch {
      failure = error
      return nil
    }
  }

  func read(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    switch file(arguments.integer(0), of: thread) {
    case .random where call == .read || call == .pread:
      return fill(arguments[1], count: arguments[2], in: thread)
    case .random where call == .readv:
      guard let vectors = vectors(of: call, in: thread) else { return .failure(EFAULT) }
      return .answer(
        vectors.reduce(0) { total, vector in
          guard case .answer(let count) = fill(vector.address, count: vector.length, in: thread)
          else { return total }
          return total + max(0, count)
        })
    case .simulated(let file as SocketFile): return receive(from: file, by: call, for: thread)
    case .simulated(let file as TimerFile) where call == .read || call == .readv:
      return read(file, by: call, for: thread)
    case .simulated(let file as SignalFile) where call == .read || call == .readv:
      return read(file, by: call, for: thread)
    case .stream(let copy, let isSocket)
    where call != .pread && (call != .read || arguments[2] > 0):
      guard copy.ready(for: POLLIN) == 0 else {
        // A writer may have room now.
        (hasChanged, clock.emptyPolls) = (true, 0)
        return .execute
      }
      guard mayWait(call, on: copy, in: thread) else {
        return pollAgain(thread, timeout: 0) ?? .failure(EAGAIN)
      }
      if isSocket, hasExpired(copy.timeout(SO_RCVTIMEO), for: thread) { return .failure(EAGAIN) }
      return isInterrupted(thread) ? .execute : .hold(.change)
    default: return .execute
    }
  }

  /// The flags of a call that sends or receives.
  func messageFlags(of call: SystemCall, in thread: TracedThread) -> Int {
    switch call {
    case .recvfrom, .sendto: thread.registers[3]
    case .recvmsg, .sendmsg: thread.registers[2]
    default: 0
    }
  }

  private func mayWait(_ call: SystemCall, on copy: Descriptor, in thread: TracedThread) -> Bool {
    messageFlags(of: call, in: thread) & MSG_DONTWAIT == 0 && copy.isBlocking
  }

  func write(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    switch file(thread.registers.integer(0), of: thread) {
    case .output(let stream, let copy) where call == .write || call == .writev:
      return emit(call, to: stream, through: copy, from: thread)
    case .simulated(let file as SocketFile): return send(through: file, by: call, for: thread)
    case .simulated: return .failure(EINVAL)
    case .data(let file, let copy) where call == .write || call == .writev:
      guard let host else { preconditionFailure("only a real server has a disk") }
      return write(call, to: file, through: copy, at: nil, for: thread, on: host)
    case .stream(let copy, let isSocket):
      if host != nil, isForeignSocket(at: recipientAddress(of: call, in: thread), for: thread) {
        return .failure(ECONNREFUSED)
      }
      guard mayWait(call, on: copy, in: thread) else { break }
      guard copy.ready(for: POLLOUT) != 0 else { return awaitRoom(in: copy, for: thread) }
      guard call != .sendmsg, !(isSocket && copy.keepsMessageBounds),
        let (bytes, _) = bytes(of: call, in: thread),
        bytes.count > Self.atomicWrite
      else { break }
      return write(bytes, to: copy, for: thread)
    default: return .execute
    }
    hasChanged = true
    return .execute
  }

  private func awaitRoom(in copy: Descriptor, for thread: TracedThread) -> Treatment {
    let done = thread.call?.progress ?? 0
    if hasExpired(copy.timeout(SO_SNDTIMEO), for: thread) {
      return done > 0 ? .answer(done) : .failure(EAGAIN)
    }
    guard isInterrupted(thread) else { return .hold(.change) }
    return done > 0 ? .answer(done) : .execute
  }

  /// The buffers of a read or write; nil for a bad address.
  func vectors(
    of call: SystemCall, in thread: TracedThread
  ) -> [(address: Int, length: Int)]? {
    let arguments = thread.registers
    var (address, count): (Int, Int) = (arguments[1], Int(arguments.integer(2)))
    if call == .sendmsg || call == .recvmsg {
      guard let header = thread.read(4, of: Int.self, at: arguments[1]) else { return nil }
      (address, count) = (header[2], header[3])
    } else if call != .readv, call != .writev {
      return [(arguments[1], max(0, arguments[2]))]
    }
    count = min(max(0, count), 1_024)
    return thread.read(count * 2, of: Int.self, at: address).map { words in
      (0..<count).map { (words[2 * $0], max(0, words[2 * $0 + 1])) }
    }
  }

  /// Some of what a write is to write, and whether more follows; nil for a bad address.
  ///
  /// The default of 16 MiB makes a longer write a short one.
  func bytes(
    of call: SystemCall, in thread: TracedThread, from start: Int = 0, atMost limit: Int = 1 << 24
  ) -> (bytes: [UInt8], hasMore: Bool)? {
    guard let vectors = vectors(of: call, in: thread) else { return nil }
    var (bytes, toSkip, hasMore): ([UInt8], Int, Bool) = ([], start, false)
    for (address, length) in vectors {
      let skipped: Int = min(toSkip, length)
      let count: Int = min(length - skipped, limit - bytes.count)
      guard let part = thread.read(count, of: UInt8.self, at: address + skipped) else { return nil }
      bytes = bytes.isEmpty ? part : bytes + part
      (toSkip, hasMore) = (toSkip - skipped, hasMore || skipped + count < length)
    }
    return (bytes, hasMore)
  }

  /// A write that overfills the pipe is short, or goes on once other threads have had their chance.
  private func emit(
    _ call: SystemCall, to stream: Int, through copy: Descriptor, from thread: TracedThread
  ) -> Treatment {
    guard stream != 0 || clock.maySend else { return .postpone }
    clock.noteIdleness()
    clock.emptyPolls = 0
    let done: Int = thread.call?.progress ?? 0
    guard let (bytes, hasMore) = bytes(of: call, in: thread, from: done, atMost: Self.pipeCapacity)
    else { return .failure(EFAULT) }
    do throws(ProgramFailure) {
      try streams.add(bytes[...], to: stream, at: clock.now)
    } catch {
      failure = error
      return .hold(.nothing)
    }
    guard hasMore else { return .answer(done + bytes.count) }
    hasChanged = true
    guard copy.isBlocking else {
      streams.signalRoom(in: stream, through: copy, capacity: Self.pipeCapacity)
      return .answer(done + bytes.count)
    }
    thread.call?.progress = done + bytes.count
    return .hold(.change)
  }

  /// A long write would wait half way, so we make it ourselves, in parts as the reader makes room.
  private func write(_ bytes: [UInt8], to copy: Descriptor, for thread: TracedThread) -> Treatment {
    var done = thread.call?.progress ?? 0
    while done < bytes.count, case let events = copy.ready(for: POLLOUT), events != 0 {
      // The kernel's own write fails, and raises SIGPIPE in the program.
      guard events == POLLOUT else { return done > 0 ? .answer(done) : .execute }
      let part = bytes[done...].prefix(Self.atomicWrite)
      let count = part.withUnsafeBytes {
        OrreryPlatform.write(copy.number, $0.baseAddress, $0.count)
      }
      guard count > 0 else { return done > 0 ? .answer(done) : .failure(errno) }
      done += count
      hasChanged = true
    }
    thread.call?.progress = done
    return done == bytes.count ? .answer(done) : awaitRoom(in: copy, for: thread)
  }
}

extension Descriptor {
  /// `SO_RCVTIMEO` or `SO_SNDTIMEO` in nanoseconds; nil if it is not set, or this is no socket.
  fileprivate func timeout(_ option: Int32) -> Int64? {
    var (time, size) = (timeval(), socklen_t(MemoryLayout<timeval>.size))
    guard getsockopt(number, SOL_SOCKET, option, &time, &size) == 0 else { return nil }
    let span = Int64(min(time.tv_sec, 1 << 30) * 1_000_000_000 + time.tv_usec * 1_000)
    return span == 0 ? nil : span
  }
}
#endif
