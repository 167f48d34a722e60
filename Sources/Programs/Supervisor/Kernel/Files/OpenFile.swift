#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An open file description, Linux's `struct file`, which the descriptors from `dup`, `fork` and `exec` share.
///
/// System call handlers use these methods and never test the kind of file, so every way to read or write works for
/// every kind. The default implementations leave a call to the real kernel. Offset and status flags stay in the real
/// file. Only the supervisor's thread that runs the file's program touches it.
protocol OpenFile: AnyObject, Sendable {
  /// Whether the file has simulated state, which must travel with its descriptor when that is passed through a Unix
  /// socket.
  var hasOwnState: Bool { get }
  /// Whether the file supports `pread` and `pwrite`.
  var isSeekable: Bool { get }
  /// Whether the file supports `send` and `recv`.
  var isSocket: Bool { get }
  /// The target that the file's link in `/proc/PID/fd` shows; nil if the real link's target is right.
  var linkText: String? { get }

  /// Which of the wanted `poll` events the file has now; the result may include others.
  func events(among wanted: Int32) -> Int32
  func read(_ access: FileAccess, in call: CallContext) -> Treatment
  func write(_ access: FileAccess, in call: CallContext) -> Treatment
  /// Begins `fsync` on the file, or `fdatasync` if `withInode` is false.
  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment

  /// Returns the file's next bytes for `sendfile` or `splice` without consuming them; nil if they cannot be read.
  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]?
  /// Writes bytes that `sendfile` or `splice` copies to this file.
  ///
  /// The result is the number of bytes that the file accepts without blocking, or a failure.
  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment
}

extension OpenFile {
  var hasOwnState: Bool { false }
  var isSeekable: Bool { true }
  var isSocket: Bool { false }
  var linkText: String? { nil }

  func events(among wanted: Int32) -> Int32 { PollEvents.readable | PollEvents.writable }
  func read(_ access: FileAccess, in call: CallContext) -> Treatment { .execute }
  func write(_ access: FileAccess, in call: CallContext) -> Treatment { .execute }
  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment {
    .failure(EINVAL)
  }
  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]? {
    end.peek(atMost: limit)
  }
  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    .answer(end.offer(bytes))
  }
}

/// An open file that exists only in the supervisor; the program holds a real descriptor, the placeholder, that stands
/// for it.
protocol SimulatedFile: OpenFile {
  /// The `poll` events that the file has now.
  var events: Int32 { get }
}

extension SimulatedFile {
  var hasOwnState: Bool { true }
  var isSeekable: Bool { false }

  func events(among wanted: Int32) -> Int32 { events }
  func write(_ access: FileAccess, in call: CallContext) -> Treatment { .failure(EINVAL) }
}

/// The arguments of one read or write, whichever system call asks for it.
struct FileAccess {
  let number: Int32
  let transfer: Transfer
  /// The file offset at which to read or write; nil for the open file's own offset.
  var offset: Int?
  /// Flags of `open`, such as `O_DSYNC`, that `pwritev2` has asked for in this call alone.
  var flags: Int32 = 0
}
#endif
