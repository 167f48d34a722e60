/// Redis's protocol in its versions 2 and 3, with the replication stream.
struct RESPDecoder: WireDecoder {
  private static let deepest: Int = 16
  private static let mostElements: Int = 12
  private static let handshakes: [String] = ["HELLO", "AUTH", "CLIENT SET", "SELECT "]

  let readsRequests: Bool
  /// Whether the server has begun to feed a replica, and whether a snapshot comes first.
  private var isReplicating: Bool = false
  private var awaitsSnapshot: Bool = false

  init(readsRequests: Bool) { self.readsRequests = readsRequests }

  mutating func next(from cursor: inout ByteCursor) -> Decoded? {
    if cursor.letter == "\n" {
      return cursor.take(1).map { _ in Decoded("keep-alive", as: .oneWay) }
    }
    if awaitsSnapshot { return snapshot(from: &cursor) }
    if readsRequests || isReplicating { return command(from: &cursor) }
    let isPushed: Bool = cursor.letter == ">"
    let isError: Bool = cursor.letter == "-"
    guard let text = Self.value(from: &cursor, depth: 0) else { return nil }
    awaitsSnapshot = text.hasPrefix("FULLRESYNC ")
    isReplicating = awaitsSnapshot || text.hasPrefix("CONTINUE")
    let isPublished: Bool = ["[message ", "[pmessage ", "[smessage "].contains(
      where: text.hasPrefix)
    return Decoded(text, as: isPushed || isPublished ? .oneWay : .ordinary, isError: isError)
  }

  private func command(from cursor: inout ByteCursor) -> Decoded? {
    let words: String? =
      cursor.letter == "*"
      ? Self.value(from: &cursor, depth: 0, isBare: true)
      : cursor.line().flatMap { $0.isText ? $0.printable : nil }
    guard let words else { return nil }
    let capitals: String = words.prefix(16).uppercased()
    if isReplicating || capitals.hasPrefix("REPLCONF ACK") { return Decoded(words, as: .oneWay) }
    guard Self.handshakes.contains(where: capitals.hasPrefix) else { return Decoded(words) }
    // The arguments may hold a password.
    return Decoded(String(words.prefix { $0 != " " }), as: .handshake)
  }

  /// A snapshot has no line ending after it; without a length it ends with the mark that it announces.
  private mutating func snapshot(from cursor: inout ByteCursor) -> Decoded? {
    guard cursor.letter == "$", let head = cursor.line()?.dropFirst() else { return nil }
    var size: Int? = head.number()
    if head.starts(with: "EOF:".utf8), head.count == 44 {
      size = cursor.rest.place(of: Array(head.suffix(40))).map { $0 + 40 - cursor.rest.startIndex }
    }
    guard let size, cursor.take(size) != nil else { return nil }
    awaitsSnapshot = false
    return Decoded("an RDB snapshot of \(size) bytes", as: .oneWay)
  }

  private static func value(from cursor: inout ByteCursor, depth: Int, isBare: Bool = false)
    -> String?
  {
    guard depth < deepest, let type = cursor.letter, let head = cursor.line()?.dropFirst() else {
      return nil
    }
    if "+-:,(#".contains(type) { return head.printable }
    if type == "_" { return "nil" }
    guard "$!=*~>%".contains(type), let count = head.number(), count <= cursor.rest.count else {
      return nil
    }
    guard count >= 0 else { return "nil" }
    if "$!=".contains(type) {
      guard let bytes = cursor.take(count), cursor.line()?.isEmpty == true else { return nil }
      return bytes.isEmpty ? "\"\"" : bytes.printable
    }
    var parts: [String] = []
    let total: Int = type == "%" ? 2 * count : count
    for _ in 0..<total {
      guard let part = value(from: &cursor, depth: depth + 1) else { return nil }
      if parts.count < mostElements { parts.append(Decoded(part).text) }
    }
    let list: String = parts.joined(separator: " ") + (total > parts.count ? " ..." : "")
    return isBare ? list : (total > parts.count ? "\(total) elements " : "") + "[\(list)]"
  }
}
