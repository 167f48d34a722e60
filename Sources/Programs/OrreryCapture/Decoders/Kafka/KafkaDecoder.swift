/// Decodes Kafka's protocol into the name of the API, and for the usual APIs their topics, partitions, offsets, records
/// and errors.
struct KafkaDecoder: WireDecoder {
  /// The names of topics by their IDs.
  typealias Topics = [ArraySlice<UInt8>: String]

  private struct Header {
    let key: Int
    let version: Int
    let call: Int
    let clientLength: Int

    init?(from cursor: inout ByteCursor) {
      guard let key = cursor.bigEndian(2), let version = cursor.bigEndian(2),
        let call = cursor.signed(4), let length = cursor.signed(2),
        key < 128, version < 32, length >= -1
      else { return nil }
      (self.key, self.version, self.call, clientLength) = (key, version, call, length)
    }
  }

  /// How many bytes of a connection are needed to recognise Kafka: a request's size and header, and the start of its
  /// client ID.
  static let recognitionLength: Int = 24
  /// The APIs by which a client opens its session.
  private static let handshakes: [Int] = [
    KafkaSchema.saslHandshake.key, KafkaSchema.apiVersions.key, KafkaSchema.saslAuthenticate.key,
  ]

  private(set) var topics: Topics
  /// The headers of the unanswered requests by their correlation IDs, since a reply does not repeat its API or version.
  private var open: [Int: Header] = [:]
  /// Whether SASL tokens without headers may follow, as they do after version 0 of SaslHandshake.
  private var mayHaveTokens: Bool = false

  init(topics: Topics) { self.topics = topics }

  /// Whether some bytes begin with a Kafka request.
  ///
  /// Other protocols begin with zeros too, so the request must have a client ID, or be Metadata or ApiVersions.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes.prefix(recognitionLength))
    guard let size = cursor.bigEndian(4), size < 1 << 24, let header = Header(from: &cursor),
      max(0, header.clientLength) <= size - 10,
      // PostgreSQL's startup looks like Metadata, with a word in the place of the correlation ID.
      header.key != KafkaSchema.metadata.key || header.call < 1 << 29
    else { return false }
    guard header.clientLength > 0 else {
      return [KafkaSchema.metadata.key, KafkaSchema.apiVersions.key].contains(header.key)
    }
    return cursor.rest.prefix(header.clientLength).allSatisfy { $0 >= 32 }
  }

  /// Sums up a live request by its header; nil unless that has a known API and a client ID.
  static func summary(startOf request: ArraySlice<UInt8>) -> RequestSummary? {
    var cursor: ByteCursor = ByteCursor(request.dropFirst(4))
    guard begins(request), let header = Header(from: &cursor), header.clientLength > 0,
      let name = KafkaSchema.names[header.key]
    else { return nil }
    var summary: RequestSummary = RequestSummary(
      family: name, meaning: KafkaSchema.meaning(ofAPI: name))
    summary.verb = name
    return summary
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    guard let size = cursor.bigEndian(4), var body = cursor.take(size).map(ByteCursor.init) else {
      return nil
    }
    let found: Header? =
      isRequest ? Header(from: &body) : body.signed(4).flatMap { open.removeValue(forKey: $0) }
    guard let header = found, !isRequest || body.take(max(0, header.clientLength)) != nil else {
      return Decoded(
        mayHaveTokens ? "SASL token" : "\(size + 4) bytes", as: .handshake, call: Decoded.noCall)
    }
    mayHaveTokens = header.key == KafkaSchema.saslHandshake.key && header.version == 0
    let api: KafkaSchema.API? = KafkaSchema.apis[header.key]
    var reader: KafkaReader = KafkaReader(
      cursor: body, version: header.version,
      isFlexible: header.version >= api?.firstFlexibleVersion ?? .max, topics: topics)
    // The reader has the only reference, so that a new name copies nothing.
    topics = [:]
    // The reply to ApiVersions has the old header, so that every client can read it.
    if isRequest || header.key != KafkaSchema.apiVersions.key { _ = reader.skipTags() }
    let isRead: Bool = reader.read((isRequest ? api?.request : api?.reply) ?? [])
    topics = reader.topics
    let role: CapturedMessage.Role = Self.handshakes.contains(header.key) ? .handshake : .ordinary
    var decoded: Decoded
    if isRequest {
      let name: String = KafkaSchema.names[header.key] ?? "Api\(header.key)"
      if reader.expectsReply { open[header.call] = header }
      decoded = Decoded(
        reader.text.isEmpty ? name : "\(name) \(reader.text)",
        as: reader.expectsReply ? role : .oneWay, call: reader.expectsReply ? header.call : nil,
        operation: name, key: reader.firstName,
        meaning: reader.meaning ?? KafkaSchema.meaning(ofAPI: name))
    } else {
      let success: String = header.key == KafkaSchema.fetch.key ? "no records" : "OK"
      let plain: String = api == nil || !isRead ? "\(size + 4) bytes" : success
      decoded = Decoded(
        reader.text.isEmpty ? plain : reader.text, as: role, error: reader.error,
        call: header.call)
    }
    decoded.hasUnreadContent = !isRead || reader.hasUnreadRecords
    return decoded
  }
}
