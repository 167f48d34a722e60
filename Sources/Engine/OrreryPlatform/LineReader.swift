/// Reads whole lines from a descriptor without ever waiting.
package struct LineReader: ~Copyable {
  /// A longer line is handed out in pieces of this many bytes, so that memory stays bounded.
  package static let maximumLineLength = 1 << 20

  private var descriptor: Descriptor?
  private var pending: [UInt8] = []
  /// Where bytes arrive.
  private var chunk = [UInt8](repeating: 0, count: 1 << 16)

  package init(_ descriptor: Descriptor) {
    let flags = fcntl(descriptor.number, F_GETFL)
    _ = fcntl(descriptor.number, F_SETFL, flags | O_NONBLOCK)
    self.descriptor = descriptor
  }

  /// The descriptor to poll, or nil once the other side has closed.
  package var openDescriptor: Int32? { descriptor?.number }

  /// The lines that have arrived since last time, without their line breaks.
  ///
  /// At most a megabyte is taken at once, so that one talkative writer cannot starve the others.
  /// At the end, an unfinished line is handed out as it is.
  package mutating func readAvailable() -> [String] {
    var lines: [String] = []
    for _ in 0..<16 {
      guard let number = openDescriptor else { break }
      let count = read(number, &chunk, chunk.count)
      if count > 0 {
        takeLines(count, into: &lines)
      } else if count < 0 && errno == EINTR {
        continue
      } else if count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK) {
        break
      } else {
        descriptor = nil
        if !pending.isEmpty { finishLine(into: &lines) }
      }
    }
    return lines
  }

  /// Takes the first bytes of the chunk, a line at a time: `memchr` looks at many bytes at once.
  private mutating func takeLines(_ count: Int, into lines: inout [String]) {
    var begin = 0
    while begin < count {
      let room = min(count - begin, Self.maximumLineLength - pending.count)
      let length = chunk.withUnsafeBytes { bytes -> Int? in
        guard let base = bytes.baseAddress else { return nil }
        return memchr(base + begin, Int32(UInt8(ascii: "\n")), room).map {
          UnsafeRawPointer($0) - (base + begin)
        }
      }
      pending += chunk[begin..<begin + (length ?? room)]
      begin += length.map { $0 + 1 } ?? room
      if length != nil || pending.count == Self.maximumLineLength { finishLine(into: &lines) }
    }
  }

  private mutating func finishLine(into lines: inout [String]) {
    lines.append(String(decoding: pending, as: UTF8.self))
    pending.removeAll(keepingCapacity: true)
  }
}
