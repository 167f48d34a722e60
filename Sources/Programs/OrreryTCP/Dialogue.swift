import OrreryCapture

/// The bytes of a TCP connection, seen as requests and replies.
///
/// The end that has connected asks. A request is all that its program has written, or the other has read, since
/// the last reply began. So a greeting or a pushed message is no reply, and neither is the rest of a long one.
/// HTTP/2 and Kafka break these rules, so their frames are decoded.
struct Dialogue {
  /// A request, and the reply that the program of the accepting end has begun to write.
  struct Exchange {
    let request: LiveRequest
    /// The start of the first write.
    let reply: [UInt8]
    /// Where the reply begins in the stream.
    let place: Int
    /// When the program read the last of the request.
    let time: Int64
  }

  /// How much is kept of a request that is yet to be answered, of the one before, and of a reply.
  private static let kept: (request: Int, head: Int, reply: Int) = (65_536, 256, 1_024)

  /// Whether this end has accepted the connection.
  let isServer: Bool
  private var request: [UInt8] = []
  private var answered: LiveRequest?
  /// The protocol that the first request has shown, if it is known.
  private var wire: WireProtocol?
  private var time: Int64 = 0
  /// Nil unless this end has answered a ClientHello; requests and replies are then only application data.
  private(set) var tls: TLSRecords?
  /// The client's first bytes, until they tell whether there are calls to track.
  private var opening: [UInt8]? = []
  private var calls: CallTracker?
  /// Those that the middlebox has yet to see.
  var exchanges: [Exchange] = []
  /// Nil unless the run is captured.
  var flow: CapturedFlow?
  var use: ConnectionUse = ConnectionUse()

  init(isServer: Bool) { self.isServer = isServer }

  var awaitsReply: Bool { calls?.awaitsReply ?? !request.isEmpty }
  /// The start of the latest request; nil before the first.
  var lastRequest: LiveRequest? {
    if let call = calls?.latest { return LiveRequest(call).prefix(Self.kept.head) }
    return request.isEmpty ? answered : LiveRequest(Array(request.prefix(Self.kept.head)), in: wire)
  }

  /// Whether the server has read a part of a request of which more may follow.
  var isWithinRequest: Bool { !request.isEmpty }

  /// The request that the server would have after reading all of a queue; nil for a part of a frame or a handshake.
  func request(completedBy queue: ByteQueue) -> LiveRequest? {
    var trial: Dialogue = self
    trial.flow = nil
    trial.read(queue.count, of: queue, at: time)
    guard let tracker = trial.calls else {
      let isHandshake: Bool =
        tls == nil
        && (TLSRecords(openedBy: trial.request) != nil || TLSRecords.isPrelude(trial.request))
      let isNew: Bool = trial.request != request && trial.opening == nil
      return isNew && !isHandshake ? LiveRequest(trial.request, in: wire) : nil
    }
    guard tracker.requestCount > calls?.requestCount ?? 0, let call = tracker.latest else {
      return nil
    }
    return LiveRequest(call)
  }

  /// The program reads the first bytes of a queue.
  mutating func read(_ count: Int, of queue: ByteQueue, at now: Int64) {
    guard count > 0 else { return }
    flow?.read(count, byServer: isServer)
    time = now
    if calls != nil || isServer && opening != nil,
      track(queue.bytes(atMost: count), isRequest: isServer, at: 0)
    {
      return
    }
    guard isServer else { return closeRequest() }
    let room: Int = Self.kept.request - request.count
    let data: [UInt8]? = tls?.read(queue.bytes(atMost: count))
    request += (data ?? queue.bytes(atMost: min(count, room))).prefix(room)
  }

  /// The program writes some bytes at a place of its stream.
  mutating func write(_ bytes: [UInt8], at place: Int) {
    flow?.write(bytes, byServer: isServer)
    if calls != nil || !isServer && opening != nil, track(bytes, isRequest: !isServer, at: place) {
      return
    }
    guard isServer else { return request += bytes.prefix(Self.kept.head - request.count) }
    guard !bytes.isEmpty else { return }
    if tls == nil, awaitsReply {
      tls = TLSRecords(openedBy: request)
      if tls != nil || TLSRecords.isPrelude(request) { closeRequest() }
    }
    guard tls?.write(bytes) ?? !HTTPResponseStart.isInterim(bytes), awaitsReply else { return }
    let reply: [UInt8] = Array(bytes.prefix(Self.kept.reply))
    exchanges.append(
      Exchange(request: LiveRequest(request, in: wire), reply: reply, place: place, time: time))
    closeRequest()
  }

  /// Returns whether the connection has calls, which have then taken the bytes.
  private mutating func track(_ bytes: [UInt8], isRequest: Bool, at place: Int) -> Bool {
    let all: [UInt8] = opening.map { $0 + bytes } ?? bytes
    if opening != nil {
      switch CallTracker.opening(all) {
      case .undecided: opening = all
      case .other: opening = nil
      case .tracked(let tracker): (opening, calls, request, answered) = (nil, tracker, [], nil)
      }
    }
    guard let replies = calls?.add(all, isRequest: isRequest) else { return false }
    for (call, reply) in replies where isServer {
      exchanges.append(
        Exchange(request: LiveRequest(call), reply: Array(reply.utf8), place: place, time: time))
    }
    return true
  }

  private mutating func closeRequest() {
    guard !request.isEmpty else { return }
    let isFirst: Bool = answered == nil
    answered = lastRequest
    if isFirst { wire = WireProtocol(requests: request, replies: []) }
    request = []
  }
}
