/// HTTP/2, and gRPC within it: the method and path or the status, and the start of the body.
///
/// Adjacent frames of a stream are one message, which has at most one message of a streaming call.
struct HTTP2Decoder: WireDecoder {
  private struct Frame {
    static let (data, headers, reset, promise, goAway, continuation):
      (Int, Int, Int, Int, Int, Int) =
        (0, 1, 3, 5, 7, 9)

    let type: Int
    let flags: Int
    let stream: Int
    /// Without its padding, its priority and the stream that it promises.
    var body: ByteCursor

    init?(from cursor: inout ByteCursor) {
      guard let size = cursor.bigEndian(3), let type = cursor.bigEndian(1),
        let flags = cursor.bigEndian(1), let stream = cursor.bigEndian(4),
        var bytes = cursor.take(size)
      else { return nil }
      (self.type, self.flags, self.stream) = (type, flags, stream & 0x7fff_ffff)
      if [Self.data, Self.headers, Self.promise].contains(type), flags & 8 != 0 {
        bytes = bytes.dropFirst().dropLast(Int(bytes.first ?? 0))
      }
      let skipped: Int = type == Self.promise ? 4 : type == Self.headers && flags & 32 != 0 ? 5 : 0
      body = ByteCursor(bytes.dropFirst(skipped))
    }

    var isContent: Bool {
      [Self.data, Self.headers, Self.promise, Self.continuation].contains(type)
    }
  }

  /// What one end has sent on a stream.
  private struct Half {
    var fields: [String: String] = [:]
    /// The start of the latest message of gRPC or burst of data, its size, and how much of that is to come.
    var body: [UInt8] = []
    var (size, missing): (Int, Int) = (0, 0)
    var hasBegun: Bool = false
    var hasEnded: Bool = false

    var isGRPC: Bool { fields["content-type"]?.hasPrefix("application/grpc") == true }
  }

  private struct Side {
    var table: HPACK = HPACK()
    /// The headers whose last CONTINUATION is yet to come.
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
  /// So many frames of the connection may stand within a message.
  private static let mostSkipped: Int = 4
  private static let (fullFrame, keptBody): (Int, Int) = (16_384, 1_024)

  private var hasPreface: Bool = false
  /// The client and the server; a stream is open while the client's half is kept.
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
      // WINDOW_UPDATE, PING and SETTINGS say nothing that is shown.
      for _ in 0..<Self.mostSkipped where [4, 6, 8].contains(following?.type) {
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
    if frame.type <= Frame.headers, frame.flags & 1 != 0 { half.hasEnded = true }
    guard frame.type != Frame.data else { return Self.absorb(frame.body, into: &half) }
    if frame.type != Frame.continuation {
      (sides[side].block, sides[side].isPromising) = ([], frame.type == Frame.promise)
    }
    sides[side].block += frame.body.rest
    guard frame.flags & 4 != 0 else { return }
    let block: [UInt8] = sides[side].block
    sides[side].block = []
    for field in sides[side].table.fields(in: block[...]) ?? []
    where !sides[side].isPromising && Self.shown.contains(field.name) {
      half.fields[field.name] = field.value
    }
  }

  /// Each message of gRPC begins with a flag and its length.
  private static func absorb(_ data: ByteCursor, into half: inout Half) {
    var data: ByteCursor = data
    while !data.rest.isEmpty {
      if half.missing == 0 { (half.body, half.size, half.missing) = ([], 0, half.isGRPC ? 5 : 0) }
      let part: ArraySlice<UInt8> =
        data.take(half.isGRPC ? min(half.missing, data.rest.count) : data.rest.count) ?? []
      half.body += part.prefix(keptBody - half.body.count)
      half.size += part.count
      half.missing = half.isGRPC ? half.missing - part.count : part.count < fullFrame ? 0 : 1
      if half.isGRPC, half.size == 5 {
        half.missing = half.body.dropFirst().reduce(0) { $0 << 8 | Int($1) }
      }
    }
  }

  /// Headers alone are no reply, since a server may send them before it has done anything.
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
    let (head, isError): (String, Bool) =
      side == 0 ? (Self.name(of: half), false) : Self.status(of: half)
    let body: String = hasData || isLast ? Self.body(of: half) : half.hasBegun ? "ends" : ""
    half.hasBegun = true
    sides[side].streams[stream] = half
    if isLast { close(stream) }
    return Decoded(
      body.isEmpty ? head : "\(head) \(body)", as: role, isError: isError, call: stream)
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
    return Decoded(
      isRequest ? "\(text) of \(Self.name(of: request))" : text,
      as: isRequest ? .oneWay : .ordinary,
      isError: true, call: frame.stream)
  }

  private static func name(of half: Half) -> String {
    (half.isGRPC ? "" : "\(half.fields[":method"] ?? "?") ") + (half.fields[":path"] ?? "?")
  }

  private static func status(of half: Half) -> (text: String, isError: Bool) {
    let http: String = half.fields[":status"] ?? "?"
    guard let code = half.fields["grpc-status"] else {
      return (half.isGRPC && http == "200" ? "streams" : http, (Int(http) ?? 0) >= 400)
    }
    let name: String = Int(code).flatMap(statuses.at) ?? "status \(code)"
    let detail: String = half.fields["grpc-message"] ?? ""
    return (detail.isEmpty ? name : "\(name): \(detail)", code != "0")
  }

  private static func body(of half: Half) -> String {
    guard half.size > 0 else { return "" }
    let bytes: ArraySlice<UInt8> = half.body.dropFirst(half.isGRPC ? 5 : 0)
    guard half.size == half.body.count, half.missing == 0 else {
      return bytes.isText ? bytes.printable : "\(half.size - (half.isGRPC ? 5 : 0)) bytes"
    }
    return (half.isGRPC ? protobuf(bytes, depth: 0) : nil) ?? Decoded(opaque: bytes).text
  }

  /// The fields of a message of Protocol Buffers by their numbers; nil if the bytes are none.
  private static func protobuf(_ bytes: ArraySlice<UInt8>, depth: Int) -> String? {
    var (cursor, fields): (ByteCursor, [String]) = (ByteCursor(bytes), [])
    while !cursor.rest.isEmpty {
      guard depth < 4, let tag = cursor.varint(), tag >= 8 else { return nil }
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
