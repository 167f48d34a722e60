import Determinism
import ProtocolKit
import Testing

@testable import ClusterMembership

private typealias MemberInput = MachineInput<MembershipMessage>

extension MachineInput<MembershipMessage> {
  fileprivate static func swimTimer(_ timer: SwimMember.Timer) -> Self {
    .timer(RawTimer(rawValue: timer.rawValue))
  }

  fileprivate static func heartbeatTimer(_ timer: HeartbeatMember.Timer) -> Self {
    .timer(RawTimer(rawValue: timer.rawValue))
  }
}

/// Every rule fires: three members have just started, and the first misbehaves.
struct MembershipRulesTests {
  private struct Trial {
    var rules: MembershipRules

    init(_ options: MembershipOptions) throws {
      let shared = MembershipConfiguration(options, tenures: [Tenure(), Tenure(), Tenure()])
      let clients = MemberCounter.Configuration(
        workload: MembersWorkload(), servers: .first(3), clients: Membership([NodeID(3)]))
      let cluster = MembershipCluster.Configuration(
        [], play: shared, and: [], play: shared, others: clients)
      rules = MembershipRules(configuration: cluster, nodeCount: 4)
      for node in [n1, n2, n3] {
        try rules.observe(step: MachineStep(.start, at: node))
        try rules.observe(.joined, by: node)
        try rules.judgeEvent(of: node)
      }
    }

    /// One event of the first member.
    mutating func step(
      _ input: MemberInput, at seconds: Int64 = 1, sends: [(MembershipMessage, NodeID)] = [],
      changes: [(NodeID, MemberRecord)] = [], discards: Bool = false
    ) throws {
      let now = LocalTime(nanoseconds: 0) + .seconds(seconds)
      try rules.observe(
        step: MachineStep(input, at: n1, now: now, instant: .start + .seconds(seconds)))
      if discards { try rules.observe(.discarded, by: n1) }
      for (message, recipient) in sends { rules.observeSend(of: message, from: n1, to: recipient) }
      for (member, record) in changes { try rules.observe(.changed(member, record), by: n1) }
      try rules.judgeEvent(of: n1)
    }

    mutating func hear(_ record: MemberRecord, of member: NodeID, adopts: Bool = true) throws {
      let update = MemberUpdate(member: member, record: record, origin: n2)
      try step(
        .message(.packet(.gossip, [update]), from: n2), changes: adopts ? [(member, record)] : [])
    }
  }

  private let ping: MembershipMessage = .packet(.ping(RequestID(1), suspectedAt: nil), [])

  private func broken(
    _ options: MembershipOptions = MembershipOptions(), by script: (inout Trial) throws -> Void
  ) throws -> String? {
    var trial = try Trial(options)
    return #expect(throws: InvariantViolation.self) { try script(&trial) }?.property
  }

  @Test func theEndIsHeldAgainstTheTruth() throws {
    let undetected = try broken {
      $0.rules.observeCrash(of: n3, journalEnd: .start)
      $0.rules.observeDeath(of: n3)
      try $0.rules.observeEnd()
    }
    #expect(undetected == "membership-completeness")
    for (status, rule) in [
      (MemberRecord.Status.dead, "membership-eventual-accuracy"),
      (.suspect, "membership-convergence"),
    ] {
      let wrong = try broken {
        try $0.hear(MemberRecord(status), of: n3)
        try $0.rules.observeEnd()
      }
      #expect(wrong == rule)
    }
  }

  @Test func everyEventOfAMemberIsJudged() throws {
    let discarded = try broken {
      try $0.step(.message(ping, from: n2), discards: true)
      try $0.rules.observeEnd()
    }
    #expect(discarded == "membership-inputs")
    let unprompted = try broken {
      try $0.step(.message(ping, from: n2), sends: [(ping, n2)], discards: true)
    }
    #expect(unprompted == "membership-inputs")
  }

  /// A refutation raises the health score to one, which doubles the wait for an ack and nothing else.
  @Test(arguments: [(true, 2), (false, 3)])
  func localHealthDelaysOnlyAFailingProbe(isAcknowledged: Bool, next: Int64) throws {
    var trial = try Trial(MembershipOptions(swim: SwimOptions(indirectChecks: 0)))
    let claim = MemberUpdate(member: n1, record: MemberRecord(.suspect), origin: n2)
    let refutation = MemberUpdate(member: n1, record: MemberRecord(.alive, at: 1), origin: n1)
    let suspicions =
      isAcknowledged ? [] : [MemberUpdate(member: n2, record: MemberRecord(.suspect), origin: n1)]
    let ping = {
      MembershipMessage.packet(.ping(RequestID($0), suspectedAt: nil), [refutation] + $1)
    }
    try trial.step(
      .message(.packet(.gossip, [claim]), from: n2), changes: [(n1, refutation.record)])
    try trial.step(.swimTimer(.probe), sends: [(ping(1, []), n2)])
    if isAcknowledged {
      try trial.step(.message(.packet(.ack(RequestID(1)), []), from: n2))
    } else {
      try trial.step(.swimTimer(.probe), at: 2)
    }
    let (sends, changes) = ([(ping(2, suspicions), n3)], suspicions.map { ($0.member, $0.record) })
    var hasty = trial
    let early = #expect(throws: InvariantViolation.self) {
      try hasty.step(.swimTimer(.probe), at: next - 1, sends: sends, changes: changes)
    }
    #expect(early?.property == "membership-schedule")
    try trial.step(.swimTimer(.probe), at: next, sends: sends, changes: changes)
  }

  @Test func claimsAreEnforced() throws {
    let accused = try broken(MembershipOptions(claimsAccuracy: true)) {
      try $0.hear(MemberRecord(.dead), of: n3)
    }
    #expect(accused == "membership-strong-accuracy")
    let late = try broken(MembershipOptions(detectionBound: .seconds(1))) {
      try $0.step(.message(.packet(.gossip, []), from: n2))
      $0.rules.observeCrash(of: n3, journalEnd: .start)
      try $0.step(.message(.packet(.gossip, []), from: n2), at: 3)
    }
    #expect(late == "membership-detection-bound")
  }

  @Test func tasksAreNeitherEarlyNorOverdue() throws {
    let early = try broken {
      for _ in 0..<2 { try $0.step(.swimTimer(.reconnect)) }
    }
    #expect(early == "membership-schedule")
    var trial = try Trial(MembershipOptions())
    let idle = MemberInput.message(.packet(.gossip, []), from: n2)
    trial.rules.observeHeal()
    // A backlog is handled at one instant.
    for _ in 0..<2 { try trial.step(idle, at: 2) }
    let overdue = #expect(throws: InvariantViolation.self) { try trial.step(idle, at: 3) }
    #expect(overdue?.property == "membership-schedule")
  }

  @Test func aViewFollowsWhatIsHeard() throws {
    let suspect = MemberRecord(.suspect)
    #expect(try broken { try $0.hear(suspect, of: n3, adopts: false) } == "swim-precedence")
    #expect(try broken { try $0.hear(suspect, of: n1, adopts: false) } == "swim-refutation")
    let hasty = try broken {
      try $0.hear(suspect, of: n3)
      try $0.step(.swimTimer(.suspicion), at: 4, changes: [(n3, MemberRecord(.dead))])
    }
    #expect(hasty == "swim-suspicion")
  }

  @Test func whatIsOwedIsSent() throws {
    #expect(try broken { try $0.step(.swimTimer(.probe)) } == "swim-probing")
    #expect(try broken { try $0.step(.message(ping, from: n2)) } == "swim-replies")
    #expect(try broken { try $0.step(.swimTimer(.pushPull)) } == "swim-anti-entropy")
    let question = MemberInput.message(.countMembers(RequestID(1)), from: NodeID(3))
    let miscounted = try broken {
      try $0.step(question, sends: [(.memberCount(RequestID(1), 2), NodeID(3))])
    }
    #expect(miscounted == "membership-answer")
    let secretive = try broken {
      try $0.hear(MemberRecord(.suspect), of: n3)
      try $0.step(.swimTimer(.probe), sends: [(ping, n2)])
    }
    #expect(secretive == "swim-dissemination")
    let undead = try broken {
      $0.rules.observeCrash(of: n1, journalEnd: .start)
      try $0.step(.swimTimer(.probe), sends: [(ping, n2)])
    }
    #expect(undead == "swim-join-leave")
  }

  @Test(arguments: [MembershipOptions.Detector.timeout, .phi])
  func heartbeatVerdictsAreTwoSided(detector: MembershipOptions.Detector) throws {
    let (options, reaper) = (
      MembershipOptions(detector: detector), MemberInput.heartbeatTimer(.reaper)
    )
    let hasty = try broken(options) {
      try $0.step(reaper, at: 3, changes: [(n2, MemberRecord(.dead))])
    }
    #expect(hasty == "heartbeat-verdict")
    #expect(try broken(options) { try $0.step(reaper, at: 6) } == "heartbeat-verdict")
    let partial = try broken(options) {
      try $0.step(.heartbeatTimer(.heartbeat), sends: [(.heartbeat, n2)])
    }
    #expect(partial == "heartbeat-to-all")
  }
}
