import Consensus
import Determinism
import ProtocolKit
import Testing

@testable import MultiPaxos

/// The rules that no known bug breaks fire too.
struct SynodGhostTests {
  private let first: Ballot = Ballot(round: 1, proposer: n1)
  private let second: Ballot = Ballot(round: 2, proposer: n3)
  private let configuration: PaxosConfiguration = PaxosConfiguration(members: .first(3))

  private func promise(_ ballot: Ballot, votes: [PaxosVote] = []) -> PaxosMessage {
    let decisions = PaxosMessage.Decisions(snapshot: nil, first: 1, proposals: [])
    return .promise(PaxosMessage.Promise(ballot: ballot, decisions: decisions, votes: votes))
  }

  /// Runs steps after `n2` alone has accepted a no-op for slot 1; returns the rule that they break.
  private func broken(_ steps: (inout SynodGhost) throws -> Void) throws -> String? {
    var ghost = SynodGhost(configuration)
    for node in [n1, n2] { try ghost.judgeAnswer(promise(first), by: node) }
    try ghost.judge(.init(ballot: first, first: 1, proposals: [.noop], chosen: 0), by: n1)
    try ghost.judgeAnswer(.accepted(first, slots: 1..<2), by: n2)
    do {
      try steps(&ghost)
      return nil
    } catch let violation as InvariantViolation {
      return violation.property
    }
  }

  @Test func `a promise must report a vote`() throws {
    let vote = PaxosVote(slot: 1, ballot: first, proposal: .noop)
    #expect(try broken { try $0.judgeAnswer(promise(second, votes: [vote]), by: n2) } == nil)
    #expect(try broken { try $0.judgeAnswer(promise(second), by: n2) } == "promise-complete")
  }

  @Test(arguments: [false, true])
  func `a vote must be synced before it is sent`(isSynced: Bool) throws {
    let rule = try broken { ghost in
      try ghost.write(first, slot: nil, at: JournalPosition(1), by: n1)
      try ghost.write(first, slot: 1, at: JournalPosition(2), by: n1)
      ghost.sync(through: JournalPosition(isSynced ? 2 : 1), at: n1)
      try ghost.judgeAnswer(.accepted(first, slots: 1..<2), by: n1)
    }
    #expect(rule == (isSynced ? nil : "durable-answer"))
  }

  @Test(arguments: [false, true])
  func `a vote follows the promise of its ballot, which stays`(isKept: Bool) throws {
    var server = try PaxosServer(id: n1, configuration: configuration, recovery: .firstStart)
    server.promised = isKept ? second : first
    let vote = try broken { ghost in
      try ghost.write(server.promised, slot: nil, at: JournalPosition(1), by: n1)
      try ghost.write(second, slot: 1, at: JournalPosition(2), by: n1)
    }
    let promise = try broken { ghost in
      try ghost.write(second, slot: nil, at: JournalPosition(1), by: n1)
      try ghost.judgePromise(of: server)
    }
    #expect([vote, promise] == Array(repeating: isKept ? nil : "promise-covers-votes", count: 2))
  }

  @Test func `a restart must keep a vote`() throws {
    var server = try PaxosServer(id: n2, configuration: configuration, recovery: .firstStart)
    server.promised = first
    #expect(try broken { try $0.judgeRecovery(of: server) } == "acceptor-recovery")
  }

  @Test(arguments: [false, true])
  func `a replaced disk owes only its later votes`(votesAgain: Bool) throws {
    let rule = try broken { ghost in
      ghost.wipe(n2)
      if votesAgain { try ghost.judgeAnswer(.accepted(first, slots: 1..<2), by: n2) }
      try ghost.judgeAnswer(promise(second), by: n2)
    }
    #expect(rule == (votesAgain ? "promise-complete" : nil))
  }

  @Test(arguments: [[n2, n3], [n3]])
  func `a ballot needs a quorum of promises`(promisers: [NodeID]) throws {
    let vote = PaxosVote(slot: 1, ballot: first, proposal: .noop)
    let rule = try broken { ghost in
      for node in promisers { try ghost.judgeAnswer(promise(second, votes: [vote]), by: node) }
      try ghost.judge(.init(ballot: second, first: 2, proposals: [.noop], chosen: 0), by: n3)
    }
    #expect(rule == (promisers.count == 2 ? nil : "prepared-ballot"))
  }

  @Test func `one vote of three chooses nothing`() throws {
    let rule = try broken { try $0.judgeChoice(of: .noop, in: 1, by: n1, asLeader: true) }
    #expect(rule == "chosen-by-quorum")
  }
}
