import Determinism
import ProtocolKit

/// What a member sent and changed in one event, collected until its end; and the tallies of all events.
struct MemberStep: RuleKeeper, Sendable {
  typealias Name = MembershipRule
  typealias Change = (member: NodeID, record: MemberRecord)

  var counts: RuleCounts<MembershipRule> = RuleCounts()
  /// The cluster's current streak of reconnections or omissions, and the odds against it in thousandths.
  var reconnects: (areTried: Bool, odds: Int) = (false, 0)
  var node: NodeID = NodeID(0)
  var now: LocalTime = LocalTime(nanoseconds: 0)
  var sends: [(message: MembershipMessage, recipient: NodeID)] = []
  var changes: [Change] = []
  var isSampled: Bool = false
  /// How many of the changes a rule has accounted for.
  private var explained: Int = 0

  /// The first change that no rule has accounted for.
  var nextChange: Change? { explained < changes.count ? changes[explained] : nil }

  /// Requires that the next change is this one.
  mutating func expect(
    _ member: NodeID, toBecome record: MemberRecord, by rule: MembershipRule
  ) throws(InvariantViolation) {
    let (node, next) = (node, nextChange)
    try require(
      rule, that: next?.member == member && next?.record == record,
      otherwise: "a member does not change its view as it must",
      detail: "\(node) must now have \(member) as \(record), "
        + (next.map { "but sets \($0.member) to \($0.record)" } ?? "but changes nothing"))
    explained += 1
  }

  /// Requires something of what was sent; `due` says what that is.
  mutating func expectSends(
    _ holds: Bool, by rule: MembershipRule, due: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    counts[rule] += 1
    guard !holds else { return }
    let sent = sends.prefix(4).map { "\"\($0.message)\" to \($0.recipient)" }
    throw rule.broken(
      "a member does not send what it must",
      detail:
        "\(node) must send \(due()), but sends \(sent.isEmpty ? "nothing" : Sentence.list(sent))"
    )
  }

  mutating func expectSilence(by rule: MembershipRule) throws(InvariantViolation) {
    if !sends.isEmpty { try expectSends(false, by: rule, due: "nothing") }
  }

  mutating func expectCount(
    _ count: Int, for request: RequestID, to client: NodeID
  ) throws(InvariantViolation) {
    var holds = sends.count == 1 && sends[0].recipient == client
    if holds, case .memberCount(request, count) = sends[0].message {} else { holds = false }
    try expectSends(holds, by: .answer, due: "the count \(count) to \(client)")
  }

  /// The kind of a message that was sent, if it is a SWIM datagram.
  func kind(at place: Int) -> PacketKind? {
    if case .packet(let kind, _) = sends[place].message { kind } else { nil }
  }

  /// Whether the recipients are different peers, and as many as are wanted and eligible.
  func reaches(_ wanted: Int, of size: Int, where isEligible: (NodeID) -> Bool) -> Bool {
    for (place, send) in sends.enumerated() {
      let isRepeated = sends[..<place].contains { $0.recipient == send.recipient }
      if isRepeated || send.recipient == node || !isEligible(send.recipient) { return false }
    }
    guard sends.count < wanted else { return sends.count == wanted }
    return sends.count == (0..<size).count { NodeID($0) != node && isEligible(NodeID($0)) }
  }

  mutating func clear() {
    while !sends.isEmpty { sends.removeLast() }
    while !changes.isEmpty { changes.removeLast() }
    (explained, isSampled) = (0, false)
  }
}
