/// Decides whether a connection's plain text is known to hold no secret, so that its TLS keys may be published.
///
/// A reader with the keys can undo any encoding. So content that Orrery cannot decode counts as if it held a secret.
struct SecretSearch {
  /// The body of one HTTP message, joined from its chunks or frames.
  private struct Body {
    var bytes: [UInt8] = []
    var isEncoded: Bool = false
    var isGRPC: Bool = false

    /// Whether a secret would show in the bytes; binary content may be compressed without a header that says so.
    var isLegible: Bool {
      guard isGRPC else { return bytes.isEmpty || !isEncoded && bytes[...].isText }
      // Each message of gRPC begins with a flag for compression, and its length.
      var cursor: ByteCursor = ByteCursor(bytes[...])
      while let flag = cursor.bigEndian(1) {
        guard flag == 0 else { return false }
        _ = cursor.take(min(cursor.bigEndian(4) ?? 0, cursor.rest.count))
      }
      return !isEncoded
    }

    /// Records what a header says about the body; both parts are in lower case.
    mutating func note(header name: String, _ value: String) {
      if name == "content-type" { isGRPC = value.hasPrefix("application/grpc") }
      if ["content-encoding", "transfer-encoding"].contains(name) {
        isEncoded = isEncoded || !["identity", "chunked"].contains(value)
      }
    }
  }

  /// How data begins that an application has compressed with gzip, zlib (three levels), Zstandard, LZ4, Snappy (two
  /// framings), ZIP, bzip2 or xz.
  private static let compressionMarks: [[UInt8]] = [
    [0x1f, 0x8b, 0x08], [0x78, 0x9c], [0x78, 0xda], [0x78, 0x01], [0x28, 0xb5, 0x2f, 0xfd],
    [0x04, 0x22, 0x4d, 0x18], [0x82] + "SNAPPY".utf8, Array("sNaPpY".utf8),
    [0x50, 0x4b, 0x03, 0x04],
    Array("1AY&SY".utf8), [0xfd] + "7zXZ".utf8,
  ]

  let secrets: Secrets

  /// Whether all of a decrypted flow could be searched, and has no secret.
  func clears(_ flow: CapturedFlow) -> Bool {
    let (requests, replies): ([UInt8], [UInt8]) = (flow.streams[0].bytes, flow.streams[1].bytes)
    guard lacksSecrets(requests), lacksSecrets(replies) else { return false }
    switch WireProtocol(requests: requests, replies: replies) {
    case .http:
      var areHeads: ArraySlice<Bool> = []
      return clears(http: requests[...], isRequest: true, areHeads: &areHeads)
        && clears(http: replies[...], isRequest: false, areHeads: &areHeads)
    case .http2:
      return clears(http2: requests.dropFirst(HTTP2Decoder.preface.count))
        && clears(http2: replies[...])
    default:
      return !Self.hasCompressedData(requests) && !Self.hasCompressedData(replies)
        && flow.messages.allSatisfy { $0.role == .opaque ? $0.bytes.isText : !$0.hasUnreadContent }
    }
  }

  private func lacksSecrets(_ bytes: [UInt8]) -> Bool { secrets.masking(bytes) == bytes }

  private func clears(_ body: Body) -> Bool {
    body.isLegible && lacksSecrets(body.bytes)
      && !(body.isGRPC && Self.hasCompressedData(body.bytes))
  }

  private static func hasCompressedData(_ bytes: [UInt8]) -> Bool {
    compressionMarks.contains { bytes[...].place(of: $0) != nil }
  }

  /// Searches one direction of HTTP/1; `areHeads` tells for each unanswered request whether its method is HEAD.
  private func clears(
    http bytes: ArraySlice<UInt8>, isRequest: Bool, areHeads: inout ArraySlice<Bool>
  )
    -> Bool
  {
    var rest: ArraySlice<UInt8> = bytes
    while !rest.isEmpty {
      var framer: HTTPFramer = HTTPFramer(
        isRequest: isRequest, isOfHead: !isRequest && areHeads.first == true)
      var body: Body = Body()
      while !rest.isEmpty, framer.part != .end {
        let (isContent, isField): (Bool, Bool) = (framer.isInContent, framer.part == .field)
        let piece: ArraySlice<UInt8> = framer.take(from: &rest)
        // A WebSocket masks what its client sends, and a tunnel may carry anything.
        guard !framer.isForeign else { return false }
        if isContent { body.bytes += piece }
        guard isField, let colon = piece.firstIndex(of: UInt8(ascii: ":")) else { continue }
        body.note(
          header: piece[..<colon].printable.lowercased(),
          piece[colon...].dropFirst().printable.lowercased())
      }
      guard clears(body) else { return false }
      if isRequest { areHeads.append(framer.isOfHead) }
      // An informational response precedes the real one.
      if framer.status >= 200 { areHeads = areHeads.dropFirst() }
    }
    return true
  }

  /// Searches the decompressed headers and the bodies in one direction of HTTP/2.
  private func clears(http2 bytes: ArraySlice<UInt8>) -> Bool {
    typealias Frame = HTTP2Decoder.Frame
    var (cursor, table): (ByteCursor, HPACK) = (ByteCursor(bytes), HPACK())
    var (block, bodies): ([UInt8], [Body]) = ([], [])
    var places: [Int: Int] = [:]
    while !cursor.rest.isEmpty {
      guard let frame = Frame(from: &cursor) else { return false }
      guard frame.isContent else { continue }
      let place: Int = places[frame.stream] ?? bodies.count
      places[frame.stream] = place
      if place == bodies.count { bodies.append(Body()) }
      guard frame.type != Frame.data else {
        bodies[place].bytes += frame.body.rest
        continue
      }
      block += frame.body.rest
      guard frame.flags & Frame.endHeadersFlag != 0 else { continue }
      var texts: [UInt8] = []
      guard let fields = table.fields(in: block[...], reading: { texts += $0 + "\n".utf8 }),
        lacksSecrets(texts)
      else { return false }
      for field in fields { bodies[place].note(header: field.name, field.value.lowercased()) }
      block = []
    }
    return block.isEmpty && bodies.allSatisfy(clears)
  }
}
