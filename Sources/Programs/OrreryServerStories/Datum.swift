import ProtocolKit
import Reporting
import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture

/// The written value that a violation is about, and how to recognise it in the bytes of messages and files.
///
/// An example is a lost element of a set, or a job that ran twice. Workloads write small numbers, which occur
/// everywhere by chance. So a value is recognised by a unique ID in its request, or else by a part of that request
/// which servers copy, such as the value with its padding, and only failing both by its digits.
struct Datum {
  /// The client operation that wrote the value.
  let call: CapturedRun.Call
  /// What the failure report calls the value, such as `the value 7` or `job 29`.
  let name: String
  /// The phrase, such as `job 29` or `value 7`, by which a log line or a message may mention this client-written value.
  let mention: NumberedName
  /// The client's request that carried the written value to a server.
  ///
  /// If no request of the writing operation contains the value's digits, it is that operation's last request.
  let carrier: CapturedMessage
  /// Byte strings that identify the value wherever they occur; empty if it can be recognised only by its digits.
  private(set) var marks: [[UInt8]] = []
  /// The integer that the client wrote, in decimal ASCII digits.
  private let digits: [UInt8]

  /// Finds the value that a run's violation is about; returns nil unless it is about a single written value.
  init?(in run: CapturedRun) {
    guard let call = Self.writer(in: run) else { return nil }
    self.init(writtenBy: call, in: run)
  }

  /// Describes the value that an operation wrote; returns nil unless it is an integer and a request was sent.
  init?(writtenBy call: CapturedRun.Call, in run: CapturedRun) {
    guard case .integer(let number) = call.operation.written,
      let last = run.traffic(of: call).last
    else { return nil }
    let digits: [UInt8] = Array(String(number).utf8)
    let traffic: ArraySlice<CapturedMessage> = run.traffic(of: call)
    (self.call, self.digits) = (call, digits)
    name = call.function == "submit" ? "job \(number)" : "the value \(number)"
    mention = NumberedName(
      word: call.function == "submit" ? "job" : "value", digits: String(number))
    let spelled: [CapturedMessage] = traffic.filter {
      $0.received != nil && ArraySlice($0.text.utf8).index(ofNumber: digits) != nil
    }
    // A server may redirect or refuse it, so the one that was asked last counts.
    carrier = spelled.first { $0.recipient == spelled.last?.recipient } ?? last
    let others: [CapturedMessage] = run.calls.filter { $0.id != call.id }.flatMap(run.traffic)
    let isOwn = { (mark: [UInt8]) -> Bool in !others.contains { $0.bytes.has(mark) } }
    marks = carrier.bytes.identifiers.filter(isOwn)
    guard marks.isEmpty, !spelled.isEmpty, carrier.role == .ordinary else { return }
    let isCopied = { (mark: [UInt8]) -> Bool in
      run.capture.disks.contains { $0.writes.contains { $0.bytes[...].has(mark) } }
        || run.capture.messages.contains { run.isServer($0.sender) && $0.bytes.has(mark) }
    }
    // Redis logs and replicates a command as it came, and Kafka a batch of records.
    let parts: [[UInt8]?] = [
      Array(carrier.bytes), carrier.bytes.padded(digits),
      carrier.bytes.isText ? nil : carrier.bytes.run(endingWith: digits),
    ]
    marks = parts.compactMap(\.self).first { isOwn($0) && isCopied($0) }.map { [$0] } ?? []
  }

  /// The operation that wrote the value which the finding is about.
  private static func writer(in run: CapturedRun) -> CapturedRun.Call? {
    guard let evidence = run.record.evidence, evidence.essential != nil || run.isAboutTestHistory,
      evidence.cycle.isEmpty
    else { return nil }
    if evidence.explanation != nil { return run.record.missedWrite.map { run.calls[$0.position] } }
    let told: [CapturedRun.Call] = run.toldOperations.map { run.calls[$0.position] }
    let named: Int64? = run.record.outcome.finding?.subject?.datum.flatMap { Int64($0) }
    let adding: [String] = Operation.addingFunctions + ["send"]
    return told.first { adding.contains($0.function) && $0.hasSucceeded }
      ?? run.calls.first {
        Operation.addingFunctions.contains($0.function)
          && $0.operation.written == named.map(Value.integer)
      }
  }

  /// Whether the value can be recognised only by its digits, so that a match needs further evidence.
  var hasOnlyDigits: Bool { marks.isEmpty }

  /// Whether the value's digits appear as text in the request that carried it.
  var isSpelled: Bool {
    carrier.bytes.index(ofNumber: digits) != nil
      || ArraySlice(carrier.text.utf8).index(ofNumber: digits) != nil
  }

  /// Whether this client-written value can be recognised in messages and files only by a single digit, which may well
  /// match by chance.
  var isDoubtful: Bool { hasOnlyDigits && digits.count == 1 }

  /// The index at which the value first occurs in some bytes; nil if it does not occur.
  func index(in bytes: ArraySlice<UInt8>) -> Int? {
    hasOnlyDigits ? bytes.index(ofNumber: digits) : marks.compactMap { bytes.place(of: $0) }.min()
  }

  /// Whether a message carries the value.
  ///
  /// The lengths in a protocol's framing are digits too, so a match of mere digits must also show in the decoded text.
  func isIn(_ message: CapturedMessage) -> Bool {
    if call.function == "submit", mention.isIn(message.text) { return true }
    guard index(in: message.bytes) != nil else { return false }
    return !hasOnlyDigits || message.role == .opaque
      || index(in: ArraySlice(message.text.utf8)) != nil
  }
}

extension ArraySlice<UInt8> {
  /// How many bytes on each side of a number must be text, so that binary data is not taken for digits.
  private static let context: Int = 4
  /// The shortest hexadecimal word that counts as a unique ID; MongoDB's object IDs have 24 digits.
  private static let shortestIdentifier: Int = 24
  /// How many IDs of one request are kept, since each is searched for in all traffic and all writes.
  private static let mostIdentifiers: Int = 16
  /// How far into a request IDs are looked for, which bounds the work for a bulk upload.
  private static let searchedBytes: Int = 65_536

  /// How many random letters of a value's padding identify it; fewer may match by chance.
  private static let paddingLetters: (least: Int, most: Int) = (3, 16)
  /// So many bytes before a record's value reach its batch's timestamps, but not the offset that a broker sets.
  private static let bytesBeforeValue: Int = 32

  /// The index at which some digits form a number of their own: not part of a word, a time, an address or binary data.
  func index(ofNumber digits: [UInt8]) -> Int? {
    place(of: digits) { start in
      let (before, after) = (
        self[..<start].suffix(Self.context), self[(start + digits.count)...].prefix(Self.context)
      )
      let goesOn = { (near: UInt8?, far: UInt8?) -> Bool in
        near?.isOfWord == true || near.map(".:-".utf8.contains) == true && far?.isDigit == true
      }
      return (before + after).allSatisfy { Unicode.ASCII.isASCII($0) } && before.isText
        && after.isText
        && !goesOn(before.last, before.dropLast().last)
        && !goesOn(after.first, after.dropFirst().first)
    }
  }

  /// Some digits with the start of the padding that drivers append to a value; nil if they have none.
  fileprivate func padded(_ digits: [UInt8]) -> [UInt8]? {
    let head: [UInt8] = digits + [UInt8(ascii: "_")]
    guard let start = place(of: head) else { return nil }
    let letters: ArraySlice<UInt8> = self[(start + head.count)...].prefix(Self.paddingLetters.most)
      .prefix(while: \.isOfWord)
    return letters.count < Self.paddingLetters.least ? nil : head + letters
  }

  /// The last occurrence of some digits with the bytes before it; nil if they do not occur.
  fileprivate func run(endingWith digits: [UInt8]) -> [UInt8]? {
    ranges(of: digits).last.map {
      Array(self[..<$0.upperBound].suffix(Self.bytesBeforeValue + digits.count))
    }
  }

  fileprivate func has(_ part: [UInt8]) -> Bool { place(of: part) != nil }

  /// The first distinct UUIDs and other long hexadecimal words in these bytes.
  fileprivate var identifiers: [[UInt8]] {
    let words = prefix(Self.searchedBytes).split { !$0.isOfWord && $0 != UInt8(ascii: "-") }
    return words.filter {
      $0.count >= Self.shortestIdentifier && $0.allSatisfy("0123456789abcdefABCDEF-".utf8.contains)
    }
    .prefix(Self.mostIdentifiers).reduce(into: []) {
      if !$0.contains(Array($1)) { $0.append(Array($1)) }
    }
  }
}

extension UInt8 {
  var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }
  /// Whether the byte is an ASCII letter or digit.
  fileprivate var isOfWord: Bool {
    isDigit || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self)
      || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self)
  }
}
