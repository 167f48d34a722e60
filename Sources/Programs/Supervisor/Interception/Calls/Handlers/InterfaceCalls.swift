#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The requests of `ioctl` about network interfaces, which any socket answers.
struct InterfaceCalls: ServerCallHandler {
  /// The `ioctl` requests that query an interface: those named `SIOCGIF…`, and `SIOCETHTOOL`.
  enum Request: Int32 {
    case name = 0x8910, list = 0x8912, flags = 0x8913, address = 0x8915, peer = 0x8917
    case broadcast = 0x8919, mask = 0x891b, metric = 0x891d, largestPacket = 0x8921
    case hardwareAddress = 0x8927, index = 0x8933, queueLength = 0x8942, driver = 0x8946
    case map = 0x8970
  }

  /// The names, by number, of the `ioctl` requests that change a network interface, a route, an ARP entry or a bridge.
  static let changes: [Int32: String] = [
    0x890b: "SIOCADDRT", 0x890c: "SIOCDELRT", setFlags: "SIOCSIFFLAGS", 0x8916: "SIOCSIFADDR",
    0x8918: "SIOCSIFDSTADDR", 0x891a: "SIOCSIFBRDADDR", 0x891c: "SIOCSIFNETMASK",
    0x8922: "SIOCSIFMTU", 0x8923: "SIOCSIFNAME", 0x8924: "SIOCSIFHWADDR", 0x8931: "SIOCADDMULTI",
    0x8932: "SIOCDELMULTI", 0x8936: "SIOCDIFADDR", 0x8943: "SIOCSIFTXQLEN", 0x8953: "SIOCDARP",
    0x8955: "SIOCSARP", 0x89a0: "SIOCBRADDBR", 0x89a1: "SIOCBRDELBR", 0x89a2: "SIOCBRADDIF",
    0x89a3: "SIOCBRDELIF",
  ]
  private static let setFlags: Int32 = 0x8914

  /// `IFNAMSIZ`, and the size of an `ifreq`, which is a name and a value.
  private static let (nameSize, entrySize): (Int, Int) = (16, 40)

  let call: CallContext

  func answer(_ request: Request, on number: Int32, at entry: Pointer<UInt8>) -> Treatment {
    guard file(number)?.isSocket == true else { return .execute }
    guard request != .list else { return list(into: entry) }
    guard let given = thread.read(Self.nameSize + 4, at: entry) else { return .failure(EFAULT) }
    let found: Interface? = host.stack.interfaces.first { interface in
      request == .name
        ? interface.index == given.integer(Int32.self, at: Self.nameSize)
        : given.starts(with: Array(interface.name.utf8) + [0])
    }
    guard let found else { return .failure(ENODEV) }
    guard let value = value(for: request, of: found) else { return .failure(EOPNOTSUPP) }
    return answer(
      0, writingAll: value, to: entry.advanced(by: request == .name ? 0 : Self.nameSize))
  }

  /// Handles an `ioctl` that would change the network, which fails unless root brings up an interface that is up
  /// already.
  func change(by request: Int32, named name: String, at entry: Pointer<UInt8>) -> Treatment {
    if request == Self.setFlags, UserCalls(call).credentials.can(.administerNetwork),
      let given = thread.read(Self.nameSize + 2, at: entry),
      let found = host.stack.interfaces.first(where: { given.starts(with: ($0.name + "\0").utf8) }),
      case let flags = Int32(given.integer(UInt16.self, at: Self.nameSize)),
      flags & 1 != 0, flags & ~found.flags == 0
    {
      return .answer(0)
    }
    return deny("ioctl \(name)", needing: .administerNetwork, with: EPERM)
  }

  private func value(for request: Request, of interface: Interface) -> [UInt8]? {
    let named = { (address: UInt32) in
      Endpoint(address: address, port: 0).socketAddress(in: AF_INET)
    }
    return switch request {
    case .name: Array(interface.name.utf8) + [0]
    case .flags: [UInt8](integer: UInt16(truncatingIfNeeded: interface.flags))
    case .address, .peer, .list: named(interface.address)
    case .broadcast: named(interface.broadcast)
    case .mask: named(interface.mask)
    case .metric: [UInt8](words: [0])
    case .largestPacket: [UInt8](integer: interface.largestPacket)
    case .hardwareAddress: [UInt8](integer: interface.hardwareType) + interface.hardwareAddress
    case .index: [UInt8](integer: interface.index)
    case .queueLength: [UInt8](integer: Interface.queueLength)
    case .map: [UInt8](repeating: 0, count: Self.entrySize - Self.nameSize)
    case .driver: nil
    }
  }

  /// Handles `SIOCGIFCONF`, which lists the interfaces; without a buffer it returns only the size that one needs.
  private func list(into head: Pointer<UInt8>) -> Treatment {
    guard let given = thread.read(16, at: head) else { return .failure(EFAULT) }
    let buffer = Pointer<UInt8>(given.integer(Int.self, at: 8))
    let room: Int = buffer.isNull ? .max : max(0, Int(given.integer(Int32.self)))
    let entries: [UInt8] = host.stack.interfaces.prefix(room / Self.entrySize).flatMap {
      interface -> [UInt8] in
      let name: [UInt8] = Array(interface.name.utf8).padded(to: Self.nameSize)
      return (name + (value(for: .list, of: interface) ?? [])).padded(to: Self.entrySize)
    }
    thread.write(Int32(entries.count), to: head.cast())
    return answer(0, writingAll: entries, to: buffer)
  }
}
#endif
