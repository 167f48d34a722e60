#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The program's memory that a read fills or a write sends, in the form in which the system call describes it.
enum Transfer {
  /// One buffer, as in `read`, `write`, `pread64` and `pwrite64`.
  case buffer(IOVector)
  /// An array of buffers, as in `readv`, `writev` and their forms with an offset.
  case vectors(Pointer<IOVector>, count: Int32)
  /// One buffer with flags and a peer's address, as in `recvfrom` and `sendto`.
  case addressed(IOVector, flags: Int, peer: AddressBuffer)
  /// A message header with flags, as in `recvmsg` and `sendmsg`.
  case message(Pointer<MessageHeader>, flags: Int)

  /// Whether the call works on any file, as `read` does, and not only on sockets.
  var isPlain: Bool {
    switch self {
    case .buffer, .vectors: true
    case .addressed, .message: false
    }
  }

  /// The call's `MSG_` flags, which are zero for a plain read or write.
  var flags: Int {
    switch self {
    case .addressed(_, let flags, _), .message(_, let flags): flags
    case .buffer, .vectors: 0
    }
  }

  /// Whether the call blocks if the real pipe or socket is not ready; `copy` is the supervisor's duplicate of its
  /// descriptor.
  func mayWait(on copy: Descriptor) -> Bool { flags & MSG_DONTWAIT == 0 && copy.isBlocking }

  /// The socket address to which a write is sent; null if the call names none.
  func recipient(in thread: TracedThread) -> Pointer<SocketAddress> {
    switch self {
    case .addressed(_, _, let peer): peer.address
    case .message(let header, _): thread.read(header)?.name ?? .null
    case .buffer, .vectors: .null
    }
  }

  /// The addresses and lengths of the transfer's buffers; nil if their list cannot be read.
  func buffers(in thread: TracedThread) -> [IOVector]? {
    let list = { (vectors: Pointer<IOVector>, count: Int) in
      thread.read(min(max(0, count), Linux.mostVectors), at: vectors)
    }
    let given: [IOVector]? =
      switch self {
      case .buffer(let one), .addressed(let one, _, _): [one]
      case .vectors(let vectors, let count): list(vectors, Int(count))
      case .message(let header, _): thread.read(header).flatMap { list($0.vectors, $0.vectorCount) }
      }
    return given?.map { IOVector(base: $0.base, length: max(0, $0.length)) }
  }

  /// Reads up to `limit` of a write's bytes from `start` on, and says whether more follow; nil for a bad address.
  ///
  /// The default of 16 MiB makes a longer write a short one.
  func bytes(
    in thread: TracedThread, from start: Int = 0, atMost limit: Int = 1 << 24
  ) -> (bytes: [UInt8], hasMore: Bool)? {
    if case .buffer(let buffer) = self, start == 0, buffer.length > 0, buffer.length <= limit {
      return thread.read(buffer.length, at: buffer.base).map { ($0, false) }
    }
    guard let buffers = buffers(in: thread) else { return nil }
    var (bytes, toSkip, hasMore): ([UInt8], Int, Bool) = ([], start, false)
    for buffer in buffers {
      let skipped: Int = min(toSkip, buffer.length)
      let count: Int = min(buffer.length - skipped, limit - bytes.count)
      guard let part = thread.read(count, at: buffer.base.advanced(by: skipped)) else { return nil }
      bytes = bytes.isEmpty ? part : bytes + part
      (toSkip, hasMore) = (toSkip - skipped, hasMore || skipped + count < buffer.length)
    }
    return (bytes, hasMore)
  }

  /// How many bytes one read may put into the buffers: the sum of their lengths, up to 1 GiB.
  static func room(in buffers: [IOVector]) -> Int {
    buffers.reduce(0) { min($0 + min($1.length, 1 << 30), 1 << 30) }
  }
}

extension TracedThread {
  /// Writes bytes across the buffers of a read, skipping their first `start` bytes; returns false for a bad address.
  func scatter(_ bytes: [UInt8], over buffers: [IOVector], from start: Int = 0) -> Bool {
    var (rest, toSkip): (ArraySlice<UInt8>, Int) = (bytes[...], start)
    return buffers.allSatisfy { buffer in
      let skipped: Int = min(toSkip, buffer.length)
      let room: Int = buffer.length - skipped
      defer { (rest, toSkip) = (rest.dropFirst(room), toSkip - skipped) }
      return write(all: Array(rest.prefix(room)), to: buffer.base.advanced(by: skipped))
    }
  }
}
#endif
