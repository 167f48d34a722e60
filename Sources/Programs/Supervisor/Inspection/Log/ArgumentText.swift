#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Formats the arguments of one system call, much as strace does.
struct ArgumentText {
  /// How many bytes of a buffer, and how many items of a list, the call log shows.
  private static let (mostBytes, mostItems): (Int, Int) = (64, 16)

  let thread: TracedThread
  /// The thread's registers as they were when the call was trapped.
  let registers: Registers
  let table: ProcessTable
  let launch: Launch

  /// Formats the call's argument at an index as it is when the call begins.
  func text(_ format: ArgumentFormat, at index: Int) -> String {
    let (value, int) = (registers[index], Int32(truncatingIfNeeded: registers[index]))
    let text: String? =
      switch format {
      case .int: String(int)
      case .long: String(value)
      case .bits: value == 0 ? "0" : nil
      case .mode: int == 0 ? "0" : "0" + String(int & 0o7777, radix: 8)
      case .descriptor: int == AT_FDCWD ? "AT_FDCWD" : String(int)
      case .signal: ConstantNames.signals[Int(int)]
      case .clock: clock(int)
      case .openFlags: Self.openFlags(int)
      case .identifier: String(virtual(int))
      case .path: path(at: Pointer(value))
      case .words: words(at: Pointer(value))
      case .sent, .sentVectors, .sentMessage: contents(format, at: index, count: 1 << 24)
      case .socketAddress: address(at: Pointer(value))
      case .timeSpec: thread.read(Pointer<TimeSpec>(value)).map(Self.time)
      case .timeValue: thread.read(Pointer<TimeValue>(value)).map(Self.time)
      case .timerSetting:
        thread.read(Pointer<TimerSetting<TimeSpec>>(value)).map {
          "{value=\(Self.time($0.value)), interval=\(Self.time($0.interval))}"
        }
      case .interest: thread.read(Pointer<EpollEvent>(value)).map { Self.events($0.mask) }
      case .futexOperation: Self.futexOperation(int)
      case .futexValue: futexValue(int)
      case .futexTimeout: waits ? self.text(.timeSpec, at: index) : "-"
      case .pollRequests: requests(at: index, returned: false)
      case .address, .received, .receivedVectors, .receivedMessage, .returnedAddress, .returnedTime,
        .status, .events:
        nil
      }
    return text ?? (value == 0 ? "NULL" : "0x" + String(UInt(bitPattern: value), radix: 16))
  }

  /// Formats what a successful call has written to its argument at an index; nil for an argument that it only reads.
  func text(_ format: ArgumentFormat, at index: Int, after result: Int) -> String? {
    let value: Int = registers[index]
    return switch format {
    case .received, .receivedVectors, .receivedMessage: contents(format, at: index, count: result)
    case .returnedAddress: address(at: Pointer(value))
    case .returnedTime: thread.read(Pointer<TimeSpec>(value)).map(Self.time)
    case .status:
      thread.read(Pointer<stat>(value)).map {
        "{mode=0\(String($0.st_mode, radix: 8)), size=\($0.st_size), mtime=\($0.st_mtim.tv_sec)}"
      }
    case .pollRequests: requests(at: index, returned: true)
    case .events:
      list(result, at: Pointer<EpollEvent>(value)) {
        "{\(Self.events($0.mask)), data=0x\(String(UInt64($0.data.1) << 32 | UInt64($0.data.0), radix: 16))}"
      }
    default: nil
    }
  }

  /// Whether the call, taken as a futex call, is an operation that waits and so has a timeout argument.
  private var waits: Bool {
    let code = Int32(truncatingIfNeeded: registers[1]) & FutexCalls.Operation.mask
    return [.wait, .waitBitset, .lock, .lockOnClock].contains(FutexCalls.Operation(rawValue: code))
  }

  private func virtual(_ identifier: pid_t) -> pid_t {
    table.thread(named: identifier)?.virtualIdentifier
      ?? table.virtualIdentifier(ofProcess: identifier)
  }

  /// The name of a clock ID; a negative one encodes the thread or process whose processor time it measures.
  private func clock(_ identifier: Int32) -> String {
    identifier < 0
      ? "CPU clock of \(virtual(~(identifier >> 3)))" : ConstantNames.clocks[Int(identifier)]
  }

  /// Formats the value argument of a futex call, showing a real thread ID in it as the virtual one.
  ///
  /// `pthread_join` and robust mutexes wait on a futex that holds a thread ID; a small value is more likely a count.
  private func futexValue(_ value: Int32) -> String {
    let owner: pid_t = value & FutexQueues.LockWord.owner
    guard waits, owner > 300, virtual(owner) != owner else { return String(value) }
    return String(virtual(owner)) + (value < 0 ? "|FUTEX_WAITERS" : "")
  }

  private func path(at pointer: Pointer<UInt8>) -> String? {
    guard let bytes = thread.text(at: pointer) else { return nil }
    guard bytes.starts(with: "/proc/".utf8) else { return Self.quoted(launch.steadying(bytes)) }
    let parts: [String] = String(decoding: bytes, as: UTF8.self)
      .split(separator: "/", omittingEmptySubsequences: false)
      .map { part in pid_t(part).map { String(virtual($0)) } ?? String(part) }
    return Self.quoted(parts.joined(separator: "/").utf8)
  }

  private func words(at pointer: Pointer<Pointer<UInt8>>) -> String {
    let words: [Pointer<UInt8>] = (0...Self.mostItems).lazy
      .map { thread.read(pointer.advanced(by: $0)) ?? .null }.prefix { !$0.isNull }.map(\.self)
    return Self.list(words.map { path(at: $0) ?? "?" }, of: words.count)
  }

  /// Formats the first bytes of the data that a call sends or receives.
  ///
  /// A checksum of all the bytes stands for the rest, so that equal lines mean equal data.
  private func contents(_ format: ArgumentFormat, at index: Int, count: Int) -> String? {
    let (value, next) = (registers[index], registers[index + 1])
    let transfer: Transfer =
      switch format {
      case .sent, .received: .buffer(IOVector(base: Pointer(value), length: next & 0xffff_ffff))
      case .sentVectors, .receivedVectors: .vectors(Pointer(value), count: Int32(register: next))
      default: .message(Pointer(value), flags: 0)
      }
    guard let (real, _) = transfer.bytes(in: thread, atMost: count) else { return nil }
    let bytes: [UInt8] = launch.steadying(real)
    guard bytes.count > Self.mostBytes else { return Self.quoted(bytes) }
    let checksum = String(Digest(of: bytes).value >> 32, radix: 16)
    return "\(Self.quoted(bytes.prefix(Self.mostBytes)))...#\(checksum)"
  }

  private func address(at pointer: Pointer<SocketAddress>) -> String? {
    guard let family = thread.read(pointer.field(\.family)) else { return nil }
    guard family != AF_UNIX else { return path(at: pointer.field(\.port).cast()) }
    return Endpoint(at: pointer, in: thread)?.description ?? "{family=\(family)}"
  }

  private func requests(at index: Int, returned: Bool) -> String? {
    list(Int(Int32(register: registers[index + 1])), at: Pointer<pollfd>(registers[index])) {
      let found: String =
        returned && $0.revents != 0
        ? " => " + Self.events(UInt32(UInt16(bitPattern: $0.revents))) : ""
      return "{\($0.fd), \(Self.events(UInt32(UInt16(bitPattern: $0.events))))\(found)}"
    }
  }

  private func list<Value>(
    _ count: Int, at pointer: Pointer<Value>, text: (Value) -> String
  ) -> String? {
    thread.read(min(max(0, count), Self.mostItems), at: pointer).map {
      Self.list($0.map(text), of: count)
    }
  }

  private static func list(_ items: [String], of count: Int) -> String {
    "[" + (items.prefix(mostItems) + (count > mostItems ? ["..."] : [])).joined(separator: ", ")
      + "]"
  }

  private static func time(_ time: some TimeFormat) -> String {
    guard !time.isMalformed else { return "{tv_sec=\(time.seconds), tv_nsec=\(time.fraction)}" }
    return CallLog.seconds(of: time.nanoseconds, digits: 9) + "s"
  }

  private static func events(_ mask: UInt32) -> String {
    let names: [String] = ConstantNames.flags(
      of: Int32(bitPattern: mask), among: ConstantNames.events)
    return names.isEmpty ? "0" : names.joined(separator: "|")
  }

  private static func openFlags(_ flags: Int32) -> String {
    let others: [String] = ConstantNames.flags(
      of: flags & ~O_ACCMODE, among: ConstantNames.openFlags)
    return ([ConstantNames.accessModes[Int(flags & O_ACCMODE)]] + others).joined(separator: "|")
  }

  private static func futexOperation(_ flags: Int32) -> String {
    typealias Operation = FutexCalls.Operation
    return ConstantNames.futexOperations[Int(flags & Operation.mask)]
      + (flags & Operation.isPrivate != 0 ? "_PRIVATE" : "")
      + (flags & Operation.isOnWallClock != 0 ? "|FUTEX_CLOCK_REALTIME" : "")
  }

  /// Formats bytes as a C string literal in ASCII, so that no byte of a program can steer a terminal.
  private static func quoted(_ bytes: some Sequence<UInt8>) -> String {
    var text: String = "\""
    for byte in bytes {
      switch Unicode.Scalar(byte) {
      case "\n": text += "\\n"
      case "\r": text += "\\r"
      case "\t": text += "\\t"
      case "\0": text += "\\0"
      case "\"": text += "\\\""
      case "\\": text += "\\\\"
      case "0"..."9" where text.hasSuffix("\\0"): text += "\\x" + String(byte, radix: 16)
      case " "..."~": text.unicodeScalars.append(Unicode.Scalar(byte))
      default: text += (byte < 16 ? "\\x0" : "\\x") + String(byte, radix: 16)
      }
    }
    return text + "\""
  }
}

extension Launch {
  /// Returns bytes as the log of system calls shows them: with a real server's secrets masked, or, for a program that
  /// speaks the Maelstrom protocol, with its random temporary directory replaced by `$TMPDIR`.
  func steadying(_ bytes: [UInt8]) -> [UInt8] {
    server == nil ? bytes.replacing(directory.utf8, with: "$TMPDIR".utf8) : secrets.masking(bytes)
  }
}
#endif
