public import Determinism
import ProtocolKit

/// What an operator asks of the leader.
public struct ChangeRequest: Hashable, Sendable {
  /// Servers that join as learners.
  var add: ServerSet = ServerSet()
  /// Learners that become voters.
  var promote: ServerSet = ServerSet()
  var remove: ServerSet = ServerSet()
  /// The server that is to lead, if any.
  var transfer: ServerSet = ServerSet()
}

extension ChangeRequest: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    for set in [add, promote, remove, transfer] { visitor.visit(UInt64(set.bits)) }
  }

  var inWords: String {
    [("add", add), ("promote", promote), ("remove", remove), ("transfer leadership to", transfer)]
      .filter { !$1.isEmpty }.map { "\($0) \($1.inWords)" }.joined(separator: "; ")
  }
}

/// A `reconfigure` step of the script.
struct ScriptedChange: Hashable, Sendable {
  let time: Nanoseconds
  let request: ChangeRequest
}

/// A cluster configuration, as a log entry holds it: who votes, and who only learns (chapter 4).
public struct Seats: Hashable, Sendable {
  var voters: ServerSet
  /// The voters of the old configuration during joint consensus, and otherwise none.
  var outgoing: ServerSet = ServerSet()
  var learners: ServerSet = ServerSet()
  /// The learners that are promoted once they have caught up.
  var staging: ServerSet = ServerSet()
  /// The server that this entry gives a new identity, if any, and its generation.
  var replaced: ServerSet = ServerSet()
  var generation: UInt16 = 0
  /// How many steps of the script are done, so that a new leader goes on with the next.
  var step: UInt16 = 0

  var isJoint: Bool { !outgoing.isEmpty }
  var allVoters: ServerSet { voters | outgoing }
  var members: ServerSet { allVoters | learners }

  /// The start of the next configuration.
  var successor: Seats {
    Seats(voters: voters, outgoing: outgoing, learners: learners, staging: staging, step: step)
  }

  var leavingJoint: Seats {
    var next = successor
    next.outgoing = ServerSet()
    return next
  }

  /// The configuration that a request leads to; a joint one if more than one voter changes.
  func applying(_ request: ChangeRequest, isAlwaysJoint: Bool) -> Seats {
    var next = successor
    next.voters = (voters | (request.promote & learners)) - request.remove
    next.learners = (learners | request.add) - next.voters - request.remove
    next.staging = staging & next.learners
    let changed = (next.voters - voters) | (voters - next.voters)
    if changed.count > (isAlwaysJoint ? 0 : 1) { next.outgoing = voters }
    return next
  }

  /// The highest value that a majority of the voters has reached, and of the outgoing ones too.
  ///
  /// The values are those of all servers, in order.
  func reached<Value: Comparable>(_ values: [Value], defects: RaftDefects) -> Value {
    guard isJoint else { return Self.median(of: values, among: voters) }
    if defects.contains(.jointOneCounter) { return Self.median(of: values, among: allVoters) }
    return min(Self.median(of: values, among: voters), Self.median(of: values, among: outgoing))
  }

  private static func median<Value: Comparable>(of values: [Value], among set: ServerSet) -> Value {
    var highest: Value?
    for value in values where highest.map({ $0 < value }) ?? true {
      let count = values.indices.count { set.contains(NodeID($0)) && values[$0] >= value }
      if count > set.count / 2 { highest = value }
    }
    guard let highest else { preconditionFailure("a configuration has a voter") }
    return highest
  }
}

extension Seats {
  func visitFields(_ visitor: inout some FieldVisitor) {
    for set in [voters, outgoing, learners, staging, replaced] { visitor.visit(UInt64(set.bits)) }
    visitor.visit(UInt64(generation), UInt64(step))
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    voters = try ServerSet(from: &reader)
    outgoing = try ServerSet(from: &reader)
    learners = try ServerSet(from: &reader)
    staging = try ServerSet(from: &reader)
    replaced = try ServerSet(from: &reader)
    guard let generation = UInt16(exactly: try reader.readNumber()),
      let step = UInt16(exactly: try reader.readNumber()), !voters.isEmpty
    else { throw reader.failure("a configuration") }
    (self.generation, self.step) = (generation, step)
  }

  var inWords: String {
    "voters \(voters.inWords)" + (isJoint ? ", jointly with \(outgoing.inWords)" : "")
      + (learners.isEmpty ? "" : "; learners \(learners.inWords)")
  }
}
