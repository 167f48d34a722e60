/// Guesses what a request does from its words, where no protocol says so.
///
/// That serves the protocols without a decoder, and the names of gRPC's methods. A word means what it does in SQL,
/// Redis or HTTP.
enum UnknownProtocol {
  /// Usual verbs that those three lack.
  private static let verbs: [String: RequestMeaning] = RequestMeaning.table([
    (.upkeep, "PONG EHLO HELO NOOP USER PRI HEARTBEAT HEALTH KEEPALIVE"),
    (RequestMeaning(.reads), "READ FIND LIST STATUS STATS"),
    (RequestMeaning(.subscribes), "SUB"),
    (RequestMeaning(.mayAccumulate), "ADD"),
    (RequestMeaning(.takes), "POP DEQUEUE"),
    (RequestMeaning(.accumulates), "PUSH ENQUEUE"),
  ])

  /// The words that tell what a method does wherever they stand in its name, as in `LeaseKeepAlive` or `BatchGet`.
  private static let wordsOfNames: [String: RequestMeaning] = RequestMeaning.table([
    (.upkeep, "HEARTBEAT ALIVE PING VERSIONS SASL TELEMETRY"),
    (RequestMeaning(.reads), "GET FIND SHOW EXISTS FETCH METADATA DESCRIBE RANGE"),
    (RequestMeaning(.mayAccumulate), "PRODUCE TXN CREATE"),
  ])

  /// How many bytes at the start of a request must be text for its first word to count as its command.
  private static let textReach: Int = 16
  /// How many bytes of a request `PrintableRuns` needs to find its words.
  private static let wordReach: Int = 128

  private static func meaning(ofWord word: String) -> RequestMeaning? {
    verbs[word] ?? SQLMeaning.verbs[word] ?? RESPCommands.meanings[word]
      ?? HTTPDecoder.methods[word]
  }

  /// Without words, the size of a request has to tell its family.
  static func summary(of bytes: ArraySlice<UInt8>) -> RequestSummary {
    let runs: PrintableRuns = PrintableRuns(bytes.prefix(wordReach))
    guard !runs.isHandshakeOfTLS else { return .handshake }
    let words: [ArraySlice<UInt8>] = runs.words
    let known: [RequestSummary] = words.compactMap { word in
      meaning(ofWord: word.inCapitals).map { RequestSummary(verb: word, meaning: $0) }
    }
    // A transaction may begin in the same request as its work.
    let isLed: Bool =
      known.first?.family == words.first?.inCapitals && known.first?.meaning != .begin
    let command: RequestSummary? = words.first.flatMap {
      bytes.prefix(textReach).allSatisfy(\.isASCIIText)
        ? RequestSummary(verb: $0, meaning: .unknown) : nil
    }
    guard var summary = (isLed ? known.first : RequestSummary(together: known)) ?? command else {
      return RequestSummary(
        family: "\(RequestSummary.sizeClass(of: bytes.count))", meaning: .unknown)
    }
    summary.detail = PrintableRuns.detail(of: words)
    return summary
  }

  /// Describes a message that no decoder has read; if it is text, its first word is taken for its command.
  static func message(_ bytes: ArraySlice<UInt8>) -> Decoded {
    var decoded: Decoded = Decoded(opaque: bytes)
    guard let command = decoded.operation else { return decoded }
    decoded.meaning =
      meaning(ofWord: command.prefix(while: \.isLetter).uppercased())
      ?? RequestMeaning(effect(ofName: command[...]))
    return decoded
  }

  /// Guesses from a name such as `DeleteRange` or `get_user`; a name never proves that a repetition writes again.
  static func effect(ofName name: Substring) -> RequestEffect {
    var words: [ArraySlice<UInt8>] = []
    var previous: UInt8 = 0
    for byte in name.utf8 {
      defer { previous = byte }
      guard byte.isASCIILetter else { continue }
      if !previous.isASCIILetter || byte.isASCIICapital && !previous.isASCIICapital {
        words.append([])
      }
      words[words.count - 1].append(byte)
    }
    let all: [String] = words.map(\.inCapitals)
    let first: RequestEffect? = all.first.flatMap(meaning(ofWord:))?.effect
    // A noun may come first, as in `UserAdd`, and later nouns may look like verbs, as in `ChargeUser`.
    let others: [RequestEffect] = all.compactMap { word in
      wordsOfNames[word]?.effect
        ?? meaning(ofWord: word).flatMap { $0.effect > .unknown ? $0.effect : nil }
    }
    let effect: RequestEffect? = first == nil || first == .upkeep ? others.max() ?? first : first
    return effect == .accumulates ? .mayAccumulate : effect ?? .unknown
  }
}
