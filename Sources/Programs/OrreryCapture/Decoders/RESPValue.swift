/// One value of Redis's protocol, read as far as a message shows it.
struct RESPValue {
  /// How deep aggregates may be nested, which keeps damaged bytes from overflowing the stack.
  private static let deepest: Int = 16
  /// How many elements of an aggregate are kept; more would seldom fit into a message's text.
  private static let mostElements: Int = 12

  /// The first byte of the value, such as `+` for a simple string, `*` for an array or `>` for a push.
  let type: Character
  /// The content of a string or a number, or `nil` for a null; it is missing for an aggregate.
  private(set) var scalar: String?
  /// The texts of an aggregate's first elements.
  private(set) var elements: [String] = []
  /// How many elements an aggregate has, where each pair of a map counts as two.
  private(set) var count: Int = 0

  /// Takes one value with the attributes before it; nil if the bytes are not a whole value.
  init?(from cursor: inout ByteCursor, depth: Int = 0) {
    guard depth < Self.deepest, Self.skipAttributes(in: &cursor, depth: depth),
      let type = cursor.letter, let head = cursor.line()?.dropFirst()
    else { return nil }
    self.type = type
    guard !"+-:,(#_".contains(type) else {
      scalar = type == "_" ? "nil" : head.printable
      return
    }
    guard "$!=*~>%".contains(type), let length = head.number(), length <= cursor.rest.count else {
      return nil
    }
    if length < 0 {
      scalar = "nil"
    } else if "$!=".contains(type) {
      guard let bytes = cursor.take(length), cursor.line()?.isEmpty == true else { return nil }
      scalar = bytes.isEmpty ? "\"\"" : bytes.printable
    } else {
      count = type == "%" ? 2 * length : length
      for _ in 0..<count {
        guard let element = RESPValue(from: &cursor, depth: depth + 1) else { return nil }
        if elements.count < Self.mostElements { elements.append(Decoded.shortened(element.text)) }
      }
    }
  }

  var isError: Bool { type == "-" || type == "!" }

  /// Whether an aggregate has more elements than are kept.
  var isAbridged: Bool { count > elements.count }

  /// The value as a command is shown, with the elements of an aggregate as plain words.
  var words: String { scalar ?? elements.joined(separator: " ") + (isAbridged ? " ..." : "") }

  /// The value as a reply is shown, with an aggregate in brackets.
  var text: String { scalar ?? (isAbridged ? "\(count) elements [\(words)]" : "[\(words)]") }

  /// Skips the attributes, which are a map before a value and no part of it; returns false if they are damaged.
  private static func skipAttributes(in cursor: inout ByteCursor, depth: Int) -> Bool {
    while cursor.letter == "|" {
      guard let count = cursor.line()?.dropFirst().number(),
        (0...cursor.rest.count).contains(count),
        (0..<2 * count).allSatisfy({ _ in RESPValue(from: &cursor, depth: depth + 1) != nil })
      else { return false }
    }
    return true
  }
}
