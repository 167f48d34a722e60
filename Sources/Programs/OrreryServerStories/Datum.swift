import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture

/// The value that a finding is about, and how to know it in the bytes of messages and files.
///
/// Workloads write small numbers, which occur everywhere by chance. So a datum is known by a unique ID in
/// its request, or else by that whole request, and only then by its digits.
struct Datum {
  /// The functions that add a value to a collection.
  static let adders: [String] = ["add", "enqueue", "submit"]

  /// The operation that wrote it.
  let call: CapturedRun.Call
  /// What a story calls it.
  let name: String
  /// The request that carried it; if its digits show in none, the last one of the operation.
  let carrier: CapturedMessage
  /// Bytes that stand for it wherever they occur; empty if there are only its digits.
  private(set) var marks: [[UInt8]] = []
  private let digits: [UInt8]

  init?(in run: CapturedRun) {
    guard let call = Self.writer(in: run) else { return nil }
    self.init(writtenBy: call, in: run)
  }

  init?(writtenBy call: CapturedRun.Call, in run: CapturedRun) {
    guard case .integer(let number) = call.operation.written,
      let last = run.traffic(of: call).last
    else { return nil }
    let digits: [UInt8] = Array(String(number).utf8)
    let traffic: ArraySlice<CapturedMessage> = run.traffic(of: call)
    (self.call, self.digits) = (call, digits)
    name = call.function == "submit" ? "job \(number)" : "the value \(number)"
    let spelled: [CapturedMessage] = traffic.filter {
      $0.received != nil && ArraySlice($0.text.utf8).place(ofNumber: digits) != nil
    }
    // A server may redirect or refuse it, so the one that was asked last counts.
    carrier = spelled.first { $0.recipient == spelled.last?.recipient } ?? last
    let others: [CapturedMessage] = run.calls.filter { $0.id != call.id }.flatMap(run.traffic)
    let isOwn = { (mark: [UInt8]) -> Bool in !others.contains { $0.bytes.has(mark) } }
    marks = carrier.bytes.identifiers.filter(isOwn)
    let whole: [UInt8] = Array(carrier.bytes)
    guard marks.isEmpty, !spelled.isEmpty, carrier.role == .ordinary, isOwn(whole) else { return }
    // Redis logs and replicates a command as it came.
    let isCopied: Bool =
      run.capture.disks.contains { $0.writes.contains { $0.bytes[...].has(whole) } }
      || run.capture.messages.contains { run.isServer($0.sender) && $0.bytes.has(whole) }
    if isCopied { marks = [whole] }
  }

  private static func writer(in run: CapturedRun) -> CapturedRun.Call? {
    guard let evidence = run.record.evidence, evidence.essential != nil, evidence.cycle.isEmpty
    else { return nil }
    if evidence.explanation != nil { return run.record.missedWrite.map { run.calls[$0.position] } }
    let told: [CapturedRun.Call] = run.record.toldOperations.map { run.calls[$0.position] }
    let named: Int64? = evidence.detail.text.split(separator: " ").lazy.compactMap { Int64($0) }
      .first
    return told.first { adders.contains($0.function) && $0.hasSucceeded }
      ?? run.calls.first {
        adders.contains($0.function) && $0.operation.written == named.map(Value.integer)
      }
  }

  /// Whether only its digits can show it, so that a match needs more evidence.
  var isFaint: Bool { marks.isEmpty }

  /// Whether its digits stand in its request.
  var isSpelled: Bool {
    carrier.bytes.place(ofNumber: digits) != nil
      || ArraySlice(carrier.text.utf8).place(ofNumber: digits) != nil
  }

  /// Whether those are so few that they may match by chance all the same.
  var isDoubtful: Bool { isFaint && digits.count == 1 }

  /// Where it stands in some bytes.
  func place(in bytes: ArraySlice<UInt8>) -> Int? {
    isFaint ? bytes.place(ofNumber: digits) : marks.compactMap { bytes.place(of: $0) }.min()
  }

  /// The lengths in a protocol's framing are digits too, so those are looked for in its decoded text.
  func isIn(_ message: CapturedMessage) -> Bool {
    if call.function == "submit", TestClue.names(name, in: message.text) { return true }
    guard place(in: message.bytes) != nil else { return false }
    return !isFaint || message.role == .opaque || place(in: ArraySlice(message.text.utf8)) != nil
  }
}

extension Operation {
  /// The job, the element, or the new value of the register.
  var written: Value {
    guard invocation.function != "submit" else { return invocation.key }
    return if case .list(let parts) = invocation.input { parts.last ?? .none } else {
      invocation.input
    }
  }
}

extension RunRecord {
  /// The last write to its key that was acknowledged before the impossible operation began.
  var missedWrite: OperationID? {
    guard let culprit = evidence?.explanation?.operation else { return nil }
    let (all, late) = (history.operations, history.operations[culprit.position])
    return all.indices.last { place in
      guard case .ok = all[place].completion else { return false }
      return all[place].invocation.key == late.invocation.key && all[place].written != .none
        && all[place].completedAt ?? .max < late.invokedAt
    }.map(OperationID.init)
  }
}

extension ArraySlice<UInt8> {
  /// Where some digits stand as a number of their own in text: not in a word, a time, an address or binary data.
  func place(ofNumber digits: [UInt8]) -> Int? {
    place(of: digits) { start in
      let (before, after) = (self[..<start].suffix(4), self[(start + digits.count)...].prefix(4))
      let goesOn = { (near: UInt8?, far: UInt8?) -> Bool in
        near?.isOfWord == true || near.map(".:-".utf8.contains) == true && far?.isDigit == true
      }
      return (before + after).allSatisfy { $0 < 128 } && before.isText && after.isText
        && !goesOn(before.last, before.dropLast().last)
        && !goesOn(after.first, after.dropFirst().first)
    }
  }

  fileprivate func has(_ part: [UInt8]) -> Bool { place(of: part) != nil }

  /// Its first UUIDs and other long hexadecimal words.
  fileprivate var identifiers: [[UInt8]] {
    let words = prefix(65_536).split { !$0.isOfWord && $0 != UInt8(ascii: "-") }
    return words.filter { $0.count >= 24 && $0.allSatisfy("0123456789abcdefABCDEF-".utf8.contains) }
      .prefix(16).reduce(into: []) { if !$0.contains(Array($1)) { $0.append(Array($1)) } }
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { (48...57).contains(self) }
  fileprivate var isOfWord: Bool { isDigit || (97...122).contains(self | 32) }
}
