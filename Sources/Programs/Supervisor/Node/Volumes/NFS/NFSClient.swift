#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// A round trip to an NFS server, which is repeated for as long as a call waits for it, as on a hard mount.
final class NFSRequest {
  fileprivate let number: Int
  fileprivate let operation: String
  fileprivate var due: Int64
  fileprivate var timeout: Int64 = 200_000_000
  fileprivate(set) var isAnswered: Bool = false

  fileprivate init(number: Int, operation: String, due: Int64) {
    (self.number, self.operation, self.due) = (number, operation, due)
  }
}

/// One node's side of an NFS mount: its requests, the renewal of its lease, and its cache of names.
final class NFSClient {
  /// What a look-up has found; nil for a missing name.
  typealias Lookup = (name: String, status: stat?, expiry: Int64)

  private struct Pending { weak var request: NFSRequest? }

  private static let port: UInt16 = 700
  private static let longestTimeout: Int64 = 3_200_000_000
  private static let mostLookups: Int = 256

  let server: NFSServer
  private let randomness: Randomness
  private var count: UInt64 = 0
  private var pending: [Pending] = []
  private var lastSent: Int64 = 0
  private var lookups: [Lookup] = []

  init(of server: NFSServer, seed: UInt64) {
    self.server = server
    randomness = Randomness(seed: seed)
  }

  private func draw() -> Draw {
    count += 1
    return randomness.draw(.nodeChoice, UInt64(NFSServer.port), count)
  }

  /// Until when something that is cached now is trusted; Linux doubles that time while a file stays the same.
  func expiry(after now: Int64) -> Int64 {
    now + server.export.attributeTimeout >> Int64(draw().below(6))
  }

  /// The request first leaves at a time.
  func ask(_ operation: String, at time: Int64) -> NFSRequest {
    let request: NFSRequest = NFSRequest(
      number: Int(draw().bits >> 1), operation: operation, due: time)
    pending.append(Pending(request: request))
    return request
  }

  func takeSegments(ofNode node: Int, at now: Int64) -> [Segment] {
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

  /// So often that a few lost messages cost no lock.
  private func renewal(ofNode node: Int) -> Int64 {
    server.locks.hasAny(ofNode: node) ? lastSent + server.export.lease / 8 : .max
  }

  func deadline(ofNode node: Int) -> Int64 {
    pending.compactMap(\.request).reduce(renewal(ofNode: node)) {
      $1.isAnswered ? $0 : min($0, $1.due)
    }
  }

  /// False if no call waits for it.
  func take(answer: Segment) -> Bool {
    let request: NFSRequest? = pending.compactMap(\.request).first { $0.number == answer.sequence }
    request?.isAnswered = true
    return request != nil
  }

  func lookup(of name: String, at now: Int64) -> Lookup? {
    lookups.last { $0.name == name && $0.expiry > now }
  }

  func remember(_ name: String, as status: stat?, at now: Int64) {
    lookups.removeAll { $0.name == name || $0.expiry <= now }
    lookups = lookups.suffix(Self.mostLookups) + [(name, status, expiry(after: now))]
  }

  /// Forgets a name and all below it, and with its folder what lies beside it too.
  func forget(_ name: String, withFolder: Bool) {
    let top: String = withFolder ? FileTree.folder(of: name) : name
    lookups.removeAll { $0.name.isPath(within: top) }
  }

  func forgetAll() { lookups = [] }
}
#endif
