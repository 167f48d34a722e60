/// Reads the body of one Kafka message by its layout in `KafkaSchema`, and builds the message's text.
struct KafkaReader {
  /// How many records of a partition have their values shown; more would crowd out the other partitions.
  private static let mostValues: Int = 3
  /// The error code MEMBER_ID_REQUIRED, which is a normal step of every first JoinGroup and so counts as no error.
  private static let memberIDRequired: Int = 79
  /// The bits of a record batch's attributes that name its compression, and that mark a control batch.
  private static let compressionMask: Int = 0x07
  private static let controlFlag: Int = 0x20

  private var cursor: ByteCursor
  private let version: Int
  private let isFlexible: Bool
  private(set) var topics: KafkaDecoder.Topics
  /// The shown values in the order of their fields.
  private(set) var text: String = ""
  /// The first topic, group or other name that is shown.
  private(set) var firstName: String?
  /// The first error of a reply.
  private(set) var error: ReplyError?
  /// What a request does, if its body says more than its API does.
  private(set) var meaning: RequestMeaning?
  private(set) var expectsReply: Bool = true
  /// Whether some records are compressed, cut short or of an old format.
  private(set) var hasUnreadRecords: Bool = false
  /// How many values have been shown.
  private var shownCount: Int = 0
  /// What comes before the next value: a comma between the elements of an array, and otherwise a space.
  private var separator: String = " "
  /// The value of the previous field if that is a string; before a topic's ID, it is the topic's name.
  private var lastString: String = ""

  init(cursor: ByteCursor, version: Int, isFlexible: Bool, topics: KafkaDecoder.Topics) {
    (self.cursor, self.version, self.isFlexible, self.topics) = (
      cursor, version, isFlexible, topics
    )
  }

  /// Reads those of the fields that this version has, and returns whether all of their bytes were there.
  mutating func read(_ fields: [KafkaSchema.Field]) -> Bool {
    fields.allSatisfy { !$0.versions.contains(version) || read($0.type, shown: $0.display) }
  }

  /// Skips the tagged fields that end a structure in a flexible version, and returns whether they were whole.
  mutating func skipTags() -> Bool {
    guard isFlexible else { return true }
    guard let count = cursor.varint(), count >= 0 else { return false }
    return (0..<count).allSatisfy { _ in
      cursor.varint().flatMap { _ in cursor.varint() }.flatMap { cursor.take($0) } != nil
    }
  }

  /// Reads one value, and returns whether all of its bytes were there.
  private mutating func read(_ type: KafkaSchema.FieldType, shown display: FieldDisplay) -> Bool {
    let previous: String = lastString
    lastString = ""
    switch type {
    case .int8: return readInteger(ofSize: 1, shown: display)
    case .int16: return readInteger(ofSize: 2, shown: display)
    case .int32: return readInteger(ofSize: 4, shown: display)
    case .int64: return readInteger(ofSize: 8, shown: display)
    case .int32Array: return readArray { $0.read(.int32, shown: display) }
    case .stringArray: return readArray { $0.read(.string, shown: display) }
    case .array(let members): return readStructures(of: members)
    case .string:
      guard let string = bytes(lengthOf: 2)?.printable else { return false }
      lastString = string
      show(name: string, as: display)
    case .topicID:
      guard let id = cursor.take(16) else { return false }
      show(topic: id, named: previous)
    case .errorCode:
      guard let code = cursor.signed(2) else { return false }
      show(error: code)
    case .records:
      guard let records = bytes(lengthOf: 4) else { return false }
      show(records: records, withOffset: display)
    case .transactionResult:
      guard let isCommitted = cursor.signed(1).map({ $0 != 0 }) else { return false }
      show(isCommitted ? "commit" : "abort")
      if !isCommitted { meaning = RequestMeaning(.writesOnce, bound: .rollsBack) }
    case .acks:
      expectsReply = cursor.signed(2) != 0
      if !expectsReply { show("acks=0") }
    }
    return true
  }

  private mutating func readInteger(ofSize size: Int, shown display: FieldDisplay) -> Bool {
    guard let number = cursor.signed(size) else { return false }
    // A negative number stands for none.
    if number >= 0 { show("\(number)", as: display) }
    return true
  }

  private mutating func readArray(by readElement: (inout KafkaReader) -> Bool) -> Bool {
    // Each element takes a byte at least.
    guard let count = length(of: 4), count <= cursor.rest.count else { return false }
    return (0..<count).allSatisfy { _ in readElement(&self) }
  }

  private mutating func readStructures(of members: [KafkaSchema.Field]) -> Bool {
    let shownBefore: Int = shownCount
    return readArray { reader in
      if reader.shownCount > shownBefore { reader.separator = ", " }
      return reader.read(members) && reader.skipTags()
    }
  }

  /// Reads the length of a string or an array, which is a varint in flexible versions; null counts as zero.
  private mutating func length(of size: Int) -> Int? {
    (isFlexible ? cursor.varint().map { max($0, 1) - 1 } : cursor.signed(size)).map { max(0, $0) }
  }

  private mutating func bytes(lengthOf size: Int) -> ArraySlice<UInt8>? {
    length(of: size).flatMap { cursor.take($0) }
  }

  private mutating func show(_ value: String, as display: FieldDisplay = .bare) {
    guard text.utf8.count < Decoded.longest, let words = display.words(for: value) else { return }
    text += text.isEmpty ? words : separator + words
    separator = " "
    shownCount += 1
  }

  private mutating func show(name: String, as display: FieldDisplay) {
    if firstName == nil, display != .hidden, !name.isEmpty { firstName = name }
    show(name, as: display)
  }

  /// Shows a topic by its ID, or learns the topic's name if the message has given both.
  private mutating func show(topic id: ArraySlice<UInt8>, named name: String) {
    guard id.contains(where: { $0 != 0 }) else { return }
    guard name.isEmpty else { return topics[ArraySlice(Array(id))] = name }
    guard let known = topics[id] else { return show("topic \(id.prefix(4).hexadecimal)") }
    show(name: known, as: .bare)
  }

  /// Shows an error code.
  ///
  /// The first error is also put in front of a long text, so that it is not cut off.
  private mutating func show(error code: Int) {
    guard code != 0 else { return }
    if error == nil, text.utf8.count >= Decoded.longest / 2 {
      text = "\(KafkaSchema.error(code)): \(text)"
      shownCount += 1
    }
    show(KafkaSchema.error(code))
    if code != Self.memberIDRequired { error = error ?? KafkaSchema.replyError(code) }
  }

  /// Shows the count and the first values of record batches in format 2; a broker may cut the last batch short.
  private mutating func show(records: ArraySlice<UInt8>, withOffset display: FieldDisplay) {
    var (rest, count, values): (ByteCursor, Int, [String]) = (ByteCursor(records), 0, [])
    while let offset = rest.signed(8), let size = rest.signed(4),
      var batch = rest.take(size).map(ByteCursor.init)
    {
      // The leader epoch, the format and a checksum precede the attributes, and 20 bytes of offsets and times follow
      // them. Then come the producer's ID, and 6 bytes of its epoch and sequence number.
      guard batch.take(9)?.dropFirst(4).first == 2, let attributes = batch.bigEndian(2),
        batch.take(20) != nil, let producer = batch.signed(8), batch.take(6) != nil,
        let number = batch.bigEndian(4)
      else {
        hasUnreadRecords = true
        return show("\(records.count) bytes")
      }
      if attributes & Self.compressionMask != 0 { hasUnreadRecords = true }
      // Only an idempotent producer has an ID, by which a broker recognises a repeated batch.
      if producer >= 0 { meaning = RequestMeaning(.writesOnce) }
      // A control batch has the marker of a transaction.
      guard attributes & Self.controlFlag == 0 else { continue }
      if count == 0 { show("\(offset)", as: display) }
      count += number
      while attributes & Self.compressionMask == 0, values.count < Self.mostValues,
        let record = batch.zigzagBytes()
      {
        // The attributes, a time, an offset and the key precede the value.
        var fields: ByteCursor = ByteCursor(record.dropFirst())
        _ = (fields.varint(), fields.varint(), fields.zigzagBytes())
        values.append(fields.zigzagBytes().map { Decoded(opaque: $0).text } ?? "null")
      }
    }
    if !rest.rest.isEmpty { hasUnreadRecords = true }
    let list: String = values.joined(separator: ", ") + (count > values.count ? ", ..." : "")
    let number: String = count == 1 ? "1 record" : "\(count == 0 ? "no" : "\(count)") records"
    show(values.isEmpty ? "(\(number))" : "(\(number): \(list))")
  }
}

extension ByteCursor {
  /// Takes bytes after a zigzag varint of their length; nil if they are missing, or null, whose length is -1.
  fileprivate mutating func zigzagBytes() -> ArraySlice<UInt8>? {
    varint().flatMap { $0 & 1 == 0 ? take($0 >> 1) : nil }
  }
}
