#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// One end of a TCP connection, with Linux's default timeouts and buffers.
///
/// It has sequence numbers, acknowledgements, retransmission and flow control, so that the loss, duplication
/// and reordering of segments become delay.
package final class Connection {
  package enum State {
    case synSent, synReceived, established, closed
  }

  static let second: Int64 = 1_000_000_000
  static let ackDelay: Int64 = 40_000_000

  package let local: Endpoint
  package let remote: Endpoint
  package let isLocal: Bool
  /// Whether a listener has accepted this end.
  package var isAccepted: Bool { dialogue.isServer }
  /// The address of loopback to which the program connected, if that is a published port.
  package var published: Endpoint?
  let token: UInt32
  /// That of its socket; one of IPv6 may have addresses of IPv4.
  var family: Int32 = AF_INET
  /// The token of the passive end; zero until the active one has heard it.
  var acceptance: UInt32 = 0
  package var options: SocketOptions { didSet { noteRoom() } }
  package private(set) var state: State
  /// What `SO_ERROR` or the next call reports.
  var error: Int32 = 0 { didSet { if error == 0, oldValue != 0 { noteReport() } } }
  private(set) var wakeUps: WakeUps = WakeUps()
  /// Whether the program has closed its socket.
  private(set) var isOrphan: Bool = false
  private(set) var isReadShut: Bool = false
  package private(set) var isWriteShut: Bool = false
  /// Whether its writing ended before the peer's FIN came.
  private(set) var closesFirst: Bool = false
  /// Whether it has closed in such a way that Linux keeps its port for a while.
  private(set) var entersTimeWait: Bool = false
  private(set) var inflow: Inflow = Inflow()
  /// From the first byte that is not acknowledged.
  package private(set) var outgoing: ByteQueue = ByteQueue()
  private(set) var flight: Flight
  private(set) var retry: RetryTimer?
  private(set) var lastHeard: Int64
  private(set) var lastData: (sent: Int64, received: Int64)
  var dialogue: Dialogue
  var proxy: HTTPProxy?
  var urgency: Urgency = Urgency()
  private(set) var acknowledged: Int = 0

  private(set) var sent: Int = 0
  /// Where the bytes that the program has written end.
  private(set) var written: Int = 0
  /// Up to where the peer takes bytes.
  private var peerLimit: Int = 0
  /// What the peer has been told: what has arrived, and up to where we take bytes.
  private var told: (received: Int, limit: Int) = (0, 0)
  private(set) var ackDeadline: Int64 = .max
  /// When the program closed it, or the peer last acknowledged something new.
  private(set) var lastProgress: Int64 = 0
  private(set) var keepAliveCount: Int64 = 0
  private(set) var lastProbe: Int64 = 0
  /// Whether the program has asked how much there is to read, and so may rely on getting that much.
  package var isMeasured: Bool = false
  private var owesReset: Bool = false
  private var wasFull: Bool = false

  init(
    _ state: State, from local: Endpoint, to remote: Endpoint, token: UInt32,
    options: SocketOptions, at now: Int64
  ) {
    self.state = state
    self.local = local
    self.remote = remote
    self.token = token
    isLocal = remote.isLoopback || remote.address == local.address
    self.options = options
    lastHeard = now
    lastData = (now, now)
    flight = Flight(packet: isLocal ? 65_483 : 1_448)
    dialogue = Dialogue(isServer: state == .synReceived)
  }

  /// Takes as many bytes as fit.
  package func write(_ bytes: [UInt8], wantsMore: Bool) {
    precondition(bytes.count <= room && !isWriteShut)
    if let proxy { proxy.send(bytes) } else { enqueue(bytes) }
    wasFull = wasFull || wantsMore || !isWritable
  }

  func enqueue(_ bytes: [UInt8]) {
    if hasDialogue { dialogue.write(bytes, at: written) }
    outgoing.append(bytes[...])
    written += bytes.count
  }

  /// Lets the program read what the proxy has passed.
  func admit(_ bytes: ArraySlice<UInt8>) {
    inflow.bytes.append(bytes)
    if !bytes.isEmpty { wakeUps.input += 1 }
  }

  /// Takes back what the program has not read yet.
  func withdrawInput() -> [UInt8] { inflow.bytes.take(after: 0) }

  /// Wakes the reader as if more bytes had arrived.
  func announceInput() { wakeUps.input += 1 }

  /// Removes what the program has read, and tells the peer if its window can double.
  package func consume(_ count: Int, at now: Int64) {
    if hasDialogue { dialogue.read(count, of: incoming, at: now) }
    inflow.consume(count, at: now, roundTrip: flight.roundTrip.smoothed)
    let (free, left): (Int, Int) = (capacity - incoming.count, told.limit - inflow.received)
    if free - left >= max(left, min(capacity / 2, 65_536)) { ackDeadline = 0 }
  }

  /// Tells it the bytes per second of its link; nil for an unlimited one.
  func pace(at rate: Int64?) { flight.rate = rate }

  private func noteRoom() {
    if wasFull, isWritable { wakeUps.output += 1 }
    wasFull = !isWritable
  }

  package func shutDown(reading: Bool, writing: Bool) {
    if writing, !isWriteShut {
      isWriteShut = true
      closesFirst = !hasFin
    }
    isReadShut = isReadShut || reading
    wakeUps.state += 1
  }

  /// The last descriptor is closed: a FIN follows the data, unless some is unread or the linger time is zero.
  func close(at now: Int64) {
    isOrphan = true
    noteEnd(with: 0)
    lastProgress = now
    let isOrderly: Bool = incoming.isEmpty && !options.resetsOnClose || proxy?.hasEnded == true
    guard state == .established, isOrderly else { return abort() }
    if !isWriteShut {
      isWriteShut = true
      closesFirst = !hasFin
    }
  }

  package func abort() {
    owesReset = state != .closed && state != .synSent
    end(with: ECONNRESET)
  }

  private func end(with error: Int32) {
    guard state != .closed else { return }
    state = .closed
    self.error = error
    noteEnd(with: error)
    outgoing = ByteQueue()
    wakeUps.state += 1
  }

  func receive(_ segment: Segment, at now: Int64) {
    guard state != .closed else { return }
    lastHeard = now
    keepAliveCount = 0
    switch (segment.kind, state) {
    case (.reset, .synSent): return end(with: ECONNREFUSED)
    // One that has overtaken data is challenged, as RFC 5961 asks.
    case (.reset, _) where segment.sequence > inflow.received: return ackDeadline = 0
    case (.reset, _): return end(with: !hasFin ? ECONNRESET : isWriteShut ? 0 : EPIPE)
    case (.syn, .synReceived): return retry = nil
    case (.syn, _): return
    case (_, .synSent), (_, .synReceived):
      if let retry, retry.count == 0 { flight.roundTrip.add(now - retry.since) }
      state = .established
      noteHandshake()
      retry = nil
      acceptance = segment.acceptance
      wakeUps.state += 1
    default: break
    }
    takeAcknowledgement(of: segment, at: now)
    if segment.kind != .data { ackDeadline = 0 }
    guard !segment.range.isEmpty else { return }
    let before: Int = inflow.received
    let takesData: Bool = !isOrphan || proxy?.hasEnded == true
    guard takesData || segment.payload.isEmpty || segment.range.upperBound <= before else {
      return abort()
    }
    let (isInOrder, hadFin): (Bool, Bool) = (segment.sequence == before && !inflow.hasGap, hasFin)
    let unread: Int = incoming.count
    inflow.add(segment)
    if let proxy, !proxy.isForeign { proxy.receive(inflow.bytes.take(after: unread)) }
    lastData.received = now
    if inflow.received > before { wakeUps.input += 1 }
    if hasFin, !hadFin { wakeUps.state += 1 }
    let isUrgent: Bool =
      !isInOrder || isLocal || inflow.received - told.received > flight.window.packet
    ackDeadline = min(ackDeadline, isUrgent ? 0 : now + Self.ackDelay)
  }

  private func takeAcknowledgement(of segment: Segment, at now: Int64) {
    let limit: Int = segment.acknowledged + segment.window
    // The window opens, so its probes end.
    if limit > peerLimit, flight.pieces.isEmpty { retry = nil }
    peerLimit = max(peerLimit, limit)
    flight.takeAcknowledgement(of: segment, at: now)
    if segment.acknowledged > acknowledged {
      outgoing.removeFirst(min(segment.acknowledged - acknowledged, outgoing.count))
      acknowledged = segment.acknowledged
      retry = nil
      lastProgress = now
    }
    noteRoom()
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
      retry = retry ?? RetryTimer(after: Self.second, at: now)
      return
    case .established:
      if !isAllAcknowledged { transmitData(at: now, into: &segments, split: split) }
    }
    if segments.count == before, isProbing || ackDeadline <= now {
      segments.append(segment(isProbing ? .probe : .data))
    }
    guard hasFin, isWriteShut, sendsFin, isAllAcknowledged else { return }
    entersTimeWait = closesFirst
    end(with: 0)
  }

  private func transmitData(at now: Int64, into segments: inout [Segment], split: (Int) -> Int) {
    flight.expire(at: now)
    while let piece = flight.takeLost(before: written, at: now) {
      segments.append(segment(carrying: piece))
    }
    while case let count = flight.allowance(for: written - sent, within: peerLimit - sent),
      count > 0
    {
      let piece: Flight.Piece = flight.add(sent..<sent + split(count), at: now)
      segments.append(segment(carrying: piece))
      sent = piece.range.upperBound
    }
    if sendsFin, sent == written, !flight.isStalled {
      segments.append(segment(carrying: flight.add(sent..<sent + 1, at: now)))
      sent += 1
    }
    retry = retry ?? RetryTimer(after: flight.roundTrip.timeout, at: now)
  }

  /// Lets the timer act if it is due; returns whether something is to be sent again, or a probe.
  private func expire(at now: Int64) -> Bool {
    guard state != .closed, timerDeadline <= now else { return false }
    guard retry.map({ now < limit(of: $0) }) ?? !isOrphan else {
      end(with: ETIMEDOUT)
      return false
    }
    guard retry == nil else {
      retry?.backOff(at: now)
      flight.timeOut()
      return true
    }
    // The user timeout takes the place of the number of probes.
    let isOver: Bool =
      options.userTimeout.map { keepAliveCount > 0 && now - lastHeard >= $0 }
      ?? (keepAliveCount >= options.keepAlive?.count ?? 0)
    keepAliveCount = keepAliveCount + 1
    lastProbe = now
    if isOver {
      abort()
      error = ETIMEDOUT
    }
    return true
  }

  private func segment(carrying piece: Flight.Piece) -> Segment {
    let start: Int = piece.range.lowerBound
    var next: Segment = segment(start == written ? .fin : .data)
    next.sequence = start
    next.stamp = piece.stamp
    lastData.sent = piece.stamp
    next.payload = outgoing.bytes(from: start - acknowledged, atMost: piece.range.count)
    return next
  }

  /// Every segment acknowledges all that has arrived; a window that was offered is never taken back.
  private func segment(_ kind: Segment.Kind) -> Segment {
    let received: Int = inflow.received
    let window: Int = max(0, capacity - incoming.count, told.limit - received)
    ackDeadline = .max
    told = (received, received + window)
    return Segment(
      kind: kind, source: local, destination: remote, connection: token, acceptance: acceptance,
      sequence: sent, acknowledged: received, window: window, blocks: inflow.blocks,
      echo: inflow.echo, urgent: urgency.sent < acknowledged ? nil : urgency.sent)
  }
}
#endif
