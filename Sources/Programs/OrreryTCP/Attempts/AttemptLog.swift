import OrreryCapture

/// An HTTP error that a proxy passes on in TLS, where only the program of its client can read it.
package struct HiddenError: Hashable, Sendable {
  /// The places of the two nodes.
  package let client: Int
  let proxy: Int?
  let name: String
}

/// What an `AttemptLog` remembers of a connection.
struct ConnectionUse {
  var attempt: Attempt?
  /// When its handshake ended.
  var opening: Int64?
  /// Nil until its client has sent something.
  var isEncrypted: Bool?
  var hasEnded: Bool = false
}

#if os(Linux)
/// Follows the attempts of a node's programs, to find retry storms and disruptions; it changes nothing.
package final class AttemptLog {
  /// The longest time between two attempts that is no pause; the supervisor slows a storm down.
  private static let gap: (usual: Int64, slowed: Int64) = (2_000_000, 100_000_000)
  /// A connection that its peer closes sooner has served one request.
  private static let shortLife: Int64 = 500_000_000
  private static let kept: (request: Int, reply: Int, attempts: Int) = (128, 512, 64)
  private static let handshakeOfTLS: UInt8 = 22

  package var disruptions: Disruptions = Disruptions()
  /// What the host has yet to take.
  package var storm: RetryChain?
  package var hiddenErrors: [HiddenError] = []
  /// Until when the supervisor may hold a thread back for its failures.
  package var slowedUntil: Int64 = 0
  /// The attempts that have ended in a failure or after one, and that no other has followed.
  private var ended: [Attempt] = []
  private var expectedErrors: [HiddenError] = []
  /// The two ends of the last request that it has served, if that was in TLS.
  private var served: (client: Int?, proxy: Int?)

  /// Notes new work from outside, so that the next attempt is no retry.
  package func noteDemand() {
    ended.removeAll { $0.chain == nil }
    for attempt in ended { attempt.chain?.weaken() }
  }

  package func expect(_ error: HiddenError) {
    expectedErrors = expectedErrors.suffix(Self.kept.attempts) + [error]
  }

  private func begin(at target: Attempt.Target, now: Int64) -> Attempt {
    var best: Int?
    for (place, attempt) in ended.enumerated() {
      let isSlowed: Bool = now < slowedUntil || attempt.chain?.isStorm == true
      guard now - (attempt.end ?? 0) <= (isSlowed ? Self.gap.slowed : Self.gap.usual) else {
        continue
      }
      let longest: Int = best.flatMap { ended[$0].chain?.failures } ?? 0
      if attempt.chain?.failures ?? 0 >= longest { best = place }
    }
    let previous: Attempt? = best.map { ended.remove(at: $0) }
    let chain: RetryChain? = previous.flatMap { RetryChain(after: $0) }
    if previous?.error != nil, chain?.isStorm == true { storm = chain }
    ended.removeAll { now - ($0.end ?? 0) > Self.gap.slowed }
    return Attempt(at: target, start: now, following: chain)
  }

  private func finish(_ attempt: Attempt, at time: Int64) {
    attempt.end = time
    guard !attempt.isOffered, attempt.error != nil || attempt.chain != nil else { return }
    attempt.isOffered = true
    if ended.count == Self.kept.attempts { ended.removeFirst() }
    ended.append(attempt)
  }

  /// Notes an attempt that ends at once.
  func note(_ target: Attempt.Target, error: String?, at now: Int64) {
    let attempt: Attempt = begin(at: target, now: now)
    attempt.error = error
    finish(attempt, at: now)
  }

  /// A lookup asks for several types of record, of which the IPv4 address stands for all.
  func note(answerToLookup answer: [UInt8], at now: Int64) {
    guard let (name, end) = Resolver.question(in: answer), answer[end - 3] == 1 else { return }
    let code: UInt8 = answer[3] & 15
    if code == 2 { disruptions.note(at: now) }
    note(.name(name), error: code == 0 ? nil : code == 3 ? "NXDOMAIN" : "SERVFAIL", at: now)
  }

  func noteConnect(of connection: Connection, at now: Int64) {
    guard !connection.remote.isOfService else { return }
    connection.dialogue.use.attempt = begin(at: .server(connection.remote), now: now)
  }

  package func note(writing bytes: [UInt8], to connection: Connection, at now: Int64) {
    guard var attempt = connection.dialogue.use.attempt, let first = bytes.first else { return }
    let isEncrypted: Bool = connection.dialogue.use.isEncrypted ?? (first == Self.handshakeOfTLS)
    connection.dialogue.use.isEncrypted = isEncrypted
    if attempt.end != nil {
      attempt = begin(at: attempt.target, now: now)
      connection.dialogue.use.attempt = attempt
    } else if attempt.request.isEmpty, now - connection.lastHeard > Self.gap.usual,
      attempt.chain?.isStorm == false
    {
      // It has reconnected at once, and paused before its request.
      attempt.chain?.weaken()
    }
    guard attempt.request.isEmpty || isEncrypted else { return }
    attempt.request = Array(bytes.prefix(Self.kept.request))
    attempt.asker = served.client
  }

  package func note(reading bytes: [UInt8], from connection: Connection) {
    guard !connection.dialogue.isServer else { return note(request: bytes, on: connection) }
    guard let attempt = connection.dialogue.use.attempt else { return }
    defer { finish(attempt, at: connection.lastData.received) }
    guard attempt.error == nil else { return }
    let room: Int = Self.kept.reply - attempt.reply.count
    attempt.reply += bytes.prefix(room)
    if connection.dialogue.use.isEncrypted == true {
      let place: Int? = expectedErrors.firstIndex { $0.proxy == connection.remote.node }
      attempt.error = place.map { expectedErrors.remove(at: $0).name }
    } else if room > 0, let error = ReplyError(startOf: attempt.reply[...]), error.kind == .failure
    {
      attempt.error = error.name
      // The errors of databases, such as conflicts, also come without any fault.
      guard error.httpStatus != nil else { return }
    }
    guard let error = attempt.error else { return }
    disruptions.note(at: connection.lastData.received)
    guard let client = attempt.asker, connection.isLocal else { return }
    hiddenErrors.append(HiddenError(client: client, proxy: served.proxy, name: error))
  }

  private func note(request bytes: [UInt8], on connection: Connection) {
    if !ended.isEmpty { noteDemand() }
    guard !connection.isLocal else { return }
    let isEncrypted: Bool =
      connection.dialogue.use.isEncrypted ?? (bytes.first == Self.handshakeOfTLS)
    connection.dialogue.use.isEncrypted = isEncrypted
    served = (isEncrypted ? connection.remote.node : nil, connection.local.node)
  }

  /// Called whenever a connection may have been established or ended, by either side.
  func follow(_ connection: Connection, at now: Int64) {
    let use: ConnectionUse = connection.dialogue.use
    guard !use.hasEnded, !connection.local.isOfService, !connection.remote.isOfService else {
      return
    }
    if use.opening == nil, connection.state == .established {
      connection.dialogue.use.opening = now
      if use.attempt != nil { disruptions.note(connectionTo: connection.remote, at: now) }
    }
    guard connection.state == .closed || connection.hasFin || connection.isOrphan else { return }
    connection.dialogue.use.hasEnded = true
    let isByPeer: Bool = !connection.isOrphan && !connection.closesFirst
    var isLoss: Bool = isByPeer && now - (use.opening ?? now) >= Self.shortLife
    if let attempt = use.attempt, attempt.end == nil, connection.incoming.isEmpty {
      // A program that closes after a long wait has timed out.
      isLoss = isByPeer || now - attempt.start >= Self.shortLife
      let how: String = use.opening == nil ? "refused" : connection.hasFin ? "closed" : "reset"
      if isByPeer { attempt.error = "connection \(how)" }
      finish(attempt, at: now)
    } else if isByPeer, use.attempt?.end != nil {
      // A reply may end with its connection.
      use.attempt?.end = now
    }
    guard isLoss, !connection.isLocal else { return }
    guard use.attempt != nil else { return disruptions.note(at: now) }
    disruptions.note(lossOf: connection.remote, wasConnected: use.opening != nil, at: now)
  }
}
#endif
