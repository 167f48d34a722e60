#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The source or the target of a call that copies between descriptors: `sendfile`, `splice`, `tee` or
/// `copy_file_range`.
struct CopyEnd {
  let number: Int32
  let file: any OpenFile
  let copy: Descriptor
  /// The address of the file offset that the program passed to the call; null if the descriptor's own offset is used.
  let offset: Pointer<Int>
  /// The offset at which the copy begins; zero for a file that has none.
  let start: Int
  let status: stat
  let flags: Int32

  init(_ number: Int32, file: any OpenFile, copy: Descriptor, offset: Pointer<Int>, given: Int?) {
    self.number = number
    self.file = file
    self.copy = copy
    self.offset = offset
    status = copy.status
    flags = copy.flags
    start = given ?? max(0, lseek(copy.number, 0, SEEK_CUR))
  }

  var isPipe: Bool { status.st_mode & S_IFMT == S_IFIFO }
  var isSocket: Bool { file.isSocket }
  var isBlocking: Bool { flags & O_NONBLOCK == 0 }

  var socket: SocketFile? { file as? SocketFile }

  /// Whether the file is a socket of datagrams or packets, for which copies are not simulated.
  var keepsMessageBounds: Bool { socket.map { !$0.socket.isStream } ?? copy.keepsMessageBounds }

  /// Whether this end of a copy is a kind of file that Linux accepts in a call such as `sendfile` or `splice`.
  var isSuitable: Bool {
    file.isSeekable ? !status.isDirectory : isPipe || isSocket || status.isRegular
  }

  /// Moves the file's offset, if it has one, past `count` bytes that were copied.
  func advance(by count: Int, in thread: TracedThread) {
    guard offset.isNull else {
      thread.write(start + count, to: offset)
      return
    }
    if status.isRegular { lseek(copy.number, start + count, SEEK_SET) }
  }

  /// Returns the next bytes of the real file without consuming them; nil if the supervisor is out of descriptors.
  func peek(atMost limit: Int) -> [UInt8]? {
    guard isPipe || isSocket else {
      let left: Int = status.isRegular ? max(0, copy.status.st_size - start) : limit
      return copy.bytes(at: start, count: min(limit, left))
    }
    let count: Int = min(limit, copy.unreadCount)
    guard isPipe else {
      return [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
        filled = max(
          0, recv(copy.number, buffer.baseAddress, count, Int32(MSG_PEEK | MSG_DONTWAIT)))
      }
    }
    guard let (reading, writing) = try? Descriptor.pipe() else { return nil }
    let copied: Int = RealCall.tee(
      Int(copy.number), Int(writing.number), count, CopyCalls.withoutWaiting)
    return try? Descriptor.read(reading.number, atMost: max(0, copied))
  }

  /// Writes as many bytes to the real file as fit; returns their number or a negated errno, and raises no signal.
  func offer(_ bytes: [UInt8]) -> Int {
    guard isPipe else {
      let count: Int =
        isSocket
        ? send(copy.number, bytes, bytes.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        : pwrite(copy.number, bytes, bytes.count, start)
      return count < 0 ? -Int(errno) : count
    }
    guard copy.ready(for: POLLOUT) & POLLERR == 0 else { return -Int(EPIPE) }
    // The program shares the flags, but none of its threads runs.
    _ = fcntl(copy.number, F_SETFL, flags | O_NONBLOCK)
    defer { _ = fcntl(copy.number, F_SETFL, flags) }
    let count: Int = write(copy.number, bytes, bytes.count)
    return count < 0 ? -Int(errno) : count
  }
}
#endif
