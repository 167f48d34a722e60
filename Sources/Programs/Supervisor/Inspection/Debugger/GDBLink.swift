#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The one connection to gdb, and the framing of its packets.
final class GDBLink {
  static let longestPacket: Int = 0x10000
  /// The commands that gdb runs at its start; they turn writes off, so that gdb itself explains why the stub refuses
  /// them.
  private static let settings: String = """
    set may-write-memory off
    set may-write-registers off
    set may-call-functions off
    set breakpoint pending on
    set remotetimeout 60
    set pagination off
    """
  private static let (start, end, interruption): (UInt8, UInt8, UInt8) = (0x24, 0x23, 3)

  var acknowledges: Bool = true
  private var listener: Descriptor?
  private var peer: Descriptor?
  private var input: ArraySlice<UInt8> = []

  var isOpen: Bool { peer != nil }

  init(at path: String, script: String) throws(ProgramFailure) {
    let name: [UInt8] = [UInt8](integer: UInt16(AF_UNIX)) + Array(path.utf8) + [0]
    guard name.count <= MemoryLayout<sockaddr_un>.size else {
      throw .notStarted(call: "bind", code: ENAMETOOLONG)
    }
    let own: Descriptor = Descriptor(
      owning: socket(AF_UNIX, Linux.stream | Int32(SOCK_CLOEXEC.rawValue), 0))
    let result: Int = name.withUnsafeBytes {
      RealCall.bind(Int(own.number), Int(bitPattern: $0.baseAddress), name.count)
    }
    guard result == 0 else { throw .notStarted(call: "bind", code: Int32(-result)) }
    // gdb reports each file that it looks for, which makes a hundred lines for Redis.
    let attach: String = "pipe target remote \(path) | grep -v 'Reading .* from remote target'"
    let text: [UInt8] = Array("\(Self.settings)\n\(attach)\n".utf8)
    guard listen(own.number, 1) == 0,
      Descriptor.open(script, flags: O_WRONLY | O_CREAT, mode: 0o600)?.put(text, at: 0) == true
    else { throw .notStarted(call: "listen", code: errno) }
    listener = own
  }

  func awaitPeer() {
    guard let listener = listener.take() else { return }
    var number: Int32
    repeat { number = accept(listener.number, nil, nil) } while number < 0 && errno == EINTR
    guard number >= 0 else { return }
    _ = fcntl(number, F_SETFD, FD_CLOEXEC)
    peer = Descriptor(owning: number)
  }

  func close() { (listener, peer, input) = (nil, nil, []) }

  /// Whether gdb has sent Ctrl-C; this does not wait, and leaves any packet unread.
  func takeInterruption() -> Bool {
    while input.first != Self.start, !input.isEmpty || peer?.ready(for: POLLIN) ?? 0 != 0 {
      if input.isEmpty {
        fill()
      } else if input.removeFirst() == Self.interruption {
        return true
      }
    }
    return false
  }

  /// Waits for the next intact packet; nil once gdb has gone.
  func receive() -> String? {
    var body: [UInt8]?
    while let byte = nextByte() {
      if byte == Self.start {
        body = []
      } else if byte == Self.end, let whole = body.take() {
        let digits: [UInt8] = [nextByte() ?? 0, nextByte() ?? 0]
        let isIntact: Bool =
          whole.count <= Self.longestPacket
          && UInt8(String(decoding: digits, as: UTF8.self), radix: 16) == whole.reduce(0, &+)
        if acknowledges { write(Array((isIntact ? "+" : "-").utf8)) }
        if isIntact { return String(decoding: whole, as: UTF8.self) }
        if !acknowledges { send("E01") }
      } else if body?.count ?? .max <= Self.longestPacket {
        body?.append(byte)
      }
    }
    return nil
  }

  /// Sends gdb a packet with some text, followed by binary data that is escaped as the protocol requires.
  func send(_ text: String, _ data: ArraySlice<UInt8> = []) {
    var body: [UInt8] = Array(text.utf8)
    for byte in data {
      let isSpecial: Bool = byte == Self.start || byte == Self.end || byte == 0x2a || byte == 0x7d
      if isSpecial { body.append(0x7d) }
      body.append(isSpecial ? byte ^ 0x20 : byte)
    }
    let sum: [UInt8] = [body.reduce(0, &+)]
    write([Self.start] + body + Array("#\(sum.hexadecimal)".utf8))
  }

  /// Prints a line on gdb's console; gdb must be waiting for the program to stop.
  func say(_ line: String) { send("O" + Array("orrery: \(line)\n".utf8).hexadecimal) }

  private func nextByte() -> UInt8? {
    if input.isEmpty { fill() }
    return input.popFirst()
  }

  private func fill() {
    guard let peer else { return }
    var (bytes, count): ([UInt8], Int) = (Array(repeating: 0, count: 4_096), 0)
    repeat { count = read(peer.number, &bytes, bytes.count) } while count < 0 && errno == EINTR
    if count > 0 { input = bytes[..<count] } else { close() }
  }

  private func write(_ bytes: [UInt8]) {
    var rest: ArraySlice<UInt8> = bytes[...]
    while let peer, !rest.isEmpty {
      let count: Int = rest.withUnsafeBytes {
        OrreryPlatform.send(peer.number, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
      }
      if count >= 0 { rest = rest.dropFirst(count) } else if errno != EINTR { close() }
    }
  }
}

extension [UInt8] {
  var hexadecimal: String {
    let digits: [UInt8] = Array("0123456789abcdef".utf8)
    return String(
      decoding: flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
  }
}

extension Substring {
  /// The numbers of a list such as `7f00,10`; empty unless all are hexadecimal and below 2^62.
  var hexadecimalNumbers: [Int] {
    let all: [Int] = split(separator: ",", omittingEmptySubsequences: false).map {
      Int($0, radix: 16) ?? -1
    }
    return all.allSatisfy { (0..<1 << 62).contains($0) } ? all : []
  }
}
#endif
