#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What Linux knows about one option of TCP or UDP sockets: its default, and the values that it takes.
package struct SocketOption: Sendable {
  package struct Key: Hashable, Sendable {
    let level: Int32
    let name: Int32

    package init(level: Int32, name: Int32) {
      self.level = level
      self.name = name
    }
  }

  /// What `setsockopt` makes of a value.
  enum Rule: Sendable {
    /// An `int`, and what is stored for it; nil for `EINVAL`.
    case number(@Sendable (Int32) -> Int32?)
    /// At least so many bytes; what the default has room for is stored.
    case structure(size: Int)
    /// A name among some, or else an errno; without a list, any name.
    case text(among: [String]?, else: Int32)
    case fails(Int32)
  }

  /// What a program must do with a socket before an option has any effect.
  package enum Use: Sendable {
    /// Giving it an address, after which packets can reach it; the other uses imply that.
    case binding
    case sending, receiving
  }

  let rule: Rule
  /// Nil if it cannot be read.
  package var initial: [UInt8]?
  /// Whether only root may change it.
  package var isPrivileged: Bool = false
  /// The name under which its use is recorded, if Linux acts on it, we do not, and that may matter.
  package var refusal: String?
  package var use: Use = .binding

  /// The value to store, or an errno.
  package func accept(_ given: [UInt8], level: Int32) -> (value: [UInt8], error: Int32) {
    switch rule {
    case .fails(let error): return ([], error)
    case .number(let convert):
      // The level of IP takes a single byte too.
      guard given.count >= 4 || level == Linux.ip,
        let value = convert(given.count >= 4 ? given.integer(Int32.self) : Int32(given.first ?? 0))
      else { return ([], EINVAL) }
      return ([UInt8](words: [value]), 0)
    case .structure(let size):
      guard given.count >= size else { return ([], EINVAL) }
      return (initial?.isEmpty == false ? Array(given.prefix(size)) : given, 0)
    case .text(let names, let error):
      let text: [UInt8] = Array(given.prefix(15).prefix { $0 != 0 })
      guard names?.contains(String(decoding: text, as: UTF8.self)) ?? true else {
        return ([], error)
      }
      let size: Int = max(initial?.count ?? 0, text.isEmpty ? 0 : text.count + 1)
      return (text + [UInt8](repeating: 0, count: size - text.count), 0)
    }
  }
}

/// The table; the names are those of the kernel's headers.
extension SocketOption {
  private typealias Rows = [(names: [Int32], option: SocketOption)]

  package static let all: [Key: SocketOption] = {
    let levels: [(Int32, Rows)] = [
      (SOL_SOCKET, ofSockets), (Linux.ip, ofIP), (Linux.tcp, ofTCP), (Linux.udp, ofUDP),
      (Linux.ipv6, ofIPv6), (Netlink.level, ofNetlink),
    ]
    var all: [Key: SocketOption] = [:]
    for (level, rows) in levels {
      for (names, option) in rows {
        for name in names { all[Key(level: level, name: name)] = option }
      }
    }
    return all
  }()

  private static func mapped(
    _ initial: Int32, by convert: @escaping @Sendable (Int32) -> Int32?
  ) -> SocketOption {
    SocketOption(rule: .number(convert), initial: [UInt8](words: [initial]))
  }

  private static func flag(_ initial: Int32 = 0) -> SocketOption {
    mapped(initial) { $0 == 0 ? 0 : 1 }
  }

  private static func number(
    _ initial: Int32 = 0, in range: ClosedRange<Int32> = Int32.min...Int32.max
  ) -> SocketOption {
    mapped(initial) { range.contains($0) ? $0 : nil }
  }

  /// One for which -1 means the default.
  private static func hops(_ initial: Int32, from least: Int32) -> SocketOption {
    mapped(initial) { $0 == -1 ? initial : (least...255).contains($0) ? $0 : nil }
  }

  /// Linux doubles the size, to allow for its bookkeeping; the socket knows the default.
  private static func buffer(least: Int32, most: Int32) -> SocketOption {
    mapped(0) { max(least, 2 * ($0 < 0 ? most : min($0, most))) }
  }

  private static func structure(size: Int) -> SocketOption {
    SocketOption(rule: .structure(size: size), initial: [UInt8](repeating: 0, count: size))
  }

  private static func constant(_ words: Int32...) -> SocketOption {
    SocketOption(rule: .fails(ENOPROTOOPT), initial: [UInt8](words: words))
  }

  private static func writeOnly(size: Int) -> SocketOption {
    SocketOption(rule: .structure(size: size))
  }

  /// One that Linux can read and we cannot.
  private static func unreadable(_ name: String) -> SocketOption {
    SocketOption(rule: .fails(ENOPROTOOPT), refusal: name)
  }

  private var privileged: SocketOption {
    SocketOption(rule: rule, initial: initial, isPrivileged: true, refusal: refusal)
  }

  private func recorded(as name: String, on use: Use = .binding) -> SocketOption {
    SocketOption(rule: rule, initial: initial, isPrivileged: isPrivileged, refusal: name, use: use)
  }

  private static let ofSockets: Rows = [
    // REUSEADDR, DONTROUTE, BROADCAST, KEEPALIVE, OOBINLINE, NO_CHECK, REUSEPORT, PASSCRED, PASSSEC,
    // RXQ_OVFL, WIFI_STATUS, NOFCS, LOCK_FILTER, SELECT_ERR_QUEUE, RCVMARK, RCVPRIORITY
    ([2, 5, 6, 9, 10, 11, 15, 16, 34, 40, 41, 43, 44, 45, 75, 82], flag()),
    ([1, 69], flag().privileged),  // DEBUG, PREFER_BUSY_POLL
    ([36, 70], number().privileged),  // MARK, BUSY_POLL_BUDGET
    ([7], buffer(least: 4_608, most: Int32(SocketOptions.usualBuffer))),  // SNDBUF
    ([8], buffer(least: 2_304, most: Int32(SocketOptions.usualBuffer))),  // RCVBUF
    ([32], buffer(least: 4_608, most: .max / 2).privileged),  // SNDBUFFORCE
    ([33], buffer(least: 2_304, most: .max / 2).privileged),  // RCVBUFFORCE
    ([12], number()),  // PRIORITY
    ([46, 73], number(in: 0...Int32.max)),  // BUSY_POLL, RESERVE_MEM
    ([13], structure(size: 8)),  // LINGER
    ([14], mapped(0) { _ in 0 }),  // BSDCOMPAT
    ([17], constant(0, -1, -1)),  // PEERCRED
    ([18], mapped(1) { $0 < 0 ? .max : max($0, 1) }.recorded(as: "SO_RCVLOWAT")),
    ([19], constant(1)),  // SNDLOWAT
    ([20, 21], structure(size: 16)),  // RCVTIMEO, SNDTIMEO
    (
      [25],
      SocketOption(rule: .text(among: nil, else: ENODEV), initial: [], refusal: "SO_BINDTODEVICE")
    ),
    ([62], number(in: 0...Int32.max).recorded(as: "SO_BINDTODEVICE")),  // BINDTOIFINDEX
    // ATTACH_FILTER, ATTACH_BPF, ATTACH_REUSEPORT_CBPF, ATTACH_REUSEPORT_EBPF
    ([26, 50, 51, 52], writeOnly(size: 4).recorded(as: "SO_ATTACH_FILTER")),
    ([27, 53, 68], writeOnly(size: 4)),  // DETACH_FILTER, CNX_ADVICE, DETACH_REUSEPORT_BPF
    // TIMESTAMP and TIMESTAMPNS, old and new
    ([29, 35, 63, 64], flag().recorded(as: "SO_TIMESTAMP", on: .receiving)),
    ([37, 65], number().recorded(as: "SO_TIMESTAMP", on: .receiving)),  // TIMESTAMPING
    ([42], number(-1).recorded(as: "SO_PEEK_OFF", on: .receiving)),
    ([47], number(-1).recorded(as: "SO_MAX_PACING_RATE", on: .sending)),
    ([48], constant(64)),  // BPF_EXTENSIONS
    ([49], number(-1)),  // INCOMING_CPU
    ([55], unreadable("SO_MEMINFO")),
    ([56], constant(0)),  // INCOMING_NAPI_ID
    ([57, 71], unreadable("SO_COOKIE")),  // and NETNS_COOKIE
    ([60], number(in: 0...1).recorded(as: "SO_ZEROCOPY", on: .sending)),
    ([61], structure(size: 8)),  // TXTIME
    ([72], number(in: 0...3)),  // BUF_LOCK
    ([74], mapped(1) { $0 == -1 ? 1 : (0...1).contains($0) ? $0 : nil }),  // TXREHASH
  ]

  private static let ofIP: Rows = [
    ([1], mapped(0) { $0 & 0xff }),  // TOS
    ([2], hops(64, from: 1)),  // TTL
    ([3, 22], constant(0)),  // HDRINCL, NODEFRAG
    ([4], SocketOption(rule: .structure(size: 0), initial: [])),  // OPTIONS
    // RECVOPTS, RETOPTS, RECVERR, FREEBIND, PASSSEC, CHECKSUM, BIND_ADDRESS_NO_PORT, RECVFRAGSIZE
    ([6, 7, 11, 15, 18, 23, 24, 25], flag()),
    ([8, 12, 13, 20], flag()),  // PKTINFO, RECVTTL, RECVTOS, RECVORIGDSTADDR
    ([10], number(1, in: 0...5)),  // MTU_DISCOVER
    ([19], flag().privileged.recorded(as: "IP_TRANSPARENT")),
    ([21], number(in: 0...255)),  // MINTTL
    ([26], number(in: 0...1)),  // RECVERR_RFC4884
    ([32], structure(size: 4)),  // MULTICAST_IF
    ([33], hops(1, from: 0)),  // MULTICAST_TTL
    ([34, 49], flag(1)),  // MULTICAST_LOOP, MULTICAST_ALL
    (Array(35...48), writeOnly(size: 8).recorded(as: "IP_MULTICAST")),  // memberships and filters
    ([50], number()),  // UNICAST_IF
    ([51], number().recorded(as: "IP_LOCAL_PORT_RANGE")),
  ]

  private static let ofIPv6: Rows = [
    // FLOWINFO, RECVERR, V6ONLY, FLOWINFO_SEND, RECVPKTINFO, RECVHOPLIMIT, RECVHOPOPTS, RECVRTHDR, RECVDSTOPTS,
    // RECVPATHMTU, DONTFRAG, RECVTCLASS, RECVORIGDSTADDR, RECVFRAGSIZE, FREEBIND
    ([11, 25, 26, 33, 49, 51, 53, 56, 58, 60, 62, 66, 74, 77, 78], flag()),
    ([16], hops(64, from: 0)),  // UNICAST_HOPS
    ([17, 76], number()),  // MULTICAST_IF, UNICAST_IF
    ([18], hops(1, from: 0)),  // MULTICAST_HOPS
    ([19], number(1, in: 0...1)),  // MULTICAST_LOOP
    ([20, 21, 27, 28] + Array(42...48), writeOnly(size: 20).recorded(as: "IP_MULTICAST")),
    ([23], number(1, in: 0...5)),  // MTU_DISCOVER
    ([24], writeOnly(size: 4)),  // MTU
    ([29, 70], flag(1)),  // MULTICAST_ALL, AUTOFLOWLABEL
    ([31], number(in: 0...1)),  // RECVERR_RFC4884
    ([67], hops(0, from: 0)),  // TCLASS
    ([72], number(0x500)),  // ADDR_PREFERENCES
    ([73], number(in: 0...255)),  // MINHOPCOUNT
    ([75], flag().privileged.recorded(as: "IP_TRANSPARENT")),
  ]

  private static let ofNetlink: Rows = [
    ([1, 2], writeOnly(size: 4)),  // ADD_MEMBERSHIP, DROP_MEMBERSHIP; the interfaces never change
    // PKTINFO, BROADCAST_ERROR, NO_ENOBUFS, CAP_ACK, EXT_ACK, GET_STRICT_CHK
    ([3, 4, 5, 10, 11, 12], flag()),
  ]

  private static let ofTCP: Rows = [
    ([1, 3], flag()),  // NODELAY, CORK
    ([2], mapped(0) { $0 == 0 || (88...32_767).contains($0) ? $0 : nil }),  // MAXSEG
    ([4], number(7_200, in: 1...32_767)),  // KEEPIDLE
    ([5], number(75, in: 1...32_767)),  // KEEPINTVL
    ([6], number(9, in: 1...127)),  // KEEPCNT
    ([7], number(6, in: 1...127)),  // SYNCNT
    ([8], mapped(60) { $0 < 0 ? -1 : $0 == 0 ? 60 : min($0, 120) }),  // LINGER2
    ([9], mapped(0, by: deferral).recorded(as: "TCP_DEFER_ACCEPT")),
    ([10], mapped(0) { $0 == 0 ? 0 : max($0, 1_152) }.recorded(as: "TCP_WINDOW_CLAMP")),
    ([12], flag(1)),  // QUICKACK
    (
      [13],  // CONGESTION
      SocketOption(
        rule: .text(among: ["reno", "cubic", "bbr"], else: ENOENT),
        initial: Array("cubic".utf8) + [UInt8](repeating: 0, count: 11))
    ),
    ([14, 32], writeOnly(size: 216).recorded(as: "TCP_MD5SIG")),
    // THIN_LINEAR_TIMEOUTS, SAVE_SYN, FASTOPEN_CONNECT, FASTOPEN_NO_COOKIE
    ([16, 27, 30, 34], number(in: 0...1)),
    ([17], mapped(0) { (0...1).contains($0) ? 0 : nil }),  // THIN_DUPACK
    ([18, 37], number(in: 0...Int32.max)),  // USER_TIMEOUT, TX_DELAY
    ([19], number().privileged.recorded(as: "TCP_REPAIR")),
    ([23], mapped(0) { $0 < 0 ? nil : min($0, 4_096) }),  // FASTOPEN
    ([25], number().recorded(as: "TCP_NOTSENT_LOWAT", on: .sending)),
    ([26, 28], constant()),  // CC_INFO, SAVED_SYN
    ([43], constant(0)),  // IS_MPTCP
    ([31], SocketOption(rule: .fails(ENOENT), initial: [], refusal: "TCP_ULP")),
    ([33], SocketOption(rule: .structure(size: 16), initial: [])),  // FASTOPEN_KEY
    ([35], unreadable("TCP_ZEROCOPY_RECEIVE")),
    ([36], number(in: 0...1).recorded(as: "TCP_INQ", on: .receiving)),
    ([44], number(120_000, in: 1_000...120_000).recorded(as: "TCP_RTO_MAX_MS")),
    ([45], number(200_000, in: 1...200_000).recorded(as: "TCP_RTO_MIN_US")),
    ([46], number(200_000, in: 1...200_000)),  // DELACK_MAX_US
  ]

  private static let ofUDP: Rows = [
    ([1], flag().recorded(as: "UDP_CORK", on: .sending)),
    ([100], number(in: 0...5)),  // ENCAP
    ([101, 102, 104], flag()),  // NO_CHECK6_TX, NO_CHECK6_RX, GRO
    ([103], number(in: 0...65_535).recorded(as: "UDP_SEGMENT", on: .sending)),
  ]

  /// Linux rounds the seconds of `TCP_DEFER_ACCEPT` up to a retransmission of the SYN-ACK.
  @Sendable private static func deferral(_ seconds: Int32) -> Int32? {
    var (total, pause): (Int32, Int32) = (0, 1)
    for _ in 0..<255 where total < seconds {
      total = total + pause
      pause = min(2 * pause, 120)
    }
    return total
  }
}
#endif
