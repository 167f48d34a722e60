import Histories
import OrreryDrivers

/// The assertions in a line of an SDK's local output, as far as they can be read.
///
/// SDKs write what JSON does not allow, such as NaN and lone surrogates, and a line may be cut off or run into
/// the next. The verdict needs only a few plain members, so those are picked out of such a line one by one.
struct AssertionLine {
  /// The object of one assertion.
  struct Entry {
    let fields: JSON
    /// False if members may be missing.
    let isWhole: Bool
  }

  private static let key: String = "antithesis_assert"
  private static let quote: UInt8 = UInt8(ascii: "\"")

  private(set) var entries: [Entry] = []
  /// Whether it has something that may have been an assertion, and is none of the entries.
  private(set) var hasDebris: Bool = false

  init(_ line: String) {
    if let value = try? JSON(parsing: line) {
      entries = value[Self.key].map { [Entry(fields: $0, isWhole: true)] } ?? []
      hasDebris = value.members == nil
      return
    }
    let bytes: [UInt8] = Array(line.utf8)
    let marker: [UInt8] = Array("\"\(Self.key)\"".utf8)
    let starts: [Int] = bytes.indices.filter {
      bytes[$0] == Self.quote && bytes[$0...].starts(with: marker)
    }
    for (start, end) in zip(starts, starts.dropFirst() + [bytes.count]) {
      let (members, isWhole) = Self.members(in: bytes[start + marker.count..<end])
      entries.append(Entry(fields: .object(members), isWhole: isWhole))
    }
    // Before the first there may be nothing but its brace, or a whole event of another kind.
    let head: ArraySlice<UInt8> = bytes[..<(starts.first ?? bytes.count)]
    let visible: [UInt8] = head.filter { $0 > 32 }
    hasDebris =
      !visible.isEmpty && (starts.isEmpty || visible != [UInt8(ascii: "{")])
      && !(visible.first == UInt8(ascii: "{") && Self.members(in: head).isWhole)
  }

  /// The members of the first object in some bytes, and whether that ends; it does not recurse.
  private static func members(in bytes: ArraySlice<UInt8>)
    -> (members: [(key: String, value: JSON)], isWhole: Bool)
  {
    var members: [(key: String, value: JSON)] = []
    var (depth, start, isInString, isEscaped) = (0, bytes.startIndex, false, false)
    var key: String?
    for (place, byte) in zip(bytes.indices, bytes) {
      guard !isInString else {
        (isInString, isEscaped) = (isEscaped || byte != quote, !isEscaped && byte == 92)
        continue
      }
      switch Unicode.Scalar(byte) {
      case "\"": isInString = true
      case "{", "[":
        depth += 1
        if depth == 1 { start = place + 1 }
      case ":" where depth == 1: (key, start) = (value(bytes[start..<place]).string, place + 1)
      case "," where depth == 1, "}" where depth == 1:
        if let key = key.take() { members.append((key, value(bytes[start..<place]))) }
        guard byte == UInt8(ascii: ",") else { return (members, true) }
        start = place + 1
      case "}", "]": depth -= 1
      default: break
      }
    }
    if let key, let last = try? JSON(parsing: String(decoding: bytes[start...], as: UTF8.self)) {
      members.append((key, last))
    }
    return (members, false)
  }

  /// What is no JSON stays the text that it is.
  private static func value(_ bytes: ArraySlice<UInt8>) -> JSON {
    let text: String = String(decoding: bytes.drop { $0 <= 32 }, as: UTF8.self)
    return (try? JSON(parsing: text))
      ?? .text(text.hasPrefix("\"") ? String(text.dropFirst().dropLast()) : text)
  }
}
