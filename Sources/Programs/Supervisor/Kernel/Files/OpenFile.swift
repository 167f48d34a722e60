#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An open file description, Linux's `struct file`: what the descriptors from `dup`, `fork` and `exec` share.
///
/// Calls ask the file and never its kind, so every way to read or write reaches every kind. The defaults leave a call
/// to the real kernel. Offset and status flags stay in the real file. Only the thread of its program touches it.
protocol OpenFile: AnyObject, Sendable {
  /// Whether it has state that the real file lacks, and so must travel with a descriptor through a Unix socket.
  var hasOwnState: Bool { get }
  /// Whether it takes `pread` and `pwrite`.
  var isSeekable: Bool { get }
  /// Whether it takes `send` and `recv`.
  var isSocket: Bool { get }
  /// What its link in `/proc/PID/fd` reads as; nil if the real link tells.
  var linkText: String? { get }

  /// Which of some `poll` events it has now; others may come with them.
  func events(among wanted: Int32) -> Int32
  func read(_ access: FileAccess, in call: CallContext) -> Treatment
  func write(_ access: FileAccess, in call: CallContext) -> Treatment
  /// Begins `fsync`, or without the inode `fdatasync`.
  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment

  /// As the source of a copy: the next bytes, which stay unread; nil if they cannot be had.
  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]?
  /// As the target of a copy: answers with the count of bytes that it takes at once, or fails.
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

/// An open file that exists only in the supervisor; the program holds a real placeholder for it.
protocol SimulatedFile: OpenFile {
  /// What `poll` says about it.
  var events: Int32 { get }
}

extension SimulatedFile {
  var hasOwnState: Bool { true }
  var isSeekable: Bool { false }

  func events(among wanted: Int32) -> Int32 { events }
  func write(_ access: FileAccess, in call: CallContext) -> Treatment { .failure(EINVAL) }
}

/// One read or write, whichever call asks for it.
struct FileAccess {
  let number: Int32
  let transfer: Transfer
  /// Nil for the offset of the open file.
  var offset: Int?
  /// Flags of `open` that hold for this call alone.
  var flags: Int32 = 0
}
#endif
