#if os(Linux)
package import OrreryLinux
import OrreryPlatform

/// What the options and control messages of a sender put into the IP header of a datagram.
package struct DatagramHeader {
  /// `IPV6_PKTINFO`, `IPV6_HOPLIMIT` and `IPV6_TCLASS`.
  fileprivate static let (information, hopLimit, classOfTraffic): (Int32, Int32, Int32) = (
    50, 52, 67
  )

  var hops: UInt8 = 64
  var trafficClass: UInt8 = 0
  /// An address of IPv4 in place of that which the route has.
  var source: UInt32?
}

extension DatagramHeader {
  /// Nil if a message is not valid.
  package init?(options: SocketOptions, messages: [ControlMessage], isIPv6: Bool) {
    let level: Int32 = isIPv6 ? Linux.ipv6 : Linux.ip
    self.init(
      hops: UInt8(clamping: options.number(level, isIPv6 ? IPV6_UNICAST_HOPS : IP_TTL)),
      trafficClass: UInt8(clamping: options.number(level, isIPv6 ? Self.classOfTraffic : IP_TOS)))
    for message in messages {
      let (size, value): (Int, Int32) = (message.data.count, message.data.integer(Int32.self))
      switch (message.level, message.type) {
      case (Linux.ip, IP_PKTINFO), (Linux.ipv6, Self.information):
        let isOld: Bool = message.level == Linux.ip
        guard size >= (isOld ? 12 : 20) else { return nil }
        let address: UInt32 = message.data.integer(UInt32.self, at: isOld ? 4 : 12).bigEndian
        if address != 0, !isIPv6 { source = address }
      case (level, isIPv6 ? Self.hopLimit : IP_TTL):
        guard size == 4, ((isIPv6 ? -1 : 1)...255).contains(value) else { return nil }
        if value >= 0 { hops = UInt8(value) }
      case (level, isIPv6 ? Self.classOfTraffic : IP_TOS):
        guard size == 4 || size == 1 && !isIPv6, (-1...255).contains(value) else { return nil }
        if value >= 0 { trafficClass = UInt8(value) }
      default: break
      }
    }
  }
}

extension NetworkStack {
  /// The control messages that the options of a socket ask for with a datagram, in Linux's order.
  package func controlMessages(about datagram: Segment, for socket: Socket) -> [ControlMessage] {
    var messages: [ControlMessage] = []
    let add = { (level: Int32, option: Int32, type: Int32, data: [UInt8]) in
      guard socket.options.number(level, option) != 0 else { return }
      messages.append(ControlMessage(level: level, type: type, data: data))
    }
    let target: Endpoint = datagram.destination
    let index = [UInt8](integer: (target.isLoopback ? loopback : ethernet).index)
    // The options are `IPV6_RECVPKTINFO`, `IPV6_RECVHOPLIMIT`, `IPV6_RECVTCLASS` and `IPV6_RECVORIGDSTADDR`.
    add(Linux.ipv6, 49, DatagramHeader.information, target.addressBytes(in: AF_INET6) + index)
    guard !target.isIPv6 else {
      add(Linux.ipv6, 51, DatagramHeader.hopLimit, [datagram.hops, 0, 0, 0])
      add(Linux.ipv6, 66, DatagramHeader.classOfTraffic, [datagram.trafficClass, 0, 0, 0])
      add(Linux.ipv6, 74, 74, target.socketAddress(in: AF_INET6))
      return messages
    }
    let address: [UInt8] = target.addressBytes(in: AF_INET)
    add(Linux.ip, IP_PKTINFO, IP_PKTINFO, index + address + address)
    add(Linux.ip, IP_RECVTTL, IP_TTL, [datagram.hops, 0, 0, 0])
    add(Linux.ip, IP_RECVTOS, IP_TOS, [datagram.trafficClass])
    add(Linux.ip, IP_ORIGDSTADDR, IP_ORIGDSTADDR, target.socketAddress(in: AF_INET))
    return messages
  }
}
#endif
