/// Segments as a pcap file of raw IPv4 packets, with times in nanoseconds.
package struct PacketCapture: Sendable {
  private static let windowShift: UInt8 = 7

  package private(set) var bytes: [UInt8] = []

  package init() {
    // The magic number, version 2.4, two unused words, the largest packet and LINKTYPE_RAW.
    bytes = [0xa1b2_3c4d, 0x0002_0004, 0, 0, 65_535, 101].flatMap { Self.field($0, size: 4) }
  }

  package mutating func add(_ segment: Segment, at time: Int64, since epoch: Int64) {
    // ARP is no IP, and the messages of NFS only stand for real ones.
    guard segment.kind.hasPorts || segment.kind == .raw else { return }
    let packet: [UInt8] = segment.kind == .raw ? segment.payload : Self.packet(of: segment)
    let (seconds, rest) = (epoch + time).quotientAndRemainder(dividingBy: 1_000_000_000)
    let header: [Int] = [Int(seconds), Int(rest), packet.count, packet.count]
    bytes += header.flatMap { Self.field($0, size: 4) } + packet
  }

  /// The pcap file; only pcapng can hold the lines of a TLS key log, which must precede the packets.
  package func file(embedding keys: [String]) -> [UInt8] {
    guard !keys.isEmpty else { return bytes }
    let log: [UInt8] = Array(keys.map { $0 + "\n" }.joined().utf8)
    // A section of version 1.0 and unknown length; an interface of LINKTYPE_RAW with if_tsresol 9; the keys.
    var file: [UInt8] = Self.block(0x0a0d_0d0a, [0x1a2b_3c4d, 0x0001_0000, -1, -1])
    file += Self.block(1, [101 << 16, 65_535, 0x0009_0001, 9 << 24, 0])
    file += Self.block(10, [0x544c_534b, log.count], log[...])
    var rest: ArraySlice<UInt8> = bytes.dropFirst(24)
    while !rest.isEmpty {
      let header: [Int] = [0, 4, 8].map {
        rest.dropFirst($0).prefix(4).reduce(0) { $0 << 8 | Int($1) }
      }
      let (time, size): (Int, Int) = (header[0] * 1_000_000_000 + header[1], header[2])
      file += Self.block(6, [0, time >> 32, time, size, size], rest.dropFirst(16).prefix(size))
      rest = rest.dropFirst(16 + size)
    }
    return file
  }

  private static func block(_ type: Int, _ words: [Int], _ data: ArraySlice<UInt8> = []) -> [UInt8]
  {
    let padding: [UInt8] = Array(repeating: 0, count: -data.count & 3)
    let size: Int = 12 + 4 * words.count + data.count + padding.count
    let head: [UInt8] = ([type, size] + words).flatMap { field($0, size: 4) }
    return head + data + padding + field(size, size: 4)
  }

  private static func field(_ value: Int, size: Int) -> [UInt8] {
    (0..<size).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
  }

  private static func packet(of segment: Segment) -> [UInt8] {
    let ports: [UInt8] = [segment.source, segment.destination].flatMap {
      field(Int($0.port), size: 2)
    }
    let (number, body): (UInt8, [UInt8]) =
      switch segment.kind {
      case .datagram:
        (17, ports + field((8 + segment.payload.count) << 16, size: 4) + segment.payload)
      case .unreachable:
        (
          1,
          checksummed(
            [3, 3, 0, 0, 0, 0, 0, 0] + packet(of: segment.answered(with: .datagram)), at: 2)
        )
      default: (6, ports + tcpFields(of: segment) + segment.payload)
      }
    var header: [UInt8] = [0x45, 0] + field(20 + body.count, size: 2)
    header += [0, 0, 0x40, 0, 64, number, 0, 0]
    header += [segment.source, segment.destination].flatMap { field(Int($0.address), size: 4) }
    return checksummed(header, at: 10) + body
  }

  /// The header behind the ports; its checksum is zero, as in a capture with checksum offloading.
  private static func tcpFields(of segment: Segment) -> [UInt8] {
    let isOpening: Bool = segment.kind == .syn || segment.kind == .synAck
    let flags: [UInt8] = [0x02, 0x12, segment.payload.isEmpty ? 0x10 : 0x18, 0x11, 0x14, 0x10]
    // The SYN takes the first sequence number, and a probe repeats the last one.
    let first: Int = Int(segment.connection) + 1
    var fields: [UInt8] = field(
      first + segment.sequence - (isOpening || segment.kind == .probe ? 1 : 0), size: 4)
    fields += field(segment.kind == .syn ? 0 : first + segment.acknowledged, size: 4)
    fields += [isOpening ? 0x60 : 0x50, flags[Int(segment.kind.rawValue)]]
    fields += field(isOpening ? 65_535 : segment.window >> windowShift, size: 2) + [0, 0, 0, 0]
    return fields + (isOpening ? [1, 3, 3, windowShift] : [])
  }

  static func checksummed(_ bytes: [UInt8], at place: Int) -> [UInt8] {
    let sum: Int = bytes.enumerated().reduce(0) {
      $0 + Int($1.element) << ($1.offset % 2 == 0 ? 8 : 0)
    }
    var result: [UInt8] = bytes
    result[place..<place + 2] = field(~((sum - 1) % 0xffff + 1), size: 2)[...]
    return result
  }
}
