#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Reads and writes: those that would wait are held, and output is taken straight from memory.
extension SupervisedProgram {
  /// A write of at most this many bytes to a pipe that is ready does not wait.
  private static var atomicWrite: Int { 4_096 }

  func file(_ number: Int32, of thread: TracedThread) -> TracedProcess.File? {
    do throws(ProgramFailure) {
      return try thread.process.file(number, outputs: outputInodes)
    } catch {
      failure = error
      return nil
    }
  }

  /// A call that closes a descriptor or changes what others wait for.
  func change(_ call: SystemCall, by thread: TracedThread) -> Treatment {
    switch call {
    case .close: thread.process.forgetFile(thread.registers.integer(0))
    case .dup2, .dup3: thread.process.forgetFile(thread.registers.integer(1))
    case .closeRange: thread.process.forgetFile(nil)
    default: break
    }
    hasChanged = true
    return .execute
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
    case .stream(let copy) where call != .pread && (call != .read || arguments[2] > 0):
      guard copy.ready(for: POLLIN) == 0 else {
        // A writer may have room now.
        (hasChanged, clock.emptyPolls) = (true, 0)
        return .execute
      }
      guard mayWait(call, on: copy, in: thread) else {
        return pollAgain(thread, timeout: 0) ?? .failure(EAGAIN)
      }
      return isInterrupted(thread) ? .execute : .hold(.change)
    default: return .execute
    }
  }

  private func mayWait(_ call: SystemCall, on copy: Descriptor, in thread: TracedThread) -> Bool {
    let flags =
      switch call {
      case .recvfrom, .sendto: thread.registers[3]
      case .recvmsg, .sendmsg: thread.registers[2]
      default: 0
      }
    return flags & MSG_DONTWAIT == 0 && copy.isBlocking
  }

  func write(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    switch file(thread.registers.integer(0), of: thread) {
    case .output(let stream) where call == .write || call == .writev:
      return emit(call, to: stream, from: thread)
    case .stream(let copy):
      guard mayWait(call, on: copy, in: thread) else { break }
      guard copy.ready(for: POLLOUT) != 0 else { return awaitRoom(in: thread) }
      guard call != .sendmsg, !copy.keepsMessageBounds, let bytes = bytes(of: call, in: thread),
        bytes.count > Self.atomicWrite
      else { break }
      return write(bytes, to: copy, for: thread)
    default: return .execute
    }
    hasChanged = true
    return .execute
  }

  private func awaitRoom(in thread: TracedThread) -> Treatment {
    guard isInterrupted(thread) else { return .hold(.change) }
    let done = thread.call?.progress ?? 0
    return done > 0 ? .answer(done) : .execute
  }

  /// The buffers of a read or write; nil for a bad address.
  private func vectors(
    of call: SystemCall, in thread: TracedThread
  ) -> [(address: Int, length: Int)]? {
    let arguments = thread.registers
    guard call == .readv || call == .writev else { return [(arguments[1], max(0, arguments[2]))] }
    let count = min(max(0, Int(arguments.integer(2))), 1_024)
    return thread.read(count * 2, of: Int.self, at: arguments[1]).map { words in
      (0..<count).map { (words[2 * $0], max(0, words[2 * $0 + 1])) }
    }
  }

  /// What a write is to write, up to 16 MiB, which makes it a short one; nil for a bad address.
  private func bytes(of call: SystemCall, in thread: TracedThread) -> [UInt8]? {
    guard let vectors = vectors(of: call, in: thread) else { return nil }
    var bytes: [UInt8] = []
    for (address, length) in vectors {
      let count = min(length, 1 << 24 - bytes.count)
      guard let part = thread.read(count, of: UInt8.self, at: address) else { return nil }
      bytes += part
    }
    return bytes
  }

  private func emit(_ call: SystemCall, to stream: Int, from thread: TracedThread) -> Treatment {
    guard stream == 1 || clock.maySend else { return .postpone }
    clock.noteIdleness()
    clock.emptyPolls = 0
    guard let bytes = bytes(of: call, in: thread) else { return .failure(EFAULT) }
    do throws(ProgramFailure) {
      try streams.add(bytes[...], to: stream, at: clock.now)
      return .answer(bytes.count)
    } catch {
      failure = error
      return .hold(.nothing)
    }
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
    return done == bytes.count ? .answer(done) : awaitRoom(in: thread)
  }
}
#endif
