#if os(Linux)
import OrreryCapture
import OrreryLinux

/// Stands between a server's program and its end of one connection, and carries out the faults of HTTP there.
///
/// It works above TCP, so the wire has exactly what the client gets. Without a fault all bytes pass at once.
final class HTTPProxy {
  /// A request whose head is complete, and whose response is not.
  struct Request {
    /// Its start.
    var bytes: [UInt8]
    let isHead: Bool
    let isUpgrade: Bool
    let kind: RequestCensus.Kind
  }

  /// Bytes that wait until enough of their message has come to decide its fate.
  private struct Undecided {
    var bytes: [UInt8] = []
    let deadline: Int64
  }

  /// How long and how much of a message may wait for its rest, and how much of a request is searched for a text.
  private static let limits: (time: Int64, bytes: Int, text: Int) = (1_000_000_000, 4 << 20, 65_536)

  /// The ends as the client knows them, also behind a TLS terminator.
  let client: Endpoint
  let server: Endpoint
  unowned let connection: Connection
  private unowned let box: Middlebox
  private unowned let stack: NetworkStack
  private var request: HTTPFramer = HTTPFramer(isRequest: true)
  private var head: [UInt8] = []
  private var open: [Request] = []
  /// Nil between responses.
  private var response: HTTPFramer?
  private var inbound: Undecided?
  private var outbound: Undecided?
  /// What a delay holds back, and until when.
  private var delayed: [UInt8] = []
  private(set) var releaseTime: Int64?
  private(set) var isForeign: Bool = false
  /// When a fault ended the stream to the client; nothing passes in either direction then.
  private var endTime: Int64?
  private var lastWrite: Int64 = 0

  init(
    on connection: Connection, from client: Endpoint, to server: Endpoint, for box: Middlebox,
    in stack: NetworkStack
  ) {
    self.connection = connection
    self.client = client
    self.server = server
    self.box = box
    self.stack = stack
  }

  var hasEnded: Bool { endTime != nil }
  var now: Int64 { stack.now }
  var deadline: Int64 {
    min(inbound?.deadline ?? .max, outbound?.deadline ?? .max, releaseTime ?? .max)
  }

  /// What the program has written and TCP has yet to get.
  var heldCount: Int { delayed.count + (outbound?.bytes.count ?? 0) }
  /// What of that takes room in the send buffer; a delay must not block the server's writes.
  var excess: Int { max(0, heldCount - Self.limits.bytes) }

  /// Takes what has arrived in order from the client.
  func receive(_ bytes: [UInt8]) {
    // The last sockets of a run may close after the middlebox is gone.
    guard stack.middlebox != nil else { return }
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty, !isForeign, !hasEnded {
      if !request.hasBegun, open.isEmpty, inbound == nil, box.mayStrike(self, isAnswered: false) {
        inbound = Undecided(deadline: now + Self.limits.time)
      }
      let wasInHead: Bool = request.isInHead
      let piece: ArraySlice<UInt8> = request.take(from: &rest)
      if inbound == nil { connection.admit(piece) } else { inbound?.bytes += piece }
      if request.isForeign { standAside() } else { follow(piece, isOfHead: wasInHead) }
    }
    if !hasEnded { connection.admit(rest) }
    if connection.hasFin { decideRequest() }
  }

  private func follow(_ piece: ArraySlice<UInt8>, isOfHead: Bool) {
    if isOfHead {
      head += piece.prefix(Self.limits.text - head.count)
    } else if let count = open.last?.bytes.count {
      open[open.count - 1].bytes += piece.prefix(Self.limits.text - count)
    }
    if isOfHead, !request.isInHead {
      open.append(
        Request(
          bytes: head, isHead: request.isOfHead, isUpgrade: request.asksForUpgrade,
          kind: box.count(head, at: self)))
      head = []
      if request.expectsContinue { decideRequest() }
    }
    let isLarge: Bool = (inbound?.bytes.count ?? 0) > Self.limits.bytes
    if request.part == .end || isLarge || !request.isPlausible { decideRequest() }
    if request.part == .end { request = HTTPFramer(isRequest: true) }
  }

  private func decideRequest() {
    guard let bytes = inbound.take()?.bytes else { return }
    guard let first = open.first, !isForeign, !connection.isWriteShut,
      let error = box.refusal(of: first, at: self)
    else {
      return connection.admit(bytes[...])
    }
    // A story pairs a response only with a request that was read.
    connection.dialogue.flow?.read(bytes.count, byServer: true)
    end(with: error)
  }

  /// Takes what the program writes.
  func send(_ bytes: [UInt8]) {
    var rest: ArraySlice<UInt8> = bytes[...]
    // One write stays one, as `Dialogue` and the capture see it.
    var passing: [UInt8] = []
    while !rest.isEmpty, !isForeign, !hasEnded {
      guard let first = open.first else {
        standAside()
        break
      }
      if response == nil, box.mayStrike(self, isAnswered: true) {
        forward(passing)
        passing = []
        outbound = Undecided(deadline: now + Self.limits.time)
      }
      let before: HTTPFramer = response ?? HTTPFramer(isRequest: false, isOfHead: first.isHead)
      var after: HTTPFramer = before
      let piece: ArraySlice<UInt8> = after.take(from: &rest)
      response = after.part == .end ? nil : after
      if outbound != nil, !after.isForeign, after.status >= 200, !after.isInHead {
        if before.isInHead { decideResponse(to: first) }
        if before.isInContent { truncate(piece, of: before, answering: first) }
      }
      guard !hasEnded else { break }
      if before.isInContent || after.part == .end || after.isForeign
        || !after.isInHead && !box.mayTruncate(self)
      {
        passing += outbound.take()?.bytes ?? []
      }
      if outbound == nil { passing += piece } else { outbound?.bytes += piece }
      if after.isForeign { standAside() }
      if after.part == .end, after.status >= 200 { open.removeFirst() }
    }
    lastWrite = now
    if !hasEnded { forward(passing + rest) }
  }

  private func decideResponse(to first: Request) {
    if let delay = box.delay(of: first, at: self) {
      releaseTime = max(releaseTime ?? now, now + delay)
    }
    // `Connection: close` promises that no later request has been processed.
    guard open.count == 1, let bytes = box.replacement(for: first, at: self) else { return }
    end(with: bytes)
  }

  private func truncate(
    _ content: ArraySlice<UInt8>, of framer: HTTPFramer, answering first: Request
  ) {
    // A whole chunk may pass, since the last one is still missing.
    let most: Int = content.count - (framer.isChunked ? 0 : 1)
    guard var start = outbound?.bytes, let lineEnd = start.firstIndex(of: 10),
      let count = box.truncation(of: first, toAtMost: most, at: self)
    else { return }
    if framer.part == .contentUntilClose {
      start.insert(contentsOf: "Content-Length: \(content.count)\r\n".utf8, at: lineEnd + 1)
    }
    end(with: start + content.prefix(count))
  }

  private func forward(_ bytes: [UInt8]) {
    if releaseTime == nil { connection.enqueue(bytes) } else { delayed += bytes }
  }

  /// The program reads an end of file, so that a server with one thread does not wait for this client.
  private func end(with bytes: [UInt8]) {
    endTime = now
    outbound = nil
    forward(bytes)
    connection.shutDown(reading: true, writing: false)
  }

  private func standAside() {
    isForeign = true
    head = []
    decideRequest()
    forward(outbound.take()?.bytes ?? [])
  }

  /// Lets go of what has waited long enough; `isHealed` ends a delay early.
  func expire(isHealed: Bool) {
    if let deadline = inbound?.deadline, deadline <= now { decideRequest() }
    if let deadline = outbound?.deadline, deadline <= now || connection.isWriteShut {
      forward(outbound.take()?.bytes ?? [])
    }
    // Nothing else would stop an endless response.
    if let endTime, lastWrite > endTime + Middlebox.grace, heldCount == 0,
      connection.isAllAcknowledged
    {
      connection.abort()
    }
    guard let time = releaseTime, time <= now || isHealed else { return }
    releaseTime = nil
    connection.enqueue(delayed)
    delayed = []
  }
}
#endif
