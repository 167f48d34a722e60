import Determinism
import ProtocolKit

/// What one member believes about another.
struct MemberRecord: Hashable, Sendable {
  /// At one incarnation, each status overrides those before it.
  enum Status: UInt8, Sendable {
    case alive = 1
    case suspect, dead
    /// It has left on purpose, or has not joined yet.
    case left
  }

  /// Only the member itself raises it; the heartbeat detectors leave it at zero.
  var incarnation: UInt32
  var status: Status

  init(_ status: Status, at incarnation: UInt32 = 0) {
    (self.status, self.incarnation) = (status, incarnation)
  }

  /// Whether it counts as a member; a suspect still does.
  var isLive: Bool { status == .alive || status == .suspect }

  /// Whether this is newer than another record of the same member.
  func overrides(_ old: MemberRecord) -> Bool {
    if status == .suspect, !old.isLive { return false }
    return (incarnation, status.rawValue) > (old.incarnation, old.status.rawValue)
  }
}

extension MemberRecord: Visitable, CustomStringConvertible {
  var description: String { "\(status)@\(incarnation)" }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: status.rawValue, UInt64(incarnation))
  }
}

extension Subject {
  /// One member's record of another, so that a story follows that pair and not all gossip of either.
  static func record(of member: NodeID, at observer: NodeID) -> Subject {
    Subject("record", name: "\(member) at \(observer)")
  }
}

/// A record on its way through the cluster.
struct MemberUpdate: Hashable, Sendable {
  /// Its size in a packet, with name and address.
  static let wireSize: Int = 48

  let member: NodeID
  let record: MemberRecord
  /// Who said so first; suspicions of different origins confirm each other.
  let origin: NodeID
}

extension MemberUpdate: Visitable, CustomStringConvertible {
  var description: String {
    member == origin ? "\(member) \(record)" : "\(member) \(record) (says \(origin))"
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(member, record, origin)
  }
}

/// A view: the record of each server, by its number.
extension [MemberRecord] {
  subscript(member: NodeID) -> MemberRecord {
    get { self[member.denseIndex] }
    set { self[member.denseIndex] = newValue }
  }

  /// The number of alive members, and the first few that are not alive.
  var summary: String {
    let others = indices.filter { self[$0].status != .alive }
    let named = others.prefix(4).map { "\(NodeID($0)) \(self[$0])" }
    let more = others.count > named.count ? ["\(others.count - named.count) more"] : []
    return (["\(count - others.count) alive"] + named + more).joined(separator: ", ")
  }

  /// How many members have each status.
  func counts(of statuses: [MemberRecord.Status]) -> [StateView.Fact] {
    statuses.map { status in ("\(status)", "\(count { $0.status == status })") }
  }

  /// A row for every member of a small cluster, and for the first few of a large one that are not alive.
  ///
  /// Incarnation zero is left out, so that eight views fit side by side.
  var rows: [StateView.Fact] {
    let limit = 16
    let text = { (record: MemberRecord) in
      record.incarnation == 0 ? "\(record.status)" : "\(record)"
    }
    let shown = indices.filter { count <= limit || self[$0].status != .alive }
    return shown.prefix(limit).map { ("\(NodeID($0))", text(self[$0])) }
      + (shown.count > limit ? [("not alive", "\(shown.count - limit) more")] : [])
  }
}
