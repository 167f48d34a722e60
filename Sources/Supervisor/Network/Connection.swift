#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// One end of a TCP connection, with Linux's default timeouts.
///
/// It has sequence numbers, acknowledgements, retransmission and flow control, so that the loss, duplication
/// and reordering of segments become delay. It has no congestion control and no TIME_WAIT.
final class Connection {
  enum State {
    case synSent, synReceived, established, closed
  }

  /// The size of each of its two buffers.
  static let capacity: Int = 1 << 20
  private static let largestPayload: Int = 65_000
  private static let second: Int64 = 1_000_000_000
  private static let ackDelay: Int64 = 40_000_000

  let local: Endpoint
  let remote: Endpoint
  let token: UInt32
  /// The token of the passive end; zero until the active one has heard it.
  var acceptance: UInt32 = 0
  var options: SocketOptions
  private(set) var state: State
  /// What `SO_ERROR` or the next call reports.
  var error: Int32 = 0
  /// Counts the occasions on which Linux would wake a waiter; edge-triggered epoll compares it.
  private(set) var changes: Int = 0
  /// Whether the program has closed its socket.
  private(set) var isOrphan: Bool = false
  private(set) var isReadShut: Bool = false
  private(set) var isWriteShut: Bool = false
  private(set) var hasFin: Bool = false
  private(set) var incoming: ByteQueue = ByteQueue()
  /// From the first byte that is not acknowledged.
  private(set) var outgoing: ByteQueue = ByteQueue()

  private var acknowledged: Int = 0
  private var sent: Int = 0
  /// Where the bytes that the program has written end.
  private var written: Int = 0
  private var received: Int = 0
  /// The segments that have overtaken others.
  private var early: [Segment] = []
  /// Up to where the peer takes bytes, and up to where it has been told that we do.
  private var peerLimit: Int = capacity
  private var ownLimit: Int = capacity
  private var retry: (deadline: Int64, count: Int, since: Int64)?
  private var ackDeadline: Int64?
  private var lastHeard: Int64
  private var keepAliveCount: Int64 = 0
  private var lastProbe: Int64 = 0
  private var owesReset: Bool = false
  private var wasFull: Bool = false

  init(
    _ state: State, from local: Endpoint, to remote: Endpoint, token: UInt32,
    options: SocketOptions, at now: Int64
  ) {
    (self.state, self.local, self.remote, self.token) = (state, local, remote, token)
    (self.options, lastHeard) = (options, now)
  }

  var isLocal: Bool { remote.isLoopback || remote.address == local.address }
  var room: Int { Self.capacity - outgoing.count }
  var isWritable: Bool { room >= Self.capacity / 3 }
  private var isAllAcknowledged: Bool { acknowledged == written + (isWriteShut ? 1 : 0) }

  /// When `transmit` has something to do without further input.
  var deadline: Int64? {
    guard state != .closed else { return nil }
    let other: Int64? = retry?.deadline ?? idleDeadline
    return ackDeadline.map { min($0, other ?? .max) } ?? other
  }

  /// When an orphan gives up waiting for the peer's FIN, or the next keep-alive probe is due.
  private var idleDeadline: Int64? {
    guard !isOrphan else { return lastHeard + 60 * Self.second }
    return options.keepAlive.map {
      keepAliveCount == 0 ? lastHeard + $0.idle : lastProbe + $0.interval
    }
  }

  /// Takes as many bytes as fit.
  func write(_ bytes: [UInt8], wantsMore: Bool) {
    precondition(bytes.count <= room && !isWriteShut)
    outgoing.append(bytes[...])
    written += bytes.count
    wasFull = wasFull || wantsMore || !isWritable
  }

  func consume(_ count: Int) {
    incoming.removeFirst(count)
    if received + Self.capacity - incoming.count - ownLimit >= Self.capacity / 2 { ackDeadline = 0 }
  }

  func shutDown(reading: Bool, writing: Bool) {
    (isReadShut, isWriteShut) = (isReadShut || reading, isWriteShut || writing)
    changes += 1
  }

  /// The last descriptor is closed: a FIN follows the data, unless some is unread or the linger time is zero.
  func close(at now: Int64) {
    (isOrphan, lastHeard) = (true, now)
    guard state == .established, incoming.isEmpty, !options.resetsOnClose else { return abort() }
    isWriteShut = true
  }

  func abort() {
    owesReset = state != .closed && state != .synSent
    end(with: ECONNRESET)
  }

  func end(with error: Int32) {
    guard state != .closed else { return }
    (state, self.error, outgoing, early) = (.closed, error, ByteQueue(), [])
    changes += 1
  }

  func receive(_ segment: Segment, at now: Int64) {
    guard state != .closed else { return }
    (lastHeard, keepAliveCount) = (now, 0)
    switch (segment.kind, state) {
    case (.reset, .synSent): return end(with: ECONNREFUSED)
    // One that has overtaken data is challenged, as RFC 5961 asks.
    case (.reset, _) where segment.sequence > received: return ackDeadline = 0
    case (.reset, _): return end(with: !hasFin ? ECONNRESET : isWriteShut ? 0 : EPIPE)
    case (.syn, .synReceived): return retry = nil
    case (.syn, _): return
    case (_, .synSent), (_, .synReceived):
      (state, retry, acceptance) = (.established, nil, segment.acceptance)
      changes += 1
    default: break
    }
    takeAcknowledgement(of: segment, at: now)
    if segment.kind != .data { ackDeadline = 0 }
    guard segment.kind == .fin || !segment.payload.isEmpty else { return }
    guard !isOrphan || segment.payload.isEmpty || segment.sequence < received else {
      return abort()
    }
    let isInOrder: Bool = segment.sequence == received && early.isEmpty
    let isUrgent: Bool = !isInOrder || isLocal || segment.payload.count > 2_896
    ackDeadline = min(ackDeadline ?? .max, isUrgent ? 0 : now + Self.ackDelay)
    let isKnown: Bool = early.contains {
      $0.sequence == segment.sequence && $0.payload.count >= segment.payload.count
    }
    if !isKnown { early.append(segment) }
    reassemble()
  }

  private func takeAcknowledgement(of segment: Segment, at now: Int64) {
    let limit: Int = segment.acknowledged + segment.window
    let wasClosed: Bool = peerLimit <= acknowledged
    // A peer that answers probes of its closed window is alive.
    if wasClosed, let old = retry {
      retry = limit > peerLimit ? nil : (old.deadline, min(old.count, 9), now)
    }
    peerLimit = max(peerLimit, limit)
    guard segment.acknowledged > acknowledged else { return }
    outgoing.removeFirst(min(segment.acknowledged - acknowledged, outgoing.count))
    (acknowledged, sent, retry) = (segment.acknowledged, max(sent, segment.acknowledged), nil)
    guard wasFull, isWritable else { return }
    wasFull = false
    changes += 1
  }

  private func reassemble() {
    while let place = early.firstIndex(where: { $0.sequence <= received }) {
      let segment: Segment = early.remove(at: place)
      let fresh: ArraySlice<UInt8> = segment.payload.dropFirst(received - segment.sequence)
      guard !hasFin, segment.kind == .fin || !fresh.isEmpty else { continue }
      incoming.append(fresh)
      hasFin = segment.kind == .fin
      received += hasFin ? 1 : fresh.count
      changes += 1
    }
  }

  /// Adds the segments that are due; `split` says how many of some bytes go into the next one.
  func transmit(at now: Int64, into segments: inout [Segment], split: (Int) -> Int) {
    let before: Int = segments.count
    let isProbing: Bool = expire(at: now)
    switch state {
    case .closed:
      if owesReset { segments.append(segment(.reset)) }
      owesReset = false
      return
    case .synSent, .synReceived:
      if retry == nil || isProbing { segments.append(segment(state == .synSent ? .syn : .synAck)) }
      retry = retry ?? (now + Self.second, 0, now)
      return
    case .established: transmitData(into: &segments, split: split)
    }
    if segments.count == before, isProbing || ackDeadline ?? .max <= now {
      segments.append(segment(isProbing ? .probe : .data))
    }
    if !isAllAcknowledged, retry == nil { retry = (now + Self.second / 5, 0, now) }
    if hasFin, isWriteShut, isAllAcknowledged { end(with: 0) }
  }

  private func transmitData(into segments: inout [Segment], split: (Int) -> Int) {
    while sent < min(written, peerLimit) {
      var next: Segment = segment(.data)
      let count: Int = split(min(min(written, peerLimit) - sent, Self.largestPayload))
      next.payload = outgoing.bytes(from: sent - acknowledged, atMost: count)
      segments.append(next)
      sent += count
    }
    guard isWriteShut, sent == written else { return }
    segments.append(segment(.fin))
    sent += 1
  }

  /// Lets the timer act that is due; returns whether something is to be sent again, or a probe.
  private func expire(at now: Int64) -> Bool {
    guard state != .closed, retry?.deadline ?? idleDeadline ?? .max <= now else { return false }
    guard let (_, count, since) = retry else {
      (keepAliveCount, lastProbe) = (keepAliveCount + 1, now)
      if isOrphan || keepAliveCount > options.keepAlive?.count ?? 0 {
        abort()
        error = ETIMEDOUT
      }
      return true
    }
    let (first, most): (Int64, Int) =
      state == .established ? (Self.second / 5, isOrphan ? 8 : 15) : (Self.second, 6)
    let limit: Int64 = options.userTimeout.map { since + $0 } ?? .max
    guard count < most, now < limit else {
      end(with: ETIMEDOUT)
      return false
    }
    retry = (min(now + min(first << Int64(count + 1), 120 * Self.second), limit), count + 1, since)
    sent = acknowledged
    return true
  }

  /// Every segment acknowledges all that has arrived.
  private func segment(_ kind: Segment.Kind) -> Segment {
    let window: Int = max(0, Self.capacity - incoming.count)
    (ackDeadline, ownLimit) = (nil, received + window)
    return Segment(
      kind: kind, source: local, destination: remote, connection: token, acceptance: acceptance,
      sequence: sent,
      acknowledged: received, window: window)
  }
}
#endif
