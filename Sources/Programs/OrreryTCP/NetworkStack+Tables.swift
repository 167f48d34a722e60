#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The tables that Linux has in `/proc/net`.
extension NetworkStack {
  /// One line of the table of a protocol.
  private struct Entry {
    let local: Endpoint
    let remote: Endpoint?
    let state: Int
    let queues: (sending: Int, receiving: Int)
    /// Nil for a connection that has not been accepted, or has been closed.
    let socket: Socket?
  }

  package static let procFiles: [String] = [
    "dev", "if_inet6", "ipv6_route", "raw", "raw6", "route", "tcp", "tcp6", "udp", "udp6",
  ]

  /// The text of one of `procFiles`; nil for any other name.
  package func procFile(_ name: String) -> String? {
    let (nowhere, loopback) = (Self.hex(0, width: 32), Self.hex(1, width: 32))
    let family: Int32 = name.hasSuffix("6") ? AF_INET6 : AF_INET
    let lines: [String]
    switch name {
    case "dev": lines = deviceLines
    case "route": lines = routeLines.map { Self.filled($0, to: 127) }
    case "if_inet6": lines = ["\(loopback) 01 80 10 80       lo"]
    case "ipv6_route":
      lines = [
        "\(loopback) 80 \(nowhere) 00 \(nowhere) 00000000 00000002 00000000 80200001       lo",
        "\(nowhere) 00 \(nowhere) 00 \(nowhere) ffffffff 00000001 00000000 00200200       lo",
      ]
    case "tcp", "tcp6": lines = Self.table(streamEntries(of: family), of: family, isStream: true)
    case "udp", "udp6": lines = Self.table(datagramEntries(of: family), of: family, isStream: false)
    case "raw", "raw6": lines = Self.table([], of: family, isStream: false)
    default: return nil
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private static func hex(_ value: some BinaryInteger, width: Int) -> String {
    String(value, width: width, radix: 16, uppercase: true)
  }

  private static func right(_ value: some CustomStringConvertible, in width: Int) -> String {
    String(repeating: " ", count: max(0, width - value.description.count)) + value.description
  }

  private static func filled(_ line: String, to width: Int) -> String {
    line + String(repeating: " ", count: max(0, width - line.count))
  }

  private var deviceLines: [String] {
    let head: [String] = [
      "Inter-|   Receive                                                |  Transmit",
      " face |bytes    packets errs drop fifo frame compressed multicast"
        + "|bytes    packets errs drop fifo colls carrier compressed",
    ]
    return head
      + interfaces.map { interface in
        let (received, sent) = traffic.counts(of: interface)
        let counts: [Int] = [received, sent].flatMap { [$0.bytes, $0.packets, 0, 0, 0, 0, 0, 0] }
        let widths: [Int] = [7, 7, 4, 4, 4, 5, 10, 9, 8, 7, 4, 4, 4, 5, 7, 10]
        let fields: [String] = zip(counts, widths).map { Self.right($0, in: $1) }
        return "\(Self.right(interface.name, in: 6)): \(fields.joined(separator: " "))"
      }
  }

  private var routeLines: [String] {
    let line = { (prefix: UInt32, gateway: UInt32, mask: UInt32) -> String in
      let words: [String] = [prefix, gateway, mask].map { Self.hex($0.bigEndian, width: 8) }
      let flags: String = gateway == 0 ? "0001" : "0003"
      return "eth0\t\(words[0])\t\(words[1])\t\(flags)\t0\t0\t0\t\(words[2])\t0\t0\t0"
    }
    return [
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT",
      line(0, Interface.gateway, 0), line(address & ethernet.mask, 0, ethernet.mask),
    ]
  }

  private func streamEntries(of family: Int32) -> [Entry] {
    let listeners: [Entry] = sockets.filter { $0.family == family && $0.backlog != nil }.map {
      Entry(
        local: $0.local, remote: nil, state: TCP_LISTEN, queues: (0, $0.waiting.count), socket: $0)
    }
    let shown: [Connection] = connections.filter {
      $0.family == family && $0.state != .closed && !$0.local.isOfService
    }
    return listeners
      + shown.map { connection in
        Entry(
          local: connection.local, remote: connection.remote, state: connection.stateNumber,
          queues: (connection.outgoing.count, connection.incoming.count),
          socket: openSockets.first { $0.connection === connection })
      }
  }

  private func datagramEntries(of family: Int32) -> [Entry] {
    sockets.filter { $0.family == family && !$0.isStream }.map {
      Entry(
        local: $0.local, remote: $0.peer, state: $0.stateNumber, queues: (0, $0.queuedBytes),
        socket: $0)
    }
  }

  /// An address as words in the byte order of the machine, and a port.
  private static func text(of endpoint: Endpoint?, in family: Int32) -> String {
    let known: Endpoint = endpoint ?? Endpoint(address: 0, port: 0, isIPv6: family == AF_INET6)
    let bytes: [UInt8] = known.addressBytes(in: family)
    let words: [String] = stride(from: 0, to: bytes.count, by: 4).map {
      hex(bytes.integer(UInt32.self, at: $0), width: 8)
    }
    return "\(words.joined()):\(hex(known.port, width: 4))"
  }

  private static func table(_ entries: [Entry], of family: Int32, isStream: Bool) -> [String] {
    let addresses: String =
      family == AF_INET
      ? "local_address rem_address  "
      : filled("local_address", to: 38) + filled("remote_address", to: 37)
    let head: String =
      "\(right("sl", in: isStream || family != AF_INET ? 4 : 5))  \(addresses) st tx_queue rx_queue tr tm->when "
      + "retrnsmt   uid  timeout inode\(isStream ? "" : " ref pointer drops")"
    let lines: [String] = entries.enumerated().map { place, entry in
      let fields: [String] = [
        right(place, in: isStream ? 4 : 5) + ":", text(of: entry.local, in: family),
        text(of: entry.remote, in: family), hex(entry.state, width: 2),
        "\(hex(entry.queues.sending, width: 8)):\(hex(entry.queues.receiving, width: 8))",
        "00:00000000 00000000", right(entry.socket?.user ?? 0, in: 5), right(0, in: 8),
        "\(entry.socket?.inode ?? 0)",
        isStream ? "1 0000000000000000 100 0 0 10 0" : "2 0000000000000000 0",
      ]
      return fields.joined(separator: " ")
    }
    return ([head] + lines).map { filled($0, to: family != AF_INET ? 0 : isStream ? 149 : 127) }
  }
}
#endif
