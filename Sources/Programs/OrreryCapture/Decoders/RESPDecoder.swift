/// Decodes Redis's protocol RESP in its versions 2 and 3, including the stream from a primary to a replica.
struct RESPDecoder: WireDecoder {
  /// The length of the random mark that ends a snapshot of unknown size.
  private static let snapshotMarkLength: Int = 40
  /// The errors that tell a client what to send next.
  private static let redirections: [String] = ["MOVED", "ASK", "NOSCRIPT"]
  /// The fewest capitals that are taken for the code of an error, if nothing else says that a reply is of Redis.
  private static let shortestCode: Int = 3
  /// How many bytes are kept of each word of a live request, which is enough for any command or option.
  private static let longestKeyword: Int = 32

  /// The commands that await their replies, each with its name in capitals and its number of arguments.
  private var open: ArraySlice<(name: String, arguments: Int)> = []
  /// How many more confirmations belong to the last answered command.
  ///
  /// The server confirms each channel of a subscription, and only the first confirmation counts as the reply.
  private var confirmationsOwed: Int = 0
  /// Whether the client has a subscription in version 2, where pushes come as ordinary arrays.
  private var isSubscribed: Bool = false
  private var isMonitoring: Bool = false
  /// For how many more commands `CLIENT REPLY` has turned the replies off.
  private var unanswered: Int = 0
  /// Whether the server has begun to send its replication stream on this connection.
  private var isReplicating: Bool = false
  private var awaitsSnapshot: Bool = false

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    if cursor.letter == "\n" {
      return cursor.take(1).map { _ in Decoded("keep-alive", as: .oneWay) }
    }
    if !isRequest, awaitsSnapshot { return snapshot(from: &cursor) }
    if isRequest || isReplicating { return command(from: &cursor, isReplicated: !isRequest) }
    guard let value = RESPValue(from: &cursor) else { return nil }
    guard !isPushed(value) else {
      // A push of a subscription has its kind and then its channel or pattern.
      return Decoded(
        value.text, as: .oneWay, operation: value.elements.at(0), key: value.elements.at(1))
    }
    switch open.popFirst()?.name {
    case "PSYNC" where value.type == "+":
      (isReplicating, awaitsSnapshot) = (true, value.scalar?.hasPrefix("FULLRESYNC ") == true)
    case "MONITOR": isMonitoring = value.type == "+"
    case "RESET": (isSubscribed, isMonitoring) = (false, false)
    default: break
    }
    return Decoded(value.text, error: value.isError ? Self.error(ArraySlice(value.text.utf8)) : nil)
  }

  /// The text of an error begins with its code, in capitals.
  private static func error(_ text: ArraySlice<UInt8>) -> ReplyError {
    let code: String = text.prefix(while: \.isASCIICapital).inCapitals
    return ReplyError("-" + code, is: redirections.contains(code) ? .redirection : .failure)
  }

  /// The error at the start of a live reply; in a transaction it follows the reply to `MULTI`.
  static func error(startOf reply: ArraySlice<UInt8>) -> ReplyError? {
    var rest: ArraySlice<UInt8> = reply.trimmingPrefix("+OK\r\n".utf8)
    guard rest.popFirst() == UInt8(ascii: "-"),
      let end = rest.firstIndex(where: { !$0.isASCIICapital }),
      end - rest.startIndex >= shortestCode
    else { return nil }
    return error(rest)
  }

  /// Sums up the commands at the start of a live request, of which the last may be cut short; nil if there are none.
  static func summary(startOf request: ArraySlice<UInt8>) -> RequestSummary? {
    var cursor: ByteCursor = ByteCursor(request)
    var commands: [RequestSummary] = []
    while commands.count < LiveRequest.mostMessages, let count = cursor.respLength(after: "*") {
      var words: [ArraySlice<UInt8>] = []
      while words.count < count, let length = cursor.respLength(after: "$"),
        let word = cursor.take(length)
      {
        words.append(word.prefix(longestKeyword))
        _ = cursor.line()
      }
      guard let name = words.first else { break }
      let meaning: RequestMeaning = RESPCommands.meaning(
        of: words.prefix(RESPCommands.mostWords).map(\.inCapitals))
      commands.append(RequestSummary(verb: name, meaning: meaning))
      if words.count < count { break }
    }
    return RequestSummary(together: commands)
  }

  /// Whether a value answers no command.
  ///
  /// That depends on the session, since a stored value may look like a push.
  private mutating func isPushed(_ value: RESPValue) -> Bool {
    // Each line of MONITOR begins with a timestamp.
    if value.type == "+" { return isMonitoring && value.scalar?.first?.isNumber == true }
    guard value.type == ">" || value.type == "*" else { return false }
    let isPushType: Bool = value.type == ">"
    let first: String = value.count > 1 && !value.isAbridged ? value.elements[0] : ""
    let kind: String = first.prefix { $0 != " " }.uppercased()
    let isAwaited: Bool = open.first?.name == kind
    guard kind.hasSuffix("SUBSCRIBE"), isPushType || isSubscribed || isAwaited else {
      return isPushType || isSubscribed && kind.hasSuffix("MESSAGE")
    }
    // A confirmation ends with the number of subscriptions that remain.
    isSubscribed = !isPushType && value.elements.last != "0"
    if confirmationsOwed > 0 || !isAwaited {
      confirmationsOwed = max(0, confirmationsOwed - 1)
      return true
    }
    confirmationsOwed = max(0, (open.first?.arguments ?? 0) - 1)
    return false
  }

  private mutating func command(from cursor: inout ByteCursor, isReplicated: Bool) -> Decoded? {
    guard let command = RESPCommand(from: &cursor) else { return nil }
    let isHandshake: Bool = command.isHandshake && !isReplicated
    let isOneWay: Bool =
      isReplicated || command.keywords.starts(with: ["REPLCONF", "ACK"]) || !isAnswered(command)
    if !isOneWay { open.append((command.keywords.first ?? "", command.argumentCount)) }
    // The arguments of a handshake may hold a password.
    return Decoded(
      isHandshake ? command.name : command.text,
      as: isOneWay ? .oneWay : isHandshake ? .handshake : .ordinary, operation: command.name,
      key: isHandshake ? nil : command.firstArgument, meaning: command.meaning)
  }

  /// Whether the server replies to a command; it also follows the changes that `CLIENT REPLY` makes.
  private mutating func isAnswered(_ command: RESPCommand) -> Bool {
    switch command.keywords {
    case ["CLIENT", "REPLY", "OFF"]: unanswered = .max
    // The command SKIP itself gets no reply, and neither does the next command.
    case ["CLIENT", "REPLY", "SKIP"]: unanswered = max(unanswered, 2)
    case ["CLIENT", "REPLY", "ON"], ["RESET"]: unanswered = 0
    default: break
    }
    defer { unanswered = max(0, unanswered - 1) }
    return unanswered == 0
  }

  /// Takes the RDB snapshot of a full resynchronisation.
  ///
  /// It has no line ending after it, and if its size is not given, it ends with the mark that its header announces.
  private mutating func snapshot(from cursor: inout ByteCursor) -> Decoded? {
    guard cursor.letter == "$", let head = cursor.line()?.dropFirst() else { return nil }
    var size: Int? = head.number()
    let mark: [UInt8] = Array(head.dropFirst("EOF:".count))
    if head.starts(with: "EOF:".utf8), mark.count == Self.snapshotMarkLength {
      size = cursor.rest.place(of: mark).map { $0 + mark.count - cursor.rest.startIndex }
    }
    guard let size, cursor.take(size) != nil else { return nil }
    awaitsSnapshot = false
    return Decoded("an RDB snapshot of \(size) bytes", as: .oneWay)
  }
}

/// A command of Redis, which is an array of strings or, in the inline form, a line of words.
private struct RESPCommand {
  /// How many words tell the commands that change a session, such as `CLIENT REPLY OFF`, from longer ones.
  private static let keywordCount: Int = 4

  let text: String
  /// The first word, as the client spells it.
  let name: String
  let firstArgument: String?
  let argumentCount: Int
  /// The first few words in capitals.
  let keywords: [String]
  let meaning: RequestMeaning

  init?(from cursor: inout ByteCursor) {
    let parts: [String]
    if cursor.letter == "*" {
      guard let value = RESPValue(from: &cursor) else { return nil }
      (text, parts, argumentCount) = (value.words, value.elements, max(0, value.count - 1))
    } else {
      guard let line = cursor.line(), line.isText else { return nil }
      text = line.printable
      parts = text.entries
      argumentCount = max(0, parts.count - 1)
    }
    // A client may wrongly send `AUTH password` as one string, and the password must stay hidden then too.
    let words: [String] = parts.prefix(Self.keywordCount).flatMap(\.entries)
    (name, firstArgument) = (words.first ?? "", parts.at(1))
    keywords = words.prefix(Self.keywordCount).map { $0.uppercased() }
    let arguments: [String] = parts.prefix(RESPCommands.mostWords).dropFirst().map {
      $0.uppercased()
    }
    meaning = RESPCommands.meaning(of: keywords.prefix(1) + arguments)
  }

  /// Whether the command only sets up a session.
  var isHandshake: Bool {
    guard let first = keywords.first else { return false }
    let second: String = keywords.at(1) ?? ""
    return first.hasPrefix("HELLO") || first.hasPrefix("AUTH")
      || first == "SELECT" && keywords.count > 1
      || first == "CLIENT" && (second.hasPrefix("SET") || second.hasPrefix("MAINT"))
  }
}

extension ByteCursor {
  /// Reads the line that gives the length of an array or a string; nil if it has another type.
  fileprivate mutating func respLength(after type: Unicode.Scalar) -> Int? {
    guard rest.first == UInt8(ascii: type) else { return nil }
    return line().flatMap { Int(String(decoding: $0.dropFirst(), as: UTF8.self)) }
  }
}
