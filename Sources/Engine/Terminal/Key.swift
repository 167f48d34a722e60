/// What somebody pressed.
package enum Key: Hashable, Sendable {
  /// A character that can be written.
  case character(Character)
  /// A letter together with Ctrl.
  case control(Character)
  /// Keys without a character.
  case enter, tab, escape, backspace, delete
  /// Keys that move.
  case up, down, left, right, home, end, pageUp, pageDown
  /// Something that has no meaning here.
  case unknown
}

extension Key {
  /// The sequences that terminals send for keys without a character, behind `ESC`.
  private static let sequences: [(text: String, key: Key)] = [
    ("[A", .up), ("[B", .down), ("[C", .right), ("[D", .left), ("OA", .up), ("OB", .down),
    ("OC", .right), ("OD", .left), ("[H", .home), ("[F", .end), ("OH", .home), ("OF", .end),
    ("[1~", .home), ("[4~", .end), ("[3~", .delete), ("[5~", .pageUp), ("[6~", .pageDown),
  ]

  /// The keys that some input stands for.
  ///
  /// An `ESC` with nothing behind it is the key itself: terminals send a sequence in one piece.
  package static func keys(in input: String) -> [Key] {
    var (rest, keys) = (Substring(input), [Key]())
    while let character = rest.popFirst() {
      guard character == "\u{1B}", let next = rest.first else {
        keys.append(key(character))
        continue
      }
      if let known = sequences.first(where: { rest.hasPrefix($0.text) }) {
        rest.removeFirst(known.text.count)
        keys.append(known.key)
      } else if next == "[" || next == "O" {
        // The rest of an unknown sequence ends with a letter or a tilde.
        let end = rest.dropFirst().firstIndex { $0.isLetter || $0 == "~" }
        rest = end.map { rest[rest.index(after: $0)...] } ?? ""
        keys.append(.unknown)
      } else {
        keys.append(.escape)
      }
    }
    return keys
  }

  private static func key(_ character: Character) -> Key {
    switch character {
    case "\r", "\n", "\r\n": return .enter
    case "\t": return .tab
    case "\u{1B}": return .escape
    case "\u{7F}", "\u{8}": return .backspace
    default: break
    }
    guard let code = character.asciiValue, code < 32 else { return .character(character) }
    return .control(Character(UnicodeScalar(code + 96)))
  }
}
