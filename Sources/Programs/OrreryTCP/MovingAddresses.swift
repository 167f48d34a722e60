#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The further addresses of a node's `eth0`, and its ARP cache of those of the others.
///
/// A node announces its own by gratuitous ARP when it gets one, and then at intervals, which stands for the
/// look-ups of those who have missed that. So each side of a partition may have its own holder of an address.
package struct MovingAddresses {
  typealias Own = (address: UInt32, prefixLength: UInt8, label: [UInt8]?)

  fileprivate static let interval: Int64 = 2_000_000_000
  private static let most: Int = 64

  private(set) var own: [Own] = []
  /// All that it has ever had or heard of, with the last other node to announce each.
  fileprivate var known: [UInt32: Int?] = [:]
  fileprivate(set) var nextAnnouncement: Int64?

  var isUsed: Bool { !known.isEmpty }

  func has(_ address: UInt32) -> Bool { own.contains { $0.address == address } }

  func holder(of address: UInt32, seenFrom place: Int) -> Int? {
    has(address) ? place : known[address].flatMap(\.self)
  }

  /// Returns an errno.
  mutating func add(_ new: Own, replacing: Bool) -> Int32 {
    guard !has(new.address) else { return replacing ? 0 : EEXIST }
    guard own.count < Self.most else { return ENOBUFS }
    own.append(new)
    known[new.address] = .some(nil)
    announce()
    return 0
  }

  mutating func remove(_ address: UInt32) -> Int32 {
    guard has(address) else { return EADDRNOTAVAIL }
    own.removeAll { $0.address == address }
    return 0
  }

  package mutating func announce() { if !own.isEmpty { nextAnnouncement = 0 } }

  /// They end with the network namespace of the node's program.
  package mutating func dropOwn() { (own, nextAnnouncement) = ([], nil) }
}

extension NetworkStack {
  /// Whether a node could add an address: it is none that the simulated network gives a meaning.
  func mayAdd(_ address: UInt32) -> Bool {
    let endpoint: Endpoint = Endpoint(address: address, port: 0)
    return address >> 24 != 0 && address != Interface.gateway && !endpoint.isLoopback
      && !endpoint.isMulticast
      && !endpoint.isBroadcast && endpoint.node ?? .max >= nodeCount
  }

  func announceAddresses() {
    guard addresses.nextAnnouncement ?? .max <= now else { return }
    addresses.nextAnnouncement = addresses.own.isEmpty ? nil : now + MovingAddresses.interval
    for (address, _, _) in addresses.own {
      var source: Endpoint = Endpoint(address: address, port: 0)
      source.holder = place
      outbox += otherNodes.map { Segment(kind: .announcement, source: source, destination: $0) }
    }
  }

  var otherNodes: [Endpoint] {
    (0..<nodeCount).filter { $0 != place }.map {
      Endpoint(address: Endpoint.address(ofNode: $0), port: 0)
    }
  }

  /// A segment as it leaves now; nil if its source has moved away, or nobody is known to have its destination.
  func addressed(_ segment: Segment) -> Segment? {
    var new: Segment = segment
    if addresses.known[segment.source.address] != nil {
      guard addresses.has(segment.source.address) else { return nil }
      new.source.holder = place
    }
    guard addresses.known[segment.destination.address] != nil else { return new }
    new.destination.holder = addresses.holder(of: segment.destination.address, seenFrom: place)
    return new.destination.holder == nil ? nil : new
  }

  /// False for a segment to an address that has moved away, and for one that is neither of TCP nor of UDP.
  func admits(_ segment: Segment) -> Bool {
    let source: Endpoint = segment.source
    if let holder = source.holder, holder != place, mayAdd(source.address) {
      // Linux learns from the ARP request that precedes a first packet.
      if segment.kind == .announcement || addresses.known[source.address] == nil {
        addresses.known[source.address] = holder
      }
    }
    let target: UInt32 = segment.destination.address
    guard addresses.known[target] == nil || addresses.has(target) else { return false }
    if segment.kind == .raw { deliver(raw: segment) }
    return segment.kind.hasPorts
  }
}
#endif
