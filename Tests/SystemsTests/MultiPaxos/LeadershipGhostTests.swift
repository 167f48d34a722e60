import Consensus
import Determinism
import ProtocolKit
import Testing
import Workloads

@testable import MultiPaxos

/// Each rule against needless work fires without a cause, and holds with one.
struct LeadershipGhostTests {
  private let own: Ballot = Ballot(round: 1, proposer: n1)
  private let higher: Ballot = Ballot(round: 2, proposer: n3)
  private let configuration: PaxosConfiguration = PaxosConfiguration(
    members: .first(3), window: 2, maxBatchSize: 2)

  private func step(_ input: MachineInput<PaxosMessage>, at milliseconds: Int64 = 150)
    -> MachineStep<PaxosMessage>
  {
    MachineStep(input, at: n1, now: LocalTime(nanoseconds: milliseconds * 1_000_000))
  }

  private func accept(first: Int, count: Int) -> PaxosMessage {
    let proposals = [Proposal](repeating: .noop, count: count)
    return .accept(.init(ballot: own, first: first, proposals: proposals, chosen: 0))
  }

  /// Runs steps after `n1` has come to lead; returns the rule that is broken.
  private func broken(
    electedAt elected: Int64 = 150,
    _ steps: (inout LeadershipGhost, inout PaxosServer) throws -> Void = { _, _ in }
  ) throws -> String? {
    var ghost = LeadershipGhost(configuration)
    var server = try PaxosServer(id: n1, configuration: configuration, recovery: .firstStart)
    ghost.start(server)
    do {
      ghost.begin(step(.timer(RawTimer(rawValue: 1)), at: elected))
      server.leadership = PaxosServer.Leadership(ballot: own, nextSlot: 1)
      try ghost.judge(server)
      try steps(&ghost, &server)
      try ghost.judge(server)
      return nil
    } catch let violation as InvariantViolation {
      return violation.property
    }
  }

  @Test func `an election needs a whole timeout of silence`() throws {
    #expect(try broken(electedAt: 150) == nil)
    #expect(try broken(electedAt: 149) == "justified-election")
  }

  @Test(arguments: [false, true])
  func `a rejection and a step-down need a higher ballot`(hasCause: Bool) throws {
    let prepare = PaxosMessage.prepare(hasCause ? higher : own, first: 1)
    let rejection = try broken { ghost, server in
      if hasCause { server.leadership = nil }
      ghost.begin(step(.message(prepare, from: n3)))
      try ghost.judge(.preempted(own, promised: higher), from: n1, to: n2)
    }
    let stepDown = try broken { ghost, server in
      ghost.begin(step(.message(prepare, from: n3)))
      server.leadership = nil
    }
    let stay = try broken { ghost, _ in ghost.begin(step(.message(prepare, from: n3))) }
    #expect(stay == (hasCause ? "justified-step-down" : nil))
    #expect(rejection == (hasCause ? nil : "justified-rejection"))
    #expect(stepDown == (hasCause ? nil : "justified-step-down"))
  }

  @Test(arguments: [[n2, n3], [n2]])
  func `heartbeats must go to all peers`(peers: [NodeID]) throws {
    let rule = try broken { ghost, server in
      ghost.heal()
      for now: Int64 in [200, 300, 400] {
        ghost.begin(step(.timer(RawTimer(rawValue: 2)), at: now))
        for peer in peers { try ghost.judge(accept(first: 1, count: 0), from: n1, to: peer) }
        try ghost.judge(server)
      }
    }
    #expect(rule == (peers.count == 2 ? nil : "leader-heartbeats"))
  }

  @Test(arguments: [(1, "leader-serves"), (2, nil), (3, "bounded-pipeline")])
  func `three requests fill a window of two`(proposed: Int, expected: String?) throws {
    let rule = try broken { ghost, _ in
      for number in 1...3 as ClosedRange<UInt64> {
        let request = PaxosMessage.request(.init(id: RequestID(number), body: .openSession))
        ghost.begin(step(.message(request, from: client)))
      }
      for slot in 1...proposed { try ghost.judge(accept(first: slot, count: 1), from: n1, to: n1) }
    }
    #expect(rule == expected)
  }
}
