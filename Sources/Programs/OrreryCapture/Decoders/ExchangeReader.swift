/// Pairs the requests of one connection with their replies while it runs, from its first byte on.
///
/// Requests that travel together count as one, since they share their fate. Without a decoder, as under TLS, a request
/// is all that the client sends until the server next does. HTTP/1 is read in that way too.
package struct ExchangeReader {
  package struct Request: Sendable {
    /// What it shares with all requests that differ only in their values; its secrets are masked.
    package let shape: String
    /// Its start with its values, whose secrets are masked too.
    package let text: String
    package let meaning: RequestMeaning
    package var isHTTP: Bool = false
    /// Whether its protocol defines what a repetition does to the data, which a broker or an application may hide.
    package var isOfStore: Bool = false
  }

  /// The whole reply to a request, whose number counts from zero.
  package typealias Answer = (number: Int, error: ReplyError?)

  /// With more undecoded bytes than these the decoder is given up, since each attempt reads them all.
  private static let mostBuffered: Int = 1 << 22
  /// The most different parts that name requests which travel together.
  private static let mostNamed: Int = 4
  private static let longestShape: Int = 100

  private var wire: WireProtocol?
  private var decoder: (any WireDecoder)?
  private var hasBegun: Bool = false
  private var buffers: (requests: [UInt8], replies: [UInt8]) = ([], [])
  /// The parts that await their replies.
  private var open: [(number: Int, call: Int?)] = []
  /// The first error among the replies to the parts of a request that is still open.
  private var errors: [Int: ReplyError] = [:]
  private var count: Int = 0
  /// Whether MySQL has been told to begin a transaction with each statement that is outside of one.
  package private(set) var beginsImplicitly: Bool = false

  package init() {}

  /// Takes what the client has sent at once; returns a request if that completes any which awaits a reply.
  package mutating func read(requests bytes: [UInt8], masking secrets: Secrets) -> Request? {
    buffers.requests += bytes
    if !hasBegun {
      (hasBegun, wire) = (true, WireProtocol(requests: bytes, replies: buffers.replies))
      decoder = wire == .http ? nil : wire?.decoder()
      // The server may have greeted.
      if decoder == nil { buffers.replies = [] } else { _ = decode(isRequest: false) }
    }
    guard decoder != nil else { return opaqueRequest(masking: secrets) }
    let parts: [Decoded] = decode(isRequest: true).filter { part in
      part.role != .oneWay && part.call != Decoded.noCall && !part.cancelsCall
        && !open.contains { $0.call != nil && $0.call == part.call }
    }.map { $0.finished(masking: secrets) }
    guard !parts.isEmpty else { return nil }
    open += parts.map { (count, $0.call) }
    count += 1
    if wire == .mysql,
      let match = parts.last?.text.firstMatch(of: /(?i)^SET\b.*autocommit ?= ?(\w+)/)
    {
      beginsImplicitly = ["0", "off"].contains(match.1.lowercased())
    }
    let main: [Decoded] = parts.filter { $0.meaning.effect > .upkeep }
    var shapes: [String] = []
    for shape in (main.isEmpty ? parts : main).lazy.map(shape).prefix(LiveRequest.mostMessages)
    where !shapes.contains(shape) { shapes.append(shape) }
    return Request(
      shape: shapes.prefix(Self.mostNamed).joined(separator: "; "),
      text: Decoded.shortened(parts.prefix(Self.mostNamed).map(\.text).joined(separator: "; ")),
      meaning: parts.reduce(.upkeep) { $0.followed(by: $1.meaning) },
      isOfStore: [.resp, .postgres, .mysql].contains(wire))
  }

  /// Takes what the server has sent at once; returns the requests whose replies that completes.
  package mutating func read(replies bytes: [UInt8]) -> [Answer] {
    buffers.replies += bytes
    guard hasBegun else { return [] }
    // The server answers what the decoder could not read.
    if decoder != nil, open.isEmpty, !buffers.requests.isEmpty { giveUp() }
    guard decoder != nil else { return opaqueAnswers() }
    var answers: [Answer] = []
    for reply in decode(isRequest: false) {
      let isAnswer: Bool = reply.role != .oneWay && reply.call != Decoded.noCall
      var places: [Int] = open.indices.filter {
        open[$0].call.map(reply.otherCalls.contains) == true
      }
      if isAnswer, let own = open.firstIndex(where: { $0.call == reply.call }),
        !places.contains(own)
      {
        places.append(own)
      }
      for place in places.sorted(by: >) {
        let number: Int = open.remove(at: place).number
        errors[number] = errors[number] ?? reply.error
        if !open.contains(where: { $0.number == number }) {
          answers.append((number, errors.removeValue(forKey: number)))
        }
      }
    }
    return answers
  }

  /// A decoder may change while it reads a part of a message, so each attempt is made by a copy.
  private mutating func decode(isRequest: Bool) -> [Decoded] {
    var cursor: ByteCursor = ByteCursor((isRequest ? buffers.requests : buffers.replies)[...])
    var all: [Decoded] = []
    while !cursor.rest.isEmpty {
      var (trial, rest): ((any WireDecoder)?, ByteCursor) = (decoder, cursor)
      guard let next = trial?.next(from: &rest, isRequest: isRequest) else { break }
      (decoder, cursor) = (trial, rest)
      all.append(next)
    }
    if isRequest {
      buffers.requests = Array(cursor.rest)
    } else {
      buffers.replies = Array(cursor.rest)
    }
    if cursor.rest.count > Self.mostBuffered { giveUp() }
    return all
  }

  private mutating func giveUp() { (decoder, buffers.requests) = (nil, []) }

  private mutating func opaqueRequest(masking secrets: Secrets) -> Request? {
    let bytes: [UInt8] = buffers.requests
    buffers.requests = []
    guard open.isEmpty else { return nil }
    open = [(count, nil)]
    count += 1
    let summary: RequestSummary = LiveRequest(bytes).summary
    let shown: [UInt8] = secrets.masking(Array(summary.isHTTP ? bytes.prefix { $0 >= 32 } : bytes))
    let text: String = Decoded(opaque: shown[...]).text
    return Request(
      shape: summary.isHTTP
        ? Self.withoutValues(text.entries.prefix(2).joined(separator: " ").prefix { $0 != "?" })
        : secrets.masking(summary.family),
      text: text, meaning: summary.meaning, isHTTP: summary.isHTTP)
  }

  private mutating func opaqueAnswers() -> [Answer] {
    let bytes: [UInt8] = buffers.replies
    guard wire != .http || open.isEmpty || HTTPResponseStart(bytes[...]) != .incomplete else {
      return []
    }
    buffers.replies = []
    guard !HTTPResponseStart.isInterim(bytes) else { return [] }
    let numbers: Set<Int> = Set(open.map(\.number))
    open = []
    return numbers.sorted().map { ($0, ReplyError(startOf: bytes[...])) }
  }

  private func shape(of part: Decoded) -> String {
    let operation: String = part.operation?.uppercased() ?? ""
    switch wire {
    case .postgres, .mysql:
      let statement: Substring = part.text.prefix(
        upTo: part.text.firstRange(of: " with (")?.lowerBound ?? part.text.endIndex)
      return Self.withoutValues(
        statement.prefix(
          upTo: statement.firstRange(of: " VALUES")?.lowerBound ?? statement.endIndex))
    // The first argument tells the scripts apart.
    case .resp where ["EVAL", "EVALSHA", "FCALL"].contains(operation):
      return "\(operation) \(part.key?.prefix(Self.longestShape / 2) ?? "")"
    case .resp: return operation
    default: return part.operation ?? ""
    }
  }

  /// Puts one question mark for each string, each word with a digit, and each list of those.
  private static func withoutValues(_ text: Substring) -> String {
    var (shape, rest): ([UInt8], ArraySlice<UInt8>) = ([], ArraySlice(text.utf8))
    let isOfWord = { (byte: UInt8) in
      byte.isASCIILetter || byte.isASCIIDigit || "$_".utf8.contains(byte)
    }
    while let first = rest.first, shape.count < longestShape {
      let isString: Bool = first == UInt8(ascii: "'")
      let length: Int =
        isString
        ? rest.dropFirst().prefix { $0 != first }.count + 2
        : max(1, rest.prefix(while: isOfWord).count)
      let token: ArraySlice<UInt8> = rest.prefix(length)
      rest = rest.dropFirst(length)
      guard isString || token.contains(where: \.isASCIIDigit) else {
        shape += token
        continue
      }
      let gap: Int = shape.reversed().prefix(while: ", -".utf8.contains).count
      if shape.dropLast(gap).last == UInt8(ascii: "?") {
        shape.removeLast(gap)
      } else {
        shape += "?".utf8
      }
    }
    return String(decoding: shape, as: UTF8.self)
  }
}
