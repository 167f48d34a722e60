/// What the tagged structures of Fressian stand for in a stored test.
enum FressianStructure {
  static let setTags: [String] = ["set", "persistent-hash-set", "persistent-sorted-set"]
  /// What stands before the hexadecimal digits of an array of bytes.
  private static var bytesTag: String { "#bytes \"" }

  /// The value of a structure with some fields, or nil if it cannot have these.
  static func value(of tag: String, fields: [Value]) -> Value? {
    switch (tag, fields.count) {
    case ("jepsen.history.Op", 7): return event(fields)
    case ("map", 1): return fields[0].elements.flatMap(map)
    case (_, 1) where setTags.contains(tag):
      // An empty set is written as the sequence of its elements, which is nil.
      let elements = fields[0] == .none ? [] : fields[0].elements
      return elements.map { .list($0.sorted { $0.precedes($1) }) }
    case ("record", 2):
      let name = fields[0].description
      return name.hasSuffix(".Op") ? fields[1] : .tagged(name, content: fields[1])
    case ("key", 2):
      // Events pass through EDN, in which a keyword that cannot be spelt would become a string.
      return name(fields).map {
        EDNWriter.canSpell(keyword: $0) ? .keyword($0) : .tagged("keyword", content: .text($0))
      }
    case ("sym", 2): return name(fields).map(Value.symbol)
    case ("map-entry", 2): return .list(fields)
    case ("vec", 1), ("byte", 1), ("block-ref", 1): return fields[0]
    default:
      return literal(tag, fields: fields)
        ?? .tagged(tag, content: fields.count == 1 ? fields[0] : .list(fields))
    }
  }

  /// An array of bytes, which equals no string.
  static func value(ofBytes bytes: [UInt8]) -> Value {
    .number(bytesTag + hexadecimal(bytes) + "\"")
  }

  /// What EDN has a notation for, in that notation; nil for anything else.
  private static func literal(_ tag: String, fields: [Value]) -> Value? {
    switch (tag, fields.first, fields.count) {
    case ("char", .integer(let code), 1) where (0...0x10FFFF).contains(code):
      return .character(UInt32(code))
    case ("inst", .integer(let milliseconds), 1) where milliseconds.magnitude < 1 << 45:
      let time = Timestamp(nanoseconds: Int128(milliseconds) * 1_000_000)
      return .tagged(tag, content: .text(time.description))
    case ("uuid", let field?, 1):
      guard var digits = bytes(in: field)?[...], digits.count == 16 else { return nil }
      let groups = [4, 2, 2, 2, 6].map { length in
        defer { digits = digits.dropFirst(length) }
        return hexadecimal(Array(digits.prefix(length)))
      }
      return .tagged(tag, content: .text(groups.joined(separator: "-")))
    case ("bigint", let field?, 1): return bytes(in: field).flatMap(integer)
    case ("bigdec", let field?, 2):
      guard let digits = bytes(in: field).flatMap(integer), case .integer(let scale) = fields[1],
        let number = DecimalNumber("\(digits)e\(0 &- scale)")
      else { return nil }
      return .number("\(number.value)M")
    case ("ratio", _, 2):
      let ratio = "\(fields[0])/\(fields[1])"
      return NumberText.isClojure(ratio) ? .number(ratio) : nil
    default: return nil
    }
  }

  /// An event of a history: index, time, type, process, function, value, and whatever else it has.
  private static func event(_ fields: [Value]) -> Value? {
    guard let others = fields[6] == .none ? [] : fields[6].elements else { return nil }
    let names = ["index", "time", "type", "process", "f", "value"]
    // Jepsen writes -1 for an index or a time that is missing.
    let own = names.indices.filter { $0 > 1 || fields[$0] != .integer(-1) }
    // Its own fields may be among the others once more, as they were when it was invoked.
    let keys = names.map(Value.keyword)
    let rest = others.filter { !keys.contains($0.elements?.first ?? .none) }
    return .list(own.map { .list([keys[$0], fields[$0]]) } + rest)
  }

  /// A map from the list of its keys and values, in the order of keys.
  private static func map(_ list: [Value]) -> Value? {
    guard list.count % 2 == 0 else { return nil }
    let pairs = stride(from: 0, to: list.count, by: 2).map { (list[$0], list[$0 + 1]) }
    return .list(pairs.sorted { $0.0.precedes($1.0) }.map { .list([$0, $1]) })
  }

  /// A name with its namespace, if it has one.
  private static func name(_ fields: [Value]) -> String? {
    switch (fields[0], fields[1]) {
    case (.none, .text(let name)): name
    case (.text(let namespace), .text(let name)): "\(namespace)/\(name)"
    default: nil
    }
  }

  /// The integer of bytes in two's complement.
  private static func integer(_ bytes: [UInt8]) -> Value? {
    var magnitude = bytes
    let isNegative = bytes.first ?? 0 >= 0x80
    if isNegative, let last = bytes.lastIndex(where: { $0 != 0 }) {
      magnitude = bytes[..<last].map(~) + [0 &- bytes[last]] + bytes[(last + 1)...]
    }
    return DecimalNumber(hexadecimal: hexadecimal(magnitude), isNegative: isNegative)?.value
  }

  private static func bytes(in value: Value) -> [UInt8]? {
    guard case .number(let literal) = value, literal.hasPrefix(bytesTag) else { return nil }
    let digits = Array(literal.utf8.dropFirst(bytesTag.utf8.count).dropLast())
    return stride(from: 1, to: digits.count, by: 2).compactMap { place in
      UInt8(String(decoding: digits[place - 1...place], as: UTF8.self), radix: 16)
    }
  }

  private static func hexadecimal(_ bytes: [UInt8]) -> String {
    bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }
}
