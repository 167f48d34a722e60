import Checking
import Determinism
import Histories

/// An anomaly of a log, as numbers; names and sentences come when it is told.
struct LogFinding {
  /// What is wrong, by the names of Jepsen's Kafka tests.
  enum Kind: String {
    case lostWrite = "lost-write"
    case inconsistentOffsets = "inconsistent-offsets"
    case duplicate
    case abortedRead = "G1a"
    case unwritten
    case precommittedRead = "precommitted-read"
    case internalPollSkip = "int-poll-skip"
    case internalNonmonotonicPoll = "int-nonmonotonic-poll"
    case internalNonmonotonicSend = "int-nonmonotonic-send"
    case pollSkip = "poll-skip"
    case nonmonotonicPoll = "nonmonotonic-poll"
    case nonmonotonicSend = "nonmonotonic-send"
    case circularFlow = "G1c"
    case writeCycle = "G0"
    case internalSendSkip = "int-send-skip"
  }

  /// What a cycle needs beside the messages, as the ending of its name.
  enum Precedence: String {
    case none = ""
    /// That a process did one thing after the other.
    case process = "-process"
    /// That one transaction was over before the other began.
    case realTime = "-realtime"
  }

  let kind: Kind
  /// The number of the key; none for cycles.
  let key: Int?
  let operations: [OperationID]
  /// The numbers of the messages concerned.
  var messages: [Int] = []
  /// The slots concerned: where the message is, or those passed over.
  var slots: Range<Int> = 0..<0
  /// How many slots the second message is behind the first.
  var delta = 1
  /// Whether systems of this kind do so in the normal course.
  var isHarmless = false
  var precedence = Precedence.none

  /// The name that Jepsen's tests give it.
  var name: String { kind.rawValue + precedence.rawValue }
}

extension LogAnalysis {
  /// The values that a finding's consumer or producer passed over.
  func skipped(_ finding: LogFinding, most: Int = .max) -> [Value] {
    finding.slots.prefix(most).map { history.value(order.slots[$0].claims[0].message) }
  }

  /// The offsets of a finding's slots.
  func offsets(_ finding: LogFinding) -> [Int64] {
    finding.kind == .duplicate
      ? order.places[finding.messages[0]].map { order.slots[$0.slot].offset }
      : finding.slots.map { order.slots[$0].offset }
  }

  /// The finding in one plain sentence.
  func text(_ finding: LogFinding) -> Sentence {
    let values = finding.messages.map { Subject("value", name: history.value($0)) }
    let log = finding.key.map { history.keys.elements[$0] } ?? .none
    switch finding.kind {
    case .lostWrite:
      return """
        \(isAcknowledged(finding.messages[0]) ? "acknowledged" : "committed") record \
        \(values[0]) at offset \(offsets(finding)[0])\(ofKey: log) was lost: consumers polled \
        up to that offset or past it, and none received it
        """
    case .inconsistentOffsets:
      let first = isAcknowledged(finding.messages[0]) ? "acknowledged record" : "record"
      return """
        \(first) \(values[0]) at offset \(offsets(finding)[0])\(ofKey: log) was overwritten: \
        record \(values[1]) was seen at the same offset
        """
    case .duplicate:
      let places = Sentence.list(offsets(finding).prefix(8).map(String.init))
      return "record \(values[0]) was written more than once, at offsets \(places)\(ofKey: log)"
    case .abortedRead:
      return "a poll returned record \(values[0]), whose send had failed or was aborted"
    case .unwritten: return "a poll returned record \(values[0]), which no producer sent"
    case .precommittedRead:
      return "a transaction polled its own record \(values[0]) before it had committed"
    case .internalPollSkip, .pollSkip, .internalSendSkip:
      return text(ofSkip: finding, between: values, in: log)
    case .internalNonmonotonicPoll, .nonmonotonicPoll:
      return """
        a consumer went backwards: it polled record \(values[1])\(ofKey: log) after \
        \(values[0]), but not at a higher offset
        """
    case .internalNonmonotonicSend, .nonmonotonicSend:
      return """
        a producer's records were reordered: \(values[1])\(ofKey: log) was sent after \
        \(values[0]), but has no higher offset
        """
    case .circularFlow, .writeCycle: return text(ofCycle: finding)
    }
  }

  /// A message that nobody polled, in one plain sentence.
  func text(_ unseen: Unseen) -> Sentence {
    let value = Subject("value", name: history.value(unseen.message))
    let log: Value = history.keys.elements[history.messages.elements[unseen.message].key]
    let offset: String =
      order.places[unseen.message].first.map { " at offset \(order.slots[$0.slot].offset)" } ?? ""
    return """
      \(isAcknowledged(unseen.message) ? "acknowledged" : "committed") record \(value)\(offset)\
      \(ofKey: log) was lost: no poll returned it, not even the final polls
      """
  }

  private func text(ofSkip finding: LogFinding, between values: [Subject], in log: Value)
    -> Sentence
  {
    let passed = skipped(finding, most: 4).map { Subject("value", name: $0) }
    let more = finding.slots.count - passed.count
    let list = Sentence(
      Sentence.list(passed.map(\.name) + (more > 0 ? ["\(more) more"] : [])), about: passed)
    guard finding.kind == .internalSendSkip else {
      return
        "a consumer skipped \(list)\(ofKey: log): it polled \(values[1]) right after \(values[0])"
    }
    return "the records \(values[0]) and \(values[1]) of one transaction have \(list) between them"
  }

  private func text(ofCycle finding: LogFinding) -> Sentence {
    let cycle =
      finding.kind == .writeCycle
      ? "write cycle: each wrote after" : "dependency cycle: each read from or wrote after"
    return """
      \(finding.operations.count) transactions form a \(cycle) the one \
      before\(circle(finding))
      """
  }

  private func isAcknowledged(_ message: Int) -> Bool {
    order.writer[message].map { history.transactions[$0].outcome == .ok } ?? false
  }

  private func circle(_ finding: LogFinding) -> String {
    switch finding.precedence {
    case .none: ""
    case .process: ", or followed it in the same process"
    case .realTime: ", or began after it had completed"
    }
  }
}
