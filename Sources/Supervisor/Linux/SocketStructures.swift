#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `sockaddr_in`; every other address begins with its family too.
struct SocketAddress: BitwiseCopyable {
  let family: UInt16
  /// In network byte order, like the address; the path of a `sockaddr_un` begins here.
  let port: UInt16
  let address: UInt32
  var padding: (UInt32, UInt32) = (0, 0)

  init(_ endpoint: Endpoint) {
    (family, port, address) = (UInt16(AF_INET), endpoint.port.bigEndian, endpoint.address.bigEndian)
  }

  /// Nil for any other family.
  var endpoint: Endpoint? {
    family == AF_INET ? Endpoint(address: address.bigEndian, port: port.bigEndian) : nil
  }
}

/// Where a call returns an address, and the room for it, which it replaces by the address's length.
struct AddressBuffer {
  let address: Pointer<SocketAddress>
  let length: Pointer<UInt32>

  init(_ address: Pointer<SocketAddress>, length: Pointer<UInt32>) {
    (self.address, self.length) = (address, length)
  }

  /// Writes as much of an address as there is room for; nothing to a null pointer.
  @discardableResult
  func fill(with endpoint: Endpoint, in thread: TracedThread) -> Bool {
    guard !address.isNull, let room = thread.read(length) else { return false }
    let bytes: [UInt8] = withUnsafeBytes(of: SocketAddress(endpoint)) {
      Array($0.prefix(Int(room)))
    }
    return thread.write(all: bytes, to: address.cast())
      && thread.write(UInt32(MemoryLayout<SocketAddress>.size), to: length)
  }
}

/// `msghdr`.
struct MessageHeader: BitwiseCopyable {
  let name: Pointer<SocketAddress>
  let nameLength: UInt32
  let padding: UInt32
  let vectors: Pointer<IOVector>
  let vectorCount: Int
  let control: Pointer<UInt8>
  var controlLength: Int
  var flags: Int32
  let lastPadding: UInt32
}

/// `ucred`.
struct PeerCredentials: BitwiseCopyable {
  let process: pid_t
  let user: uid_t
  let group: gid_t
}
#endif
