import OrreryBase

/// Decodes HTTP/2 and gRPC into the method and path or the status, and the start of the body.
///
/// Adjacent frames of one stream form one message, but each gRPC message of a streaming call stands alone.
struct HTTP2Decoder: WireDecoder {
  struct Frame {
    static let data: Int = 0
    static let headers: Int = 1
    static let reset: Int = 3
    static let settings: Int = 4
    static let promise: Int = 5
    static let ping: Int = 6
    static let goAway: Int = 7
    static let windowUpdate: Int = 8
    static let continuation: Int = 9

    static let endStreamFlag: Int = 0x01
    static let endHeadersFlag: Int = 0x04
    static let paddedFlag: Int = 0x08
    static let priorityFlag: Int = 0x20

    let type: Int
    let flags: Int
    let stream: Int
    /// The frame's payload, without its padding, its priority fields and the ID of a promised stream.
    var body: ByteCursor

    init?(from cursor: inout ByteCursor) {
      guard let size = cursor.bigEndian(3), let type = cursor.bigEndian(1),
        let flags = cursor.bigEndian(1), let stream = cursor.bigEndian(4),
        var bytes = cursor.take(size)
      else { return nil }
      (self.type, self.flags, self.stream) = (type, flags, stream & 0x7fff_ffff)
      if [Self.data, Self.headers, Self.promise].contains(type), flags & Self.paddedFlag != 0 {
        bytes = bytes.dropFirst().dropLast(Int(bytes.first ?? 0))
      }
      let hasPriority: Bool = type == Self.headers && flags & Self.priorityFlag != 0
      let skipped: Int = type == Self.promise ? 4 : hasPriority ? 5 : 0
      body = ByteCursor(bytes.dropFirst(skipped))
    }

    /// Whether the frame only maintains the connection, and says nothing that is shown.
    var isHousekeeping: Bool { [Self.settings, Self.ping, Self.windowUpdate].contains(type) }

    var isContent: Bool {
      [Self.data, Self.headers, Self.promise, Self.continuation].contains(type)
    }
  }

  /// What one end of the connection has sent on one stream.
  private struct Half {
    var fields: [String: String] = [:]
    /// The first bytes of the latest gRPC message, or without gRPC of the latest run of DATA frames.
    var body: [UInt8] = []
    /// How many bytes of that body have arrived, and how many more are expected.
    var (size, missing): (Int, Int) = (0, 0)
    var hasBegun: Bool = false
    var hasEnded: Bool = false

    var isGRPC: Bool { fields["content-type"]?.hasPrefix("application/grpc") == true }
    /// The method of a request; in gRPC the path names the method, and nothing names a key.
    var operation: String? { fields[isGRPC ? ":path" : ":method"] }
    var key: String? { isGRPC ? nil : fields[":path"] }

    /// gRPC does not say what a method does, so its name has to tell.
    var meaning: RequestMeaning {
      guard let operation else { return .unknown }
      guard isGRPC else { return HTTPDecoder.methods[operation] ?? .unknown }
      guard !operation.hasPrefix("/grpc.health.") else { return .upkeep }
      return RequestMeaning(
        UnknownProtocol.effect(ofName: operation.fileName[...]))
    }
  }

  /// The decoding state of one direction of the connection.
  private struct Side {
    var table: HPACK = HPACK()
    /// The part of a header block that has arrived while its last CONTINUATION frame is yet to come.
    var block: [UInt8] = []
    var isPromising: Bool = false
    var streams: [Int: Half] = [:]
  }

  static let preface: [UInt8] = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
  private static let shown: [String] = ":method :path :status content-type grpc-status grpc-message"
    .entries
  private static let types: [String] =
    "DATA HEADERS PRIORITY RST_STREAM SETTINGS PUSH_PROMISE PING GOAWAY WINDOW_UPDATE".entries
  private static let errors: [String] = """
    NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED \
    FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM \
    INADEQUATE_SECURITY HTTP_1_1_REQUIRED
    """.entries
  private static let statuses: [String] = """
    OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS \
    PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED \
    INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED
    """.entries
  /// The statuses of gRPC that answer about the request or the data, as a 4xx does in HTTP.
  private static let verdicts: [String] = """
    INVALID_ARGUMENT NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED FAILED_PRECONDITION OUT_OF_RANGE \
    UNAUTHENTICATED
    """.entries
  /// How many housekeeping frames may stand between two frames of one message; the bound keeps the look-ahead cheap.
  private static let mostSkipped: Int = 4
  /// The default limit on a frame's size; a DATA frame that reaches it is taken to be continued by the next.
  private static let fullFrame: Int = 16_384
  /// How many bytes of a body are kept: enough to fill a message's text, without copying large bodies.
  private static let keptBody: Int = 1_024
  /// A flag for compression and a length of four bytes precede each message of gRPC.
  private static let grpcHeaderSize: Int = 5
  /// How deep messages of Protocol Buffers are read within each other; deeper ones are shown as text.
  private static let deepestProtobuf: Int = 4

  private var hasPreface: Bool = false
  /// The client's direction, then the server's; a stream counts as open while the client's side has an entry for it.
  private var sides: [Side] = [Side(), Side()]

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    if isRequest, !hasPreface {
      hasPreface = cursor.take(Self.preface.count) != nil
      return hasPreface ? Decoded("HTTP/2 preface", as: .handshake, call: Decoded.noCall) : nil
    }
    guard var frame = Frame(from: &cursor) else { return nil }
    guard frame.isContent else { return control(&frame, isRequest: isRequest) }
    let (side, stream): (Int, Int) = (isRequest ? 0 : 1, frame.stream)
    var (half, hasData): (Half, Bool) = (sides[side].streams[stream] ?? Half(), false)
    while true {
      hasData = hasData || frame.type == Frame.data && !frame.body.rest.isEmpty
      absorb(frame, into: &half, of: side)
      var ahead: ByteCursor = cursor
      var following: Frame? = Frame(from: &ahead)
      for _ in 0..<Self.mostSkipped where following?.isHousekeeping == true {
        following = Frame(from: &ahead)
      }
      let isWhole: Bool = hasData && half.missing == 0
      guard let following, following.isContent, following.stream == stream,
        !isWhole || !half.hasBegun && (following.type != Frame.data || following.body.rest.isEmpty)
      else { break }
      (frame, cursor) = (following, ahead)
    }
    return message(of: &half, on: stream, side: side, hasData: hasData)
  }

  private mutating func absorb(_ frame: Frame, into half: inout Half, of side: Int) {
    if frame.type <= Frame.headers, frame.flags & Frame.endStreamFlag != 0 { half.hasEnded = true }
    guard frame.type != Frame.data else { return Self.absorb(frame.body, into: &half) }
    if frame.type != Frame.continuation {
      (sides[side].block, sides[side].isPromising) = ([], frame.type == Frame.promise)
    }
    sides[side].block += frame.body.rest
    guard frame.flags & Frame.endHeadersFlag != 0 else { return }
    let block: [UInt8] = sides[side].block
    sides[side].block = []
    for field in sides[side].table.fields(in: block[...]) ?? []
    where !sides[side].isPromising && Self.shown.contains(field.name) {
      half.fields[field.name] = field.value
    }
  }

  /// Adds the payload of a DATA frame to a stream's body, and begins a new body at each gRPC message.
  private static func absorb(_ data: ByteCursor, into half: inout Half) {
    var data: ByteCursor = data
    while !data.rest.isEmpty {
      if half.missing == 0 {
        (half.body, half.size, half.missing) = ([], 0, half.isGRPC ? grpcHeaderSize : 0)
      }
      let part: ArraySlice<UInt8> =
        data.take(half.isGRPC ? min(half.missing, data.rest.count) : data.rest.count) ?? []
      half.body += part.prefix(keptBody - half.body.count)
      half.size += part.count
      half.missing = half.isGRPC ? half.missing - part.count : part.count < fullFrame ? 0 : 1
      if half.isGRPC, half.size == grpcHeaderSize {
        half.missing = half.body.dropFirst().reduce(0) { $0 << 8 | Int($1) }
      }
    }
  }

  /// The message for the frames that were just absorbed.
  ///
  /// A server's headers alone are no reply, since it may send them before it has done anything.
  private mutating func message(of half: inout Half, on stream: Int, side: Int, hasData: Bool)
    -> Decoded
  {
    let isOpen: Bool = sides[0].streams[stream] != nil
    guard sides[side].block.isEmpty, side == 0 ? isOpen || !half.fields.isEmpty : isOpen,
      side == 0 || hasData || half.hasEnded
    else {
      if isOpen || !sides[side].block.isEmpty { sides[side].streams[stream] = half }
      return Decoded(hasData ? "DATA" : "HEADERS", as: .handshake, call: Decoded.noCall)
    }
    let isLast: Bool = side == 1 && half.hasEnded
    let role: CapturedMessage.Role = !half.hasBegun || isLast ? .ordinary : .oneWay
    let (head, error): (String, ReplyError?) =
      side == 0 ? (Self.name(of: half), nil) : Self.status(of: half)
    let onlyEndsStream: Bool = !hasData && !isLast && half.hasBegun
    let body: String = hasData || isLast ? Self.body(of: half) : onlyEndsStream ? "ends" : ""
    half.hasBegun = true
    sides[side].streams[stream] = half
    if isLast { close(stream) }
    var decoded: Decoded = Decoded(
      body.isEmpty ? head : "\(head) \(body)", as: role, error: error, call: stream,
      operation: side == 0 ? half.operation : nil, key: side == 0 ? half.key : nil)
    decoded.onlyEndsStream = onlyEndsStream
    if side == 0 { decoded.meaning = onlyEndsStream ? .upkeep : half.meaning }
    return decoded
  }

  private mutating func close(_ stream: Int) {
    (sides[0].streams[stream], sides[1].streams[stream]) = (nil, nil)
  }

  private mutating func control(_ frame: inout Frame, isRequest: Bool) -> Decoded {
    var text: String = Self.types.at(frame.type) ?? "a frame of type \(frame.type)"
    if frame.type == Frame.goAway { _ = frame.body.take(4) }
    if [Frame.reset, Frame.goAway].contains(frame.type), let code = frame.body.bigEndian(4) {
      text += " " + (Self.errors.at(code) ?? "\(code)")
      if !frame.body.rest.isEmpty { text += ": " + frame.body.rest.printable }
    }
    guard frame.type == Frame.reset, let request = sides[0].streams[frame.stream] else {
      return Decoded(
        text, as: frame.type == Frame.goAway ? .oneWay : .handshake, call: Decoded.noCall)
    }
    close(frame.stream)
    var decoded: Decoded = Decoded(
      isRequest ? "\(text) of \(Self.name(of: request))" : text,
      as: isRequest ? .oneWay : .ordinary,
      error: ReplyError("RST_STREAM", is: .failure), call: frame.stream, meaning: .upkeep)
    decoded.cancelsCall = isRequest
    return decoded
  }

  private static func name(of half: Half) -> String {
    (half.isGRPC ? "" : "\(half.fields[":method"] ?? "?") ") + (half.fields[":path"] ?? "?")
  }

  private static func status(of half: Half) -> (text: String, error: ReplyError?) {
    let http: String = half.fields[":status"] ?? "?"
    guard let code = half.fields["grpc-status"] else {
      return (
        half.isGRPC && http == "200" ? "streams" : http,
        Int(http).flatMap(ReplyError.init(httpStatus:))
      )
    }
    let name: String = Int(code).flatMap(statuses.at) ?? "status \(code)"
    let detail: String = half.fields["grpc-message"] ?? ""
    let error: ReplyError = ReplyError(
      "gRPC \(name)", is: verdicts.contains(name) ? .verdict : .failure)
    return (detail.isEmpty ? name : "\(name): \(detail)", code == "0" ? nil : error)
  }

  private static func body(of half: Half) -> String {
    guard half.size > 0 else { return "" }
    let bytes: ArraySlice<UInt8> = half.body.dropFirst(half.isGRPC ? grpcHeaderSize : 0)
    guard half.size == half.body.count, half.missing == 0 else {
      return bytes.isText
        ? bytes.printable : "\(half.size - (half.isGRPC ? grpcHeaderSize : 0)) bytes"
    }
    return (half.isGRPC ? protobuf(bytes, depth: 0) : nil) ?? Decoded(opaque: bytes).text
  }

  /// Shows a message of Protocol Buffers with field numbers in place of names; nil if the bytes are not such a message.
  private static func protobuf(_ bytes: ArraySlice<UInt8>, depth: Int) -> String? {
    var (cursor, fields): (ByteCursor, [String]) = (ByteCursor(bytes), [])
    while !cursor.rest.isEmpty {
      guard depth < deepestProtobuf, let tag = cursor.varint(), tag >= 8 else { return nil }
      let value: String? =
        switch tag & 7 {
        case 0: cursor.varint().map { "\($0)" }
        case 1, 5:
          cursor.take(tag & 7 == 1 ? 8 : 4).map { "0x" + ArraySlice($0.reversed()).hexadecimal }
        case 2:
          cursor.varint().flatMap { cursor.take($0) }.map {
            ($0.allSatisfy { $0 >= 32 } ? nil : protobuf($0, depth: depth + 1)) ?? $0.printable
          }
        default: nil
        }
      guard let value else { return nil }
      fields.append("\(tag >> 3): \(value)")
    }
    return "{\(fields.joined(separator: ", "))}"
  }
}
