public import Determinism

/// A list that travels as one text, two letters for each of its bytes.
///
/// A campaign reads some hundred values about every run. One by one, JSON takes a twentieth of its time for them.
@propertyWrapper
public struct AsOneText<Element: BinaryCodable & Hashable>: Codable, Hashable, Sendable {
  /// The list.
  public var wrappedValue: [Element]

  /// Keeps a list.
  public init(wrappedValue: [Element]) {
    self.wrappedValue = wrappedValue
  }

  /// Reads the list from its letters.
  public init(from decoder: any Decoder) throws {
    var reader = ByteReader(Letters.bytes(of: try String(from: decoder)))
    wrappedValue = []
    while !reader.isAtEnd { wrappedValue.append(try Element(from: &reader)) }
  }

  /// Writes the list as letters.
  public func encode(to encoder: any Encoder) throws {
    var writer = ByteWriter()
    for element in wrappedValue { element.encode(into: &writer) }
    try Letters.text(of: writer.bytes).encode(to: encoder)
  }
}

/// Halves of bytes as the letters from `a` to `p`.
private enum Letters {
  private static let zero = UInt8(ascii: "a")

  static func text(of bytes: [UInt8]) -> String {
    let letters: [UInt8] = (0..<bytes.count * 2).map { (place: Int) -> UInt8 in
      let shift: Int = place % 2 * 4
      let half: UInt8 = bytes[place / 2] >> shift & 15
      return zero + half
    }
    return String(decoding: letters, as: UTF8.self)
  }

  static func bytes(of text: String) -> [UInt8] {
    let halves = Array(text.utf8).map { $0 &- zero }
    return (0..<halves.count / 2).map { (place: Int) -> UInt8 in
      let (low, high): (UInt8, UInt8) = (halves[place * 2], halves[place * 2 + 1])
      return low | high << 4
    }
  }
}
