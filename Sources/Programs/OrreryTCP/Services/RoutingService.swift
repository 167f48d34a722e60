#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What `NETLINK_ROUTE` tells about a node's interfaces, addresses and routes.
///
/// Only the further addresses of `eth0` can be changed.
struct RoutingService {
  private typealias Attributes = [(type: UInt16, value: [UInt8])]

  /// `RTM_NEWLINK`, `RTM_NEWADDR` and `RTM_NEWROUTE`; the request to get one is greater by two.
  private static let (link, address, route): (UInt16, UInt16, UInt16) = (16, 20, 24)
  /// `RT_SCOPE_LINK` and `RT_SCOPE_HOST`.
  private static let (onLink, onHost): (UInt8, UInt8) = (253, 254)
  private static let (ipv4, ipv6): (UInt8, UInt8) = (UInt8(AF_INET), UInt8(AF_INET6))
  private static let loopback6: [UInt8] = [UInt8](repeating: 0, count: 15) + [1]

  let stack: NetworkStack

  /// The name of a request for a change that is not simulated; nil for any other.
  func refusal(of request: Netlink.Message) -> String? {
    guard request.type >= Self.link, request.type & 3 != 2, address(changedBy: request) == nil
    else { return nil }
    let verb: String = ["NEW", "DEL", "GET", "SET"][Int(request.type & 3)]
    let objects: [String] = [
      "LINK", "ADDR", "ROUTE", "NEIGH", "RULE", "QDISC", "TCLASS", "TFILTER",
    ]
    let object: String? = objects.dropFirst(Int(request.type - Self.link) / 4).first
    return object.map { "RTM_\(verb)\($0)" } ?? "RTM_\(request.type)"
  }

  /// What `RTM_NEWADDR` or `RTM_DELADDR` names, if that is an address that can move.
  private func address(changedBy request: Netlink.Message) -> MovingAddresses.Own? {
    // `IFA_LOCAL`, `IFA_ADDRESS` and `IFA_LABEL`.
    guard request.type & ~1 == Self.address, request.body.count >= 8, request.body[0] == Self.ipv4,
      request.body[1] <= 32, request.body.integer(Int32.self, at: 4) == stack.ethernet.index,
      let given = request.attribute(2, behind: 8) ?? request.attribute(1, behind: 8),
      case let address = given.integer(UInt32.self).bigEndian, stack.mayAdd(address)
    else { return nil }
    return (address, request.body[1], request.attribute(3, behind: 8))
  }

  func reply(to request: Netlink.Message, isPrivileged: Bool) -> Netlink.Reply {
    if isPrivileged, let own = address(changedBy: request) {
      // `NLM_F_REPLACE`.
      let error: Int32 =
        request.type == Self.address
        ? stack.addresses.add(own, replacing: request.flags & 0x100 != 0)
        : stack.addresses.remove(own.address)
      return error == 0 ? .done : .failure(error)
    }
    guard request.type & 3 == 2 else { return .failure(EPERM) }
    let family: UInt8 = request.body.first ?? 0
    let ofFamily = { (all: [Netlink.Message]) -> Netlink.Reply in
      .dump(all.filter { ![Self.ipv4, Self.ipv6].contains(family) || $0.body.first == family })
    }
    switch (request.type - 2, request.wantsDump) {
    case (Self.link, true): return .dump(stack.interfaces.map(describe))
    case (Self.link, false): return findLink(for: request)
    case (Self.address, true): return ofFamily(addresses)
    case (Self.route, true): return ofFamily(routes)
    case (Self.route, false): return findRoute(for: request)
    case (_, true): return .dump([])
    case (_, false): return .failure(EOPNOTSUPP)
    }
  }

  private func bytes(of address: UInt32) -> [UInt8] { [UInt8](integer: address.bigEndian) }

  private func findLink(for request: Netlink.Message) -> Netlink.Reply {
    let index: Int32 = request.body.integer(Int32.self, at: 4)
    // `IFLA_IFNAME` or `IFLA_ALT_IFNAME`.
    let name: [UInt8]? = request.attribute(3, behind: 16) ?? request.attribute(53, behind: 16)
    guard index > 0 || name != nil else { return .failure(EINVAL) }
    let found: Interface? = stack.interfaces.first { interface in
      index > 0
        ? interface.index == index
        : interface.name.utf8.elementsEqual((name ?? []).prefix { $0 != 0 })
    }
    return found.map { .one(describe($0)) } ?? .failure(ENODEV)
  }

  private func describe(_ interface: Interface) -> Netlink.Message {
    let (received, sent) = stack.traffic.counts(of: interface)
    let counts: [Int] = [received.packets, sent.packets, received.bytes, sent.bytes]
    let attributes: Attributes = [
      (3, Array(interface.name.utf8) + [0]),  // IFNAME
      (13, [UInt8](integer: Interface.queueLength)),  // TXQLEN
      (16, [interface.isLoopback ? 0 : 6]),  // OPERSTATE: unknown or up
      (17, [0]),  // LINKMODE
      (4, [UInt8](integer: interface.largestPacket)),  // MTU
      (27, [0, 0, 0, 0]),  // GROUP
      (6, Array("noqueue".utf8) + [0]),  // QDISC
      (33, [1]),  // CARRIER
      (1, interface.hardwareAddress),  // ADDRESS
      (2, [UInt8](repeating: interface.isLoopback ? 0 : 0xff, count: 6)),  // BROADCAST
      (23, counts.flatMap { [UInt8](integer: $0) }.padded(to: 192)),  // STATS64
      (7, [UInt8](words: counts.map { Int32(truncatingIfNeeded: $0) }).padded(to: 96)),  // STATS
    ]
    var body: [UInt8] = [0, 0] + [UInt8](integer: interface.hardwareType)
    body += [UInt8](words: [interface.index, interface.flags, 0])
    return Netlink.Message(type: Self.link, body: body + Netlink.attributes(attributes))
  }

  private var addresses: [Netlink.Message] {
    // `IFA_F_PERMANENT` is in the header and in `IFA_FLAGS`; `IFA_CACHEINFO` says "for ever".
    let message = { (head: [UInt8], interface: Interface, own: Attributes) -> Netlink.Message in
      let common: Attributes = [(8, [0x80, 0, 0, 0]), (6, [UInt8](words: [-1, -1, 0, 0]))]
      var body: [UInt8] = head + [0x80, interface.isLoopback ? Self.onHost : 0]
      body += [UInt8](integer: interface.index)
      return Netlink.Message(type: Self.address, body: body + Netlink.attributes(own + common))
    }
    let ofIPv4: [Netlink.Message] = stack.interfaces.map { interface in
      // ADDRESS, LOCAL, BROADCAST and LABEL.
      var own: Attributes = [(1, bytes(of: interface.address)), (2, bytes(of: interface.address))]
      if !interface.isLoopback { own.append((4, bytes(of: interface.broadcast))) }
      own.append((3, Array(interface.name.utf8) + [0]))
      return message([Self.ipv4, interface.prefixLength], interface, own)
    }
    let further: [Netlink.Message] = stack.addresses.own.map { address, length, label in
      let own: Attributes = [
        (1, bytes(of: address)), (2, bytes(of: address)), (3, label ?? Array("eth0\0".utf8)),
      ]
      return message([Self.ipv4, length], stack.ethernet, own)
    }
    return ofIPv4 + further + [message([Self.ipv6, 128], stack.loopback, [(1, Self.loopback6)])]
  }

  /// A route to the addresses with some prefix; those to the node itself are in the local table.
  private func route(
    to prefix: [UInt8], length: UInt8, through interface: Interface, isLocal: Bool = false,
    viaGateway: Bool = false
  ) -> Netlink.Message {
    let (table, isIPv6): (UInt8, Bool) = (isLocal ? 255 : 254, prefix.count == 16)
    // TABLE, DST, PREFSRC, GATEWAY and OIF.
    var attributes: Attributes = [(15, [table, 0, 0, 0])]
    if length > 0 { attributes.append((1, prefix)) }
    if length > 0, !isIPv6 { attributes.append((7, bytes(of: interface.address))) }
    if viaGateway { attributes.append((5, bytes(of: Interface.gateway))) }
    attributes.append((4, [UInt8](integer: interface.index)))
    let scope: UInt8 = viaGateway || isIPv6 ? 0 : isLocal ? Self.onHost : Self.onLink
    // `RTPROT_BOOT` or `RTPROT_KERNEL`, and `RTN_LOCAL` or `RTN_UNICAST`.
    let (origin, kind): (UInt8, UInt8) = (viaGateway ? 3 : 2, isLocal ? 2 : 1)
    let head: [UInt8] = [isIPv6 ? Self.ipv6 : Self.ipv4, length, 0, 0, table, origin, scope, kind]
    return Netlink.Message(
      type: Self.route, body: head.padded(to: 12) + Netlink.attributes(attributes))
  }

  private var routes: [Netlink.Message] {
    let (own, back): (Interface, Interface) = (stack.ethernet, stack.loopback)
    return [
      route(to: bytes(of: 0), length: 0, through: own, viaGateway: true),
      route(to: bytes(of: own.address & own.mask), length: own.prefixLength, through: own),
      route(to: bytes(of: own.address), length: 32, through: own, isLocal: true),
      route(to: bytes(of: back.address & back.mask), length: 8, through: back, isLocal: true),
      route(to: Self.loopback6, length: 128, through: back, isLocal: true),
    ]
  }

  private func findRoute(for request: Netlink.Message) -> Netlink.Reply {
    let target: [UInt8] = request.attribute(1, behind: 12) ?? bytes(of: Endpoint.loopback)
    guard request.body.first != Self.ipv6 else {
      guard target == Self.loopback6 else { return .failure(ENETUNREACH) }
      return .one(route(to: target, length: 128, through: stack.loopback, isLocal: true))
    }
    let remote = Endpoint(address: target.integer(UInt32.self).bigEndian, port: 0)
    var way: Interface = remote.isLoopback ? stack.loopback : stack.ethernet
    let isNear: Bool = remote.address & way.mask == way.address & way.mask
    // What a node sends to its own address passes the loopback interface.
    if remote.address == way.address {
      way = Interface(name: "lo", index: 1, address: way.address, prefixLength: 32)
    }
    return .one(
      route(
        to: bytes(of: remote.address), length: 32, through: way, isLocal: way.isLoopback,
        viaGateway: !isNear))
  }
}
#endif
