import OrreryCapture

/// The bytes of a TCP connection, seen as requests and replies.
///
/// The end that has connected asks. A request is all that its program has written, or the other has read, since
/// the last reply began. So a greeting or a pushed message is no reply, and neither is the rest of a long one.
/// HTTP/2 and Kafka break these rules, so their frames are decoded.
struct Dialogue {
  /// A request, and the reply that the program of the accepting end has begun to write.
  struct Exchange {
    let request: [UInt8]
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
  private var answered: [UInt8] = []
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
  /// The start of the latest request.
  var lastRequest: [UInt8] {
    if let call = calls?.latest { return RequestText.bytes(named: call.text, with: []) }
    return request.isEmpty ? answered : Array(request.prefix(Self.kept.head))
  }

  /// Whether the server has read a part of a request of which more may follow.
  var isWithinRequest: Bool { !request.isEmpty }

  /// The request that the server would have after reading all of a queue; nil for a part of a frame or a handshake.
  func request(completedBy queue: ByteQueue) -> [UInt8]? {
    var trial: Dialogue = self
    trial.flow = nil
    trial.read(queue.count, of: queue, at: time)
    guard let tracker = trial.calls else {
      let isHandshake: Bool =
        tls == nil
        && (TLSRecords(openedBy: trial.request) != nil || TLSRecords.isPrelude(trial.request))
      let isNew: Bool = trial.request != request && trial.opening == nil
      return isNew && !isHandshake ? trial.request : nil
    }
    guard tracker.requestCount > calls?.requestCount ?? 0, let call = tracker.latest else {
      return nil
    }
    return RequestText.bytes(named: call.text, with: call.bytes)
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
    guard tls?.write(bytes) ?? !Self.isInterim(bytes), awaitsReply else { return }
    let reply: [UInt8] = Array(bytes.prefix(Self.kept.reply))
    exchanges.append(Exchange(request: request, reply: reply, place: place, time: time))
    closeRequest()
  }

  /// Returns whether the connection has calls, which have then taken the bytes.
  private mutating func track(_ bytes: [UInt8], isRequest: Bool, at place: Int) -> Bool {
    let all: [UInt8] = opening.map { $0 + bytes } ?? bytes
    if opening != nil {
      switch CallTracker.opening(all) {
      case .undecided: opening = all
      case .other: opening = nil
      case .tracked(let tracker): (opening, calls, request, answered) = (nil, tracker, [], [])
      }
    }
    guard let replies = calls?.add(all, isRequest: isRequest) else { return false }
    for (call, reply) in replies where isServer {
      let request: [UInt8] = RequestText.bytes(named: call.text, with: call.bytes)
      exchanges.append(
        Exchange(request: request, reply: Array(reply.utf8), place: place, time: time))
    }
    return true
  }

  private mutating func closeRequest() {
    answered = lastRequest
    request = []
  }

  /// Whether some bytes are only HTTP's `100 Continue` or the like, after which the request goes on.
  private static func isInterim(_ bytes: [UInt8]) -> Bool {
    let starts: [String] = ["HTTP/1.1 10", "HTTP/1.0 10"]
    guard starts.contains(where: { bytes.starts(with: $0.utf8) }), bytes.count > 11,
      bytes[11] != UInt8(ascii: "1")
    else { return false }
    return bytes.firstRange(of: Array("\r\n\r\n".utf8)).map { $0.upperBound == bytes.count } ?? true
  }
}
