/// Redis's protocol in its versions 2 and 3, with the replication stream.
struct RESPDecoder: WireDecoder {
  private static let deepest: Int = 16
  private static let mostElements: Int = 12
  private static let handshakes: [String] = [
    "HELLO", "AUTH", "CLIENT SET", "CLIENT MAINT", "SELECT ",
  ]

  /// The commands that await their replies: each name in capitals, and how many arguments it has.
  private var open: ArraySlice<(name: String, arguments: Int)> = []
  /// Each channel of a command is confirmed, and only the first confirmation is its reply.
  private var confirmationsOwed: Int = 0
  /// Whether arrays may be pushes, as in version 2 during a subscription.
  private var isSubscribed: Bool = false
  private var isMonitoring: Bool = false
  /// For how many more commands `CLIENT REPLY` has turned the replies off.
  private var unanswered: Int = 0
  /// Whether the server has begun to feed a replica, and whether a snapshot comes first.
  private var isReplicating: Bool = false
  private var awaitsSnapshot: Bool = false

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    if cursor.letter == "\n" {
      return cursor.take(1).map { _ in Decoded("keep-alive", as: .oneWay) }
    }
    if !isRequest, awaitsSnapshot { return snapshot(from: &cursor) }
    if isRequest || isReplicating { return command(from: &cursor, isReplicated: !isRequest) }
    guard Self.skipAttributes(in: &cursor, depth: 0), let type = cursor.letter,
      let text = Self.value(from: &cursor, depth: 0)
    else { return nil }
    guard !isPushed(text, of: type) else { return Decoded(text, as: .oneWay) }
    switch open.popFirst()?.name {
    case "PSYNC" where type == "+":
      (isReplicating, awaitsSnapshot) = (true, text.hasPrefix("FULLRESYNC "))
    case "MONITOR": isMonitoring = type == "+"
    case "RESET": (isSubscribed, isMonitoring) = (false, false)
    default: break
    }
    return Decoded(text, isError: type == "-" || type == "!")
  }

  /// Whether a value answers no command; its text alone cannot tell, since a stored value may have any.
  private mutating func isPushed(_ text: String, of type: Character) -> Bool {
    if type == "+" { return isMonitoring && text.first?.isNumber == true }
    guard type == ">" || type == "*" else { return false }
    let kind: String = text.dropFirst().prefix(16).prefix { $0 != " " }.uppercased()
    let isAwaited: Bool = open.first?.name == kind
    guard kind.hasSuffix("SUBSCRIBE"), type == ">" || isSubscribed || isAwaited else {
      return type == ">" || isSubscribed && kind.hasSuffix("MESSAGE")
    }
    isSubscribed = type == "*" && !text.hasSuffix(" 0]")
    if confirmationsOwed > 0 || !isAwaited {
      confirmationsOwed = max(0, confirmationsOwed - 1)
      return true
    }
    confirmationsOwed = max(0, (open.first?.arguments ?? 0) - 1)
    return false
  }

  private mutating func command(from cursor: inout ByteCursor, isReplicated: Bool) -> Decoded? {
    var head: ByteCursor = cursor
    let isInline: Bool = cursor.letter != "*"
    let words: String? =
      isInline
      ? cursor.line().flatMap { $0.isText ? $0.printable : nil }
      : Self.value(from: &cursor, depth: 0, isBare: true)
    guard let words else { return nil }
    let capitals: String = words.prefix(24).uppercased()
    let isHandshake: Bool = Self.handshakes.contains(where: capitals.hasPrefix) && !isReplicated
    // The arguments of a handshake may hold a password.
    let text: String = isHandshake ? String(words.prefix { $0 != " " }) : words
    guard !isReplicated, !capitals.hasPrefix("REPLCONF ACK"), isAnswered(capitals) else {
      return Decoded(text, as: .oneWay)
    }
    let count: Int? = isInline ? words.entries.count : head.line()?.dropFirst().number()
    open.append((String(capitals.prefix { $0 != " " }), max(1, count ?? 1) - 1))
    return Decoded(text, as: isHandshake ? .handshake : .ordinary)
  }

  private mutating func isAnswered(_ command: String) -> Bool {
    switch command {
    case "CLIENT REPLY OFF": unanswered = .max
    case "CLIENT REPLY SKIP": unanswered = max(unanswered, 2)
    case "CLIENT REPLY ON", "RESET": unanswered = 0
    default: break
    }
    defer { unanswered = max(0, unanswered - 1) }
    return unanswered == 0
  }

  /// Attributes are a map before a value, and no part of it.
  private static func skipAttributes(in cursor: inout ByteCursor, depth: Int) -> Bool {
    while cursor.letter == "|" {
      guard let count = cursor.line()?.dropFirst().number(),
        (0...cursor.rest.count).contains(count),
        (0..<2 * count).allSatisfy({ _ in value(from: &cursor, depth: depth + 1) != nil })
      else { return false }
    }
    return true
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
    guard depth < deepest, skipAttributes(in: &cursor, depth: depth), let type = cursor.letter,
      let head = cursor.line()?.dropFirst()
    else {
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
