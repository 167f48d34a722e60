/// The printable parts of a request in any protocol, in which a fault searches for its text, and which it quotes.
struct PrintableRuns {
  /// How many bytes are searched for words, and how many are quoted from.
  private static let reach: (words: Int, quote: Int) = (128, 512)
  /// How many words are searched for a verb, and how many tell a kind of request.
  private static let mostWords: (searched: Int, telling: Int) = (6, 3)
  private static let shortestWord: Int = 3
  /// The size of a type and a length, which precede a message of PostgreSQL.
  private static let frameSize: Int = 5
  /// The types of a record of TLS that change the cipher, that belong to the handshake, and that hold data.
  private static let recordTypes: (cipher: UInt8, handshake: UInt8, data: UInt8) = (20, 22, 23)
  /// The most bytes of a change of cipher with the client's `Finished`; more mean that a request follows them.
  private static let longestFinished: Int = 80

  private let bytes: [UInt8]

  init(_ bytes: ArraySlice<UInt8>) { self.bytes = Array(bytes) }

  /// Whether it begins with a record of TLS.
  private var isEncrypted: Bool {
    bytes.count > 5 && (Self.recordTypes.cipher...Self.recordTypes.data).contains(bytes[0])
      && bytes[1] == 3
  }

  var isHandshakeOfTLS: Bool {
    isEncrypted
      && (bytes[0] == Self.recordTypes.handshake
        || bytes[0] == Self.recordTypes.cipher && bytes.count <= Self.longestFinished)
  }

  /// The runs with a space between them, without the frame of PostgreSQL and the lengths of Redis.
  func line(ofFirst count: Int) -> [UInt8] {
    guard !isEncrypted else { return [] }
    let isFramed: Bool = bytes.count >= Self.frameSize && bytes[0].isASCIILetter && bytes[1] == 0
    let isOfRedis: Bool = bytes.first == UInt8(ascii: "*")
    let runs: [ArraySlice<UInt8>] = bytes.prefix(count).dropFirst(isFramed ? Self.frameSize : 0)
      .split { !(32..<127).contains($0) }
      .filter { run in
        !isOfRedis || !"*$".utf8.contains(run[run.startIndex])
          || !run.dropFirst().allSatisfy(\.isASCIIDigit)
      }
    return Array(runs.joined(separator: [32]))
  }

  /// The first words; what has a digit is taken for a value, and left out.
  var words: [ArraySlice<UInt8>] {
    Array(
      line(ofFirst: Self.reach.words).split { !$0.isASCIILetter && !$0.isASCIIDigit }
        .filter { $0.count >= Self.shortestWord && $0.allSatisfy(\.isASCIILetter) }
        .prefix(Self.mostWords.searched))
  }

  /// The words that tell this kind of request from others.
  var detail: String { Self.detail(of: words) }

  static func detail(of words: [ArraySlice<UInt8>]) -> String {
    words.prefix(mostWords.telling).map(\.inCapitals).joined(separator: " ")
  }

  /// Its first characters in quotes, or what it is if they cannot be read.
  func shown(atMost count: Int) -> String {
    guard !isEncrypted else { return isHandshakeOfTLS ? "a TLS handshake" : "a request in TLS" }
    guard !words.isEmpty || bytes.allSatisfy(\.isASCIIText) else { return "a binary request" }
    var text: [UInt8] = line(ofFirst: Self.reach.quote)
    if let version = text.firstRange(of: Array(" HTTP/1.".utf8)) {
      text.removeSubrange(version.lowerBound...)
    }
    let start: String = String(decoding: text.prefix(count), as: UTF8.self)
    return "\"\(start)\(text.count > count ? "..." : "")\""
  }
}

extension UInt8 {
  var isASCIILetter: Bool { (97...122).contains(self | 32) }
  var isASCIIDigit: Bool { (48...57).contains(self) }
  var isASCIICapital: Bool { (65...90).contains(self) }
  var isASCIIText: Bool { (9..<127).contains(self) }
  var inCapitals: UInt8 { isASCIILetter ? self & ~32 : self }
}

extension ArraySlice<UInt8> {
  var inCapitals: String { String(decoding: map(\.inCapitals), as: UTF8.self) }
}
