#if os(Linux)
import Determinism
import OrreryBase
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// A round trip to an NFS server, which is repeated for as long as a call waits for it, as on a hard mount.
final class NFSRequest {
  fileprivate let number: Int
  fileprivate let operation: String
  fileprivate var due: RawInstant
  /// The nanoseconds until the request is sent again, which start at TCP's least retransmission timeout and double each
  /// time.
  fileprivate var timeout: RawDuration = 200_000_000
  fileprivate(set) var isAnswered: Bool = false

  fileprivate init(number: Int, operation: String, due: RawInstant) {
    (self.number, self.operation, self.due) = (number, operation, due)
  }
}

/// One node's side of an NFS mount: its requests, the renewal of its lease, and its cache of names.
final class NFSClient {
  /// A cached look-up of a name, with its `stat`, which is nil for a missing name, and when the entry expires.
  typealias Lookup = (name: String, status: stat?, expiry: RawInstant)

  private struct Pending { weak var request: NFSRequest? }

  private static let port: UInt16 = 700
  /// The most nanoseconds between two transmissions of a request, which bounds how late a client notices that its
  /// server is back.
  private static let longestTimeout: RawDuration = 3_200_000_000
  /// How many look-ups a client caches; the list is searched from end to end.
  private static let mostLookups: Int = 256

  /// The number of lifetimes from which a cache entry gets one at random: the mount's attribute timeout, its half, its
  /// quarter and so on.
  ///
  /// From 60 s they reach about Linux's least, 3 s.
  private static let timeoutSizes: UInt64 = 6
  /// How many times per lease period a client renews the lease on its locks, so that a few lost messages cost no lock.
  private static let renewalsPerLease: Int64 = 8

  let server: NFSServer
  private let randomness: Randomness
  private var count: UInt64 = 0
  private var pending: [Pending] = []
  private var lastSent: RawInstant = 0
  private var lookups: [Lookup] = []

  init(of server: NFSServer, seed: UInt64) {
    self.server = server
    randomness = Randomness(seed: seed)
  }

  private func draw() -> Draw {
    count += 1
    return randomness.draw(.nodeChoice, UInt64(NFSServer.port), count)
  }

  /// Returns a seeded random expiry for an entry that is cached now.
  ///
  /// The lifetime varies, since Linux doubles it while a file stays the same.
  func expiry(after now: RawInstant) -> RawInstant {
    now + server.export.attributeTimeout >> Int64(draw().below(Self.timeoutSizes))
  }

  /// Creates a request to the NFS server, which is first sent at a given time.
  func ask(_ operation: String, at time: RawInstant) -> NFSRequest {
    let request: NFSRequest = NFSRequest(
      number: Int(draw().bits >> 1), operation: operation, due: time)
    pending.append(Pending(request: request))
    return request
  }

  func takeSegments(ofNode node: Int, at now: RawInstant) -> [Segment] {
    pending.removeAll { $0.request?.isAnswered != false }
    var due: [NFSRequest] = pending.compactMap(\.request).filter { $0.due <= now }
    if due.isEmpty, renewal(ofNode: node) <= now {
      due = [NFSRequest(number: 0, operation: "renew", due: now)]
    }
    return due.map { request in
      (request.due, lastSent) = (now + request.timeout, now)
      request.timeout = min(2 * request.timeout, Self.longestTimeout)
      return Segment(
        ofKernel: "NFS \(request.operation)", numbered: request.number, from: (node, Self.port),
        to: (server.node, NFSServer.port))
    }
  }

  /// When the node next has to renew its lease; `max` if it holds no locks.
  private func renewal(ofNode node: Int) -> RawInstant {
    server.locks.hasAny(ofNode: node)
      ? lastSent + server.export.lease / Self.renewalsPerLease : .max
  }

  func deadline(ofNode node: Int) -> RawInstant {
    pending.compactMap(\.request).reduce(renewal(ofNode: node)) {
      $1.isAnswered ? $0 : min($0, $1.due)
    }
  }

  /// Marks the request that a segment answers as answered; returns false if no call waits for it.
  func take(answer: Segment) -> Bool {
    let request: NFSRequest? = pending.compactMap(\.request).first { $0.number == answer.sequence }
    request?.isAnswered = true
    return request != nil
  }

  func lookup(of name: String, at now: RawInstant) -> Lookup? {
    lookups.last { $0.name == name && $0.expiry > now }
  }

  func remember(_ name: String, as status: stat?, at now: RawInstant) {
    lookups.removeAll { $0.name == name || $0.expiry <= now }
    lookups = lookups.suffix(Self.mostLookups) + [(name, status, expiry(after: now))]
  }

  /// Drops the cached look-ups of a name and all below it, and with `withFolder` those of its whole folder.
  func forget(_ name: String, withFolder: Bool) {
    let top: String = withFolder ? FileTree.folder(of: name) : name
    lookups.removeAll { $0.name.isPath(within: top) }
  }

  func forgetAll() { lookups = [] }
}
#endif
