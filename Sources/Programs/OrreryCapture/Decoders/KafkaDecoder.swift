/// Kafka's protocol: the API, and of the usual ones the topics, partitions, offsets, records and errors.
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

  /// So many bytes tell whether a connection is of Kafka.
  static let telling: Int = 24
  private static let (fetch, metadata, saslHandshake, apiVersions, saslAuthenticate):
    (Int, Int, Int, Int, Int) = (1, 3, 17, 18, 36)

  private(set) var topics: Topics
  private var open: [Int: Header] = [:]
  /// After the first version of SaslHandshake, tokens follow without headers.
  private var mayHaveTokens: Bool = false

  init(topics: Topics) { self.topics = topics }

  /// Whether some bytes begin with a request; zeros are too common, so a client needs an ID or a usual opening.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes.prefix(telling))
    guard let size = cursor.bigEndian(4), size < 1 << 24, let header = Header(from: &cursor),
      max(0, header.clientLength) <= size - 10,
      // PostgreSQL's startup looks like Metadata, with a word in the place of the correlation ID.
      header.key != metadata || header.call < 1 << 29
    else { return false }
    guard header.clientLength > 0 else { return [metadata, apiVersions].contains(header.key) }
    return cursor.rest.prefix(header.clientLength).allSatisfy { $0 >= 32 }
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
    mayHaveTokens = header.key == Self.saslHandshake && header.version == 0
    let api: KafkaSchema.API? = KafkaSchema.apis[header.key]
    var reader: KafkaReader = KafkaReader(
      cursor: body, version: header.version, isFlexible: header.version >= api?.flexible ?? .max,
      topics: topics)
    // The reader has the only reference, so that a new name copies nothing.
    topics = [:]
    // The reply to ApiVersions has the old header, so that every client can read it.
    if isRequest || header.key != Self.apiVersions { _ = reader.skipTags() }
    let isRead: Bool = reader.read((isRequest ? api?.request : api?.reply) ?? [])
    topics = reader.topics
    let isHandshake: Bool = [Self.saslHandshake, Self.apiVersions, Self.saslAuthenticate]
      .contains(header.key)
    let role: CapturedMessage.Role = isHandshake ? .handshake : .ordinary
    guard !isRequest else {
      let name: String = KafkaSchema.names.at(header.key) ?? "Api\(header.key)"
      guard reader.isAnswered else { return Decoded(name + reader.text, as: .oneWay) }
      open[header.call] = header
      return Decoded(name + reader.text, as: role, call: header.call)
    }
    let plain: String =
      api == nil || !isRead ? "\(size + 4) bytes" : header.key == Self.fetch ? "no records" : "OK"
    let text: String = reader.text.isEmpty ? plain : String(reader.text.dropFirst())
    return Decoded(text, as: role, isError: reader.isError, call: header.call)
  }
}

/// Reads the body of one message by its layout.
private struct KafkaReader {
  private static let mostValues: Int = 3
  /// MEMBER_ID_REQUIRED is a step of every first JoinGroup.
  private static let memberIDRequired: Int = 79

  var cursor: ByteCursor
  let version: Int
  let isFlexible: Bool
  var topics: KafkaDecoder.Topics
  /// Each word follows a space.
  var text: String = ""
  var separator: String = " "
  var isError: Bool = false
  var isAnswered: Bool = true
  /// The string before the present field, which is the name of a topic whose ID follows.
  var name: String = ""

  /// Returns whether all fields were there.
  mutating func read(_ fields: [KafkaSchema.Field]) -> Bool {
    fields.allSatisfy { !$0.versions.contains(version) || read($0, as: $0.type) != nil }
  }

  mutating func skipTags() -> Bool {
    guard isFlexible else { return true }
    guard let count = cursor.varint(), count >= 0 else { return false }
    return (0..<count).allSatisfy { _ in
      cursor.varint().flatMap { _ in cursor.varint() }.flatMap { cursor.take($0) } != nil
    }
  }

  private mutating func read(_ field: KafkaSchema.Field, as type: Character) -> Void? {
    let previous: String = name
    name = ""
    switch type {
    case "s":
      guard let bytes = bytes(lengthOf: 2) else { return nil }
      name = bytes.printable
      return show(name, after: field.label)
    case "u": return cursor.take(16).map { show(topic: $0, named: previous) }
    case "e": return cursor.signed(2).map { show(error: $0) }
    case "r": return bytes(lengthOf: 4).map { show(records: $0, hasOffsets: !field.label.isEmpty) }
    case "c": return cursor.signed(1).map { show($0 == 0 ? "abort" : "commit") }
    case "k":
      isAnswered = cursor.signed(2) != 0
      return show(isAnswered ? "" : "acks=0")
    case "[", "a", "S":
      // Each element takes a byte at least.
      guard let count = length(of: 4), count <= cursor.rest.count else { return nil }
      let start: Int = text.utf8.count
      for _ in 0..<count {
        if text.utf8.count > start, type == "[" { separator = ", " }
        guard
          type == "["
            ? read(field.members) && skipTags() : read(field, as: type == "a" ? "4" : "s") != nil
        else { return nil }
      }
      return ()
    default:
      // A negative number stands for none.
      return cursor.signed(type.wholeNumberValue ?? 0).map {
        show($0 < 0 ? "" : "\($0)", after: field.label)
      }
    }
  }

  /// Null counts as empty.
  private mutating func length(of size: Int) -> Int? {
    (isFlexible ? cursor.varint().map { max($0, 1) - 1 } : cursor.signed(size)).map { max(0, $0) }
  }

  private mutating func bytes(lengthOf size: Int) -> ArraySlice<UInt8>? {
    length(of: size).flatMap { cursor.take($0) }
  }

  private mutating func show(_ value: String, after label: String = "=") {
    guard !value.isEmpty, !label.isEmpty, text.utf8.count <= Decoded.longest else { return }
    text += separator + (label == "=" ? value : "\(label) \(value)")
    separator = " "
  }

  private mutating func show(topic id: ArraySlice<UInt8>, named name: String) {
    guard id.contains(where: { $0 != 0 }) else { return }
    guard name.isEmpty else { return topics[ArraySlice(Array(id))] = name }
    show(topics[id] ?? "topic \(id.prefix(4).hexadecimal)")
  }

  /// The first error is not cut off with the end of a long text.
  private mutating func show(error code: Int) {
    guard code != 0 else { return }
    if !isError, text.utf8.count > Decoded.longest / 2 {
      text = " \(KafkaSchema.error(code)):" + text
    }
    show(KafkaSchema.error(code))
    isError = isError || code != Self.memberIDRequired
  }

  /// Batches of the format 2; a broker may cut the last one short.
  private mutating func show(records: ArraySlice<UInt8>, hasOffsets: Bool) {
    var (rest, count, values): (ByteCursor, Int, [String]) = (ByteCursor(records), 0, [])
    while let offset = rest.signed(8), let size = rest.signed(4),
      var batch = rest.take(size).map(ByteCursor.init)
    {
      guard batch.take(9)?.dropFirst(4).first == 2, let attributes = batch.bigEndian(2),
        batch.take(34) != nil, let number = batch.bigEndian(4)
      else { return show("\(records.count) bytes") }
      // A control batch has the marker of a transaction.
      guard attributes & 0x20 == 0 else { continue }
      if count == 0, hasOffsets { show("\(offset)", after: "offset") }
      count += number
      while attributes & 7 == 0, values.count < Self.mostValues, let record = batch.zigzagBytes() {
        // The attributes, a time, an offset and the key precede the value.
        var fields: ByteCursor = ByteCursor(record.dropFirst())
        _ = (fields.varint(), fields.varint(), fields.zigzagBytes())
        values.append(fields.zigzagBytes().map { Decoded(opaque: $0).text } ?? "null")
      }
    }
    let list: String = values.joined(separator: ", ") + (count > values.count ? ", ..." : "")
    let number: String = count == 1 ? "1 record" : "\(count == 0 ? "no" : "\(count)") records"
    show(values.isEmpty ? "(\(number))" : "(\(number): \(list))")
  }
}

extension ByteCursor {
  /// Nil also for null, whose length is -1.
  fileprivate mutating func zigzagBytes() -> ArraySlice<UInt8>? {
    varint().flatMap { $0 & 1 == 0 ? take($0 >> 1) : nil }
  }
}
