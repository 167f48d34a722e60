#if os(Linux)
import OrreryLinux

/// A network interface of a node; it has those of a container on a network without IPv6.
package struct Interface {
  /// The address of the default route's gateway, which no node has and which forwards nothing.
  static let gateway: UInt32 = 0x0a00_00fe
  package static let queueLength: Int32 = 1_000

  package let name: String
  package let index: Int32
  package let address: UInt32
  let prefixLength: UInt8

  var isLoopback: Bool { index == 1 }
  package var mask: UInt32 { .max << (32 - UInt32(prefixLength)) }
  package var broadcast: UInt32 { isLoopback ? 0 : address | ~mask }
  package var largestPacket: Int32 { isLoopback ? 65_536 : 1_500 }
  /// `ARPHRD_LOOPBACK` or `ARPHRD_ETHER`.
  package var hardwareType: UInt16 { isLoopback ? 772 : 1 }
  /// `IFF_UP`, `IFF_RUNNING` and `IFF_LOWER_UP`, with `IFF_LOOPBACK`, or `IFF_BROADCAST` and `IFF_MULTICAST`.
  package var flags: Int32 { 0x1_0041 | (isLoopback ? 0x8 : 0x1002) }

  /// Like Docker, we derive it from the IP address.
  package var hardwareAddress: [UInt8] {
    isLoopback ? [0, 0, 0, 0, 0, 0] : [0x02, 0x42] + [UInt8](integer: address.bigEndian)
  }
}

/// What has passed the interfaces of a node.
struct Traffic {
  struct Count {
    private(set) var packets: Int = 0
    private(set) var bytes: Int = 0

    /// Counts a segment with the headers of Ethernet, IP, and UDP or TCP.
    mutating func add(_ segment: Segment) {
      packets += 1
      bytes += segment.payload.count + (segment.kind == .datagram ? 42 : 66)
    }
  }

  var looped: Count = Count()
  var received: Count = Count()
  var sent: Count = Count()

  func counts(of interface: Interface) -> (received: Count, sent: Count) {
    interface.isLoopback ? (looped, looped) : (received, sent)
  }
}

extension NetworkStack {
  var loopback: Interface {
    Interface(name: "lo", index: 1, address: Endpoint.loopback, prefixLength: 8)
  }

  var ethernet: Interface { Interface(name: "eth0", index: 2, address: address, prefixLength: 16) }
  package var interfaces: [Interface] { [loopback, ethernet] }
}
#endif
