/// A request on a running connection, which is decoded only when a fault or a check asks about it.
///
/// Unlike a `CapturedMessage`, it may be cut short or hold several messages, and no decoder has followed its connection
/// unless `CallTracker` has. So the execution of a statement that was prepared earlier has an unknown effect.
package struct LiveRequest {
  /// How many bytes are read of a request that shows its protocol itself, which bounds the cost of each segment.
  private static let reach: Int = 1_024
  /// How many messages are read of those that travel together.
  static let mostMessages: Int = 16
  private static let longestShown: Int = 60

  /// What is searched for a text; for a tracked call, its decoded text and a line feed precede its frames.
  package private(set) var bytes: [UInt8]
  private let wire: WireProtocol?
  private var call: (text: String, summary: RequestSummary)?

  /// Takes the start of a request; `wire` is the protocol of its connection, if that is known.
  package init(_ bytes: [UInt8], in wire: WireProtocol? = nil) {
    (self.bytes, self.wire) = (bytes, wire)
  }

  package init(_ call: CallTracker.Call) {
    self.init(Array(call.text.utf8) + [UInt8(ascii: "\n")] + call.bytes)
    self.call = (call.text, call.summary)
  }

  /// The same request with only its first bytes.
  package func prefix(_ count: Int) -> LiveRequest {
    var start: LiveRequest = self
    start.bytes = Array(bytes.prefix(count))
    return start
  }

  package var summary: RequestSummary {
    if let summary = call?.summary ?? decoded { return summary }
    let start: ArraySlice<UInt8> = bytes.prefix(Self.reach)
    if let summary = KafkaDecoder.summary(startOf: start) { return summary }
    guard
      var summary = HTTPDecoder.summary(startOf: start) ?? RESPDecoder.summary(startOf: start)
        ?? PostgresDecoder.summary(startOf: start) ?? MySQLDecoder.summary(startOf: start)
    else { return UnknownProtocol.summary(of: bytes[...]) }
    summary.detail = PrintableRuns(start).detail
    return summary
  }

  /// The summary in a protocol whose requests do not show their protocol, but need no earlier ones to be decoded.
  private var decoded: RequestSummary? {
    guard var decoder = wire?.decoderOfLaterRequests else { return nil }
    var cursor: ByteCursor = ByteCursor(bytes[...])
    var summaries: [RequestSummary] = []
    for _ in 0..<Self.mostMessages {
      guard !cursor.rest.isEmpty, let next = decoder.next(from: &cursor, isRequest: true) else {
        break
      }
      if next.operation != nil { summaries.append(RequestSummary(of: next)) }
    }
    return RequestSummary(together: summaries)
  }

  /// Whether it has a text, in its bytes or in the form that a story shows.
  package func contains(_ text: String) -> Bool {
    let wanted: [UInt8] = Array(text.utf8)
    return wanted.isEmpty || bytes.firstRange(of: wanted) != nil
      || PrintableRuns(bytes[...]).line(ofFirst: .max).firstRange(of: wanted) != nil
  }

  /// Its start in quotes, or what it is if that cannot be read.
  package func shown(masking secrets: Secrets) -> String {
    guard let text = call.map({ secrets.masking($0.text) }) else {
      return PrintableRuns(secrets.masking(bytes)[...]).shown(atMost: Self.longestShown)
    }
    // The path of a method is never cut.
    let count: Int = max(Self.longestShown, text.prefix { $0 != " " }.count)
    return "\"\(text.prefix(count))\(text.count > count ? "..." : "")\""
  }
}

/// What a live request does, and which others are like it.
package struct RequestSummary: Sendable {
  static let handshake: RequestSummary = RequestSummary(family: "handshake", meaning: .upkeep)

  /// What it shares with its retries: its command, method or API, or else its first word or the class of its size.
  package let family: String
  /// What tells kinds of request within a family apart, whatever their values.
  package internal(set) var detail: String = ""
  package private(set) var meaning: RequestMeaning
  /// Its verb as a fault's `request` finds it; nil unless that is a well-known one, and so no data of a user.
  package internal(set) var verb: String?
  /// Whether it is a request of HTTP/1.
  package internal(set) var isHTTP: Bool = false

  init(family: String, meaning: RequestMeaning) { (self.family, self.meaning) = (family, meaning) }

  /// Takes a verb as the request spells it.
  init(verb: ArraySlice<UInt8>, meaning: RequestMeaning) {
    self.init(family: verb.inCapitals, meaning: meaning)
    if meaning != .unknown { self.verb = String(decoding: verb, as: UTF8.self) }
  }

  init(of request: Decoded) {
    self.init(family: request.operation ?? "", meaning: request.meaning)
    detail = request.key.map { PrintableRuns(ArraySlice($0.utf8)).detail } ?? ""
  }

  /// Sums up requests that travel together, which are named after the one with most at stake; nil if there are none.
  init?(together parts: [RequestSummary]) {
    guard let main = parts.max(by: { $0.meaning.effect < $1.meaning.effect }) else { return nil }
    self = main
    meaning = parts.reduce(.upkeep) { $0.followed(by: $1.meaning) }
  }

  /// Sorts sizes into four classes for each doubling.
  package static func sizeClass(of count: Int) -> Int {
    let shift: Int = max(0, Int.bitWidth - count.leadingZeroBitCount - 3)
    return 4 * shift + count >> shift
  }
}
