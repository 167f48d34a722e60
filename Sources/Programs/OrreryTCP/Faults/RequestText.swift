/// What can be read of a request whose protocol nobody has named.
struct RequestText {
  /// What a request is likely to do, to judge by its words; the later, the more a repetition may harm.
  enum Purpose: Comparable {
    /// A handshake or a heartbeat.
    case courtesy
    case reading, unknown
    /// It removes something and returns it, if there is anything.
    case taking
    case changing
  }

  /// The verbs of HTTP, SQL, Redis and their like.
  private static let verbs: [String: Purpose] = table([
    (
      Purpose.courtesy,
      "PING PONG HELLO EHLO HELO AUTH CLIENT COMMAND INFO REPLCONF ROLE QUIT NOOP USER BEGIN "
        + "ROLLBACK DISCARD DEALLOCATE WATCH UNWATCH OPTIONS PRI HEARTBEAT HEALTH KEEPALIVE"
    ),
    (
      .reading,
      "GET HEAD SELECT SHOW READ FIND LIST STATUS STATS MGET HGET HMGET HGETALL EXISTS TTL PTTL TYPE "
        + "KEYS SCAN LLEN LRANGE SCARD SMEMBERS SISMEMBER ZCARD ZSCORE ZRANGE ZRANGEBYSCORE "
        + "ZREVRANGEBYSCORE XLEN XRANGE XREAD"
    ),
    (.unknown, "SET PUT"),
    (
      .taking,
      "POP LPOP RPOP BLPOP BRPOP LMPOP BLMPOP SPOP ZPOPMIN ZPOPMAX BZPOPMIN BZPOPMAX LMOVE BLMOVE "
        + "RPOPLPUSH BRPOPLPUSH GETDEL XREADGROUP DEQUEUE"
    ),
    (
      .changing,
      "POST PATCH COMMIT INSERT UPDATE DELETE CALL INCR INCRBY INCRBYFLOAT DECR DECRBY HINCRBY "
        + "HINCRBYFLOAT ZINCRBY APPEND PUSH LPUSH RPUSH XADD PUBLISH SETNX GETSET MULTI EXEC EVAL "
        + "EVALSHA FCALL ADD ENQUEUE"
    ),
  ])

  /// The words in the names of Kafka's APIs and of usual methods of gRPC.
  private static let wordsOfNames: [String: Purpose] = table([
    (.courtesy, "HEARTBEAT ALIVE VERSIONS SASL TELEMETRY"),
    (.reading, "FETCH METADATA DESCRIBE RANGE"), (.changing, "PRODUCE COMMIT TXN CREATE"),
  ])

  /// It stands before the name of a decoded call, and a line feed between that and its bytes.
  private static let mark: [UInt8] = [255, 0, 254, 0, 253, 0, 252, 0]
  private static let longestShown: Int = 60

  private let bytes: [UInt8]
  /// The words of a decoder, for a call of HTTP/2 or Kafka.
  private let name: String?

  init(_ bytes: [UInt8]) {
    guard bytes.starts(with: Self.mark) else {
      (self.bytes, name) = (bytes, nil)
      return
    }
    self.bytes = Array(bytes.dropFirst(Self.mark.count))
    name = String(decoding: self.bytes.prefix { $0 != 10 }, as: UTF8.self)
  }

  /// A decoded call as bytes, so that it is kept, masked and searched like any other request.
  static func bytes(named name: String, with content: [UInt8]) -> [UInt8] {
    mark + Array(name.utf8) + [10] + content
  }

  /// Whether a word in capitals is one of the well-known verbs, which is never a user's data.
  static func isVerb(_ word: String) -> Bool { verbs[word] != nil }

  private static func table(_ rows: [(Purpose, String)]) -> [String: Purpose] {
    rows.reduce(into: [:]) { table, row in
      for word in row.1.split(separator: " ") { table[String(word)] = row.0 }
    }
  }

  /// Whether it begins with a record of TLS.
  private var isEncrypted: Bool { bytes.count > 5 && (20...23).contains(bytes[0]) && bytes[1] == 3 }

  /// Whether it begins with a type and a length, as PostgreSQL's messages do.
  private var isFramed: Bool { bytes.count > 4 && Self.isLetter(bytes[0]) && bytes[1] == 0 }

  /// Whether it belongs to the handshake of TLS, or to PostgreSQL's request for that or its password.
  private var isHandshake: Bool {
    // The client's `Finished` follows a change of cipher, and a request may follow in the same read.
    if isEncrypted { return bytes[0] == 22 || bytes[0] == 20 && bytes.count <= 80 }
    return isFramed && bytes[0] == UInt8(ascii: "p") || bytes.starts(with: [0, 0, 0, 8, 4, 210])
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (97...122).contains(byte | 32) }
  private static func isDigit(_ byte: UInt8) -> Bool { (48...57).contains(byte) }

  /// Its printable runs with a space between them, without the lengths of Redis's protocol.
  private func readable(atMost count: Int) -> [UInt8] {
    guard !isEncrypted else { return [] }
    let isOfRedis: Bool = bytes.first == UInt8(ascii: "*")
    let runs: [ArraySlice<UInt8>] = bytes.prefix(count).dropFirst(isFramed ? 5 : 0)
      .split { !(32..<127).contains($0) }
      .filter { run in
        !isOfRedis || !"*$".utf8.contains(run[run.startIndex])
          || !run.dropFirst().allSatisfy(Self.isDigit)
      }
    return Array(runs.joined(separator: [32]))
  }

  /// Its first words in capitals; what has a digit is taken for a value, and left out.
  private var words: [String] {
    readable(atMost: 128).split { !Self.isLetter($0) && !Self.isDigit($0) }
      .filter { $0.count > 2 && $0.allSatisfy(Self.isLetter) }.prefix(6)
      .map { String(decoding: $0.map { $0 & ~32 }, as: UTF8.self) }
  }

  /// What requests of its family share, what tells kinds within that apart, and what they are for.
  ///
  /// Without words, the size has to stand for them.
  var summary: (family: String, detail: String, purpose: Purpose) {
    if let name { return Self.summary(ofCall: name) }
    guard !isHandshake else { return ("handshake", "", .courtesy) }
    let words: [String] = words
    let known: [(word: String, purpose: Purpose)] = words.compactMap { word in
      Self.verbs[word].map { (word, $0) }
    }
    let detail: String = words.prefix(3).joined(separator: " ")
    // A transaction may begin in the same request as its work.
    let isLed: Bool = known.first?.word == words.first && words.first != "BEGIN"
    if let verb = isLed ? known.first : known.max(by: { $0.purpose < $1.purpose }) {
      return (verb.word, detail, verb.purpose)
    }
    let isText: Bool = bytes.prefix(16).allSatisfy { (9..<127).contains($0) }
    guard isText, let first = words.first else {
      return ("\(Self.sizeClass(of: bytes.count))", "", .unknown)
    }
    return (first, detail, .unknown)
  }

  /// The family is the API, the path of gRPC or the method of HTTP; the last of those has a path that follows.
  private static func summary(ofCall name: String) -> (String, String, Purpose) {
    let family: Substring = name.prefix { $0 != " " }
    if let purpose = verbs[String(family)] {
      return (String(family), RequestText(Array(name.utf8)).summary.detail, purpose)
    }
    guard !family.hasPrefix("/grpc.health.") else { return (String(family), "", .courtesy) }
    let method: Substring = family.split(separator: "/").last ?? ""
    let words: [String] = method.map { $0.isUppercase ? " \($0)" : $0.uppercased() }.joined()
      .split(separator: " ").map(String.init)
    let purpose: Purpose? =
      words.first.flatMap { verbs[$0] } ?? words.compactMap { wordsOfNames[$0] }.max()
    return (String(family), "", purpose ?? .unknown)
  }

  /// Four classes for each doubling.
  static func sizeClass(of count: Int) -> Int {
    let shift: Int = max(0, Int.bitWidth - count.leadingZeroBitCount - 3)
    return 4 * shift + count >> shift
  }

  /// Whether it has a text, in its bytes or in the form that a story shows.
  func contains(_ text: String) -> Bool {
    let wanted: [UInt8] = Array(text.utf8)
    return wanted.isEmpty || bytes.firstRange(of: wanted) != nil
      || readable(atMost: .max).firstRange(of: wanted) != nil
  }

  /// Its start in quotes, or what it is if that cannot be read.
  var shown: String {
    if let name {
      // The path of a method is never cut.
      let count: Int = max(Self.longestShown, name.prefix { $0 != " " }.count)
      return "\"\(name.prefix(count))\(name.count > count ? "..." : "")\""
    }
    guard !isEncrypted else { return isHandshake ? "a TLS handshake" : "a request in TLS" }
    guard !words.isEmpty || bytes.allSatisfy({ (9..<127).contains($0) }) else {
      return "a binary request"
    }
    var text: [UInt8] = readable(atMost: 512)
    if let version = text.firstRange(of: Array(" HTTP/1.".utf8)) {
      text.removeSubrange(version.lowerBound...)
    }
    let start: String = String(decoding: text.prefix(Self.longestShown), as: UTF8.self)
    return "\"\(start)\(text.count > Self.longestShown ? "..." : "")\""
  }
}
