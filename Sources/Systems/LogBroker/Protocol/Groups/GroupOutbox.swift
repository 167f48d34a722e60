import Determinism
import ProtocolKit

/// What a group wants written to its log, and what it answers once that is safe.
struct GroupOutbox: Sendable {
  /// What the clock of the coordinator shows.
  let now: LocalTime
  let isNarrated: Bool
  /// The transaction in which it is written; nil if in none.
  var transaction: ProducerStamp?
  /// What has to be written, in this order.
  private(set) var records: [GroupRecord] = []
  /// Who is told what, once everything written so far cannot get lost any more.
  private(set) var answers: [(recipient: NodeID, answer: GroupReply)] = []
  /// What the rules are told.
  private(set) var deeds: [ConsumerDeed] = []
  /// The places in the protocol that were reached.
  private(set) var marks: [StaticString] = []
  /// What happened, in words, if anyone reads along.
  private(set) var notes: [Sentence] = []

  init(at now: LocalTime, isNarrated: Bool) {
    self.now = now
    self.isNarrated = isNarrated
  }

  mutating func write(_ record: GroupRecord) { records.append(record) }

  mutating func answer(_ body: GroupReply.Body, to member: MemberID, request: RequestID) {
    answers.append((member.node, GroupReply(id: request, body: body)))
  }

  mutating func observe(_ deed: ConsumerDeed) { deeds.append(deed) }

  mutating func mark(_ mark: StaticString, _ note: @autoclosure () -> Sentence) {
    marks.append(mark)
    self.note(note())
  }

  mutating func note(_ note: @autoclosure () -> Sentence) {
    if isNarrated { notes.append(note()) }
  }
}
