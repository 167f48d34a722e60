import Consensus
import Determinism
import ProtocolKit
import Testing
import Workloads

@testable import Viewstamped

/// The rules that no known bug breaks fire too, and what is beyond the fault model is waived.
struct ViewRulesTests {
  private let one: ViewNumber = ViewNumber(1)
  private let empty: LogOffer = LogOffer(lastNormal: .zero, log: LogSegment(), commit: 0)

  private func rules(recovers: Bool = true) -> ViewRules {
    ViewRules(
      configuration: ViewConfiguration(members: .first(3), recovers: recovers), nodeCount: 3)
  }

  private func broken(by script: (inout ViewRules) throws -> Void) -> String? {
    var rules = rules()
    return #expect(throws: InvariantViolation.self) { try script(&rules) }?.property
  }

  /// Puts the first view change on the disks of two replicas, which announce it.
  private func changeView(_ rules: inout ViewRules) throws {
    for node in [n1, n3] {
      let record = ViewRecord(state: ViewState(view: one, nonces: []))
      try rules.observe(.wrote(record, at: .start), by: node)
      rules.observe(step: MachineStep(.synced(.start), at: node))
      try rules.judge(.startViewChange(one, nonces: []), from: node, to: n2)
    }
    rules.note(.startViewChange(one, nonces: [0, 0, 0]), from: n1, to: n3, at: time(0))
  }

  private func time(_ milliseconds: Int64) -> LocalTime {
    LocalTime(nanoseconds: milliseconds * 1_000_000)
  }

  @Test func aViewChangeNeedsAReason() throws {
    var rules = rules()
    rules.note(.commit(.zero, op: 0, commit: 0), from: n1, to: n2, at: time(100))
    let (heard, rule) = (rules, "justified-view-change")
    func entry(_ start: ViewRules, _ view: ViewNumber, at milliseconds: Int64) -> String? {
      broken {
        $0 = start
        try $0.judgeEntry(into: view, by: n2, at: time(milliseconds))
      }
    }
    #expect(entry(heard, one, at: 249) == rule)
    #expect(entry(heard, one.next, at: 250) == rule)
    try rules.judgeEntry(into: one, by: n2, at: time(250))
    #expect(entry(rules, one.next, at: 900) == rule)
    rules.note(.startViewChange(one, nonces: [0, 0, 0]), from: n3, to: n2, at: time(900))
    #expect(entry(rules, one.next, at: 1049) == rule)
    try rules.judgeEntry(into: one.next, by: n2, at: time(1050))
  }

  @Test func aPrimaryNeitherResignsNorRefuses() {
    func lead(_ rules: inout ViewRules) throws {
      try rules.judge(.chose(empty, view: .zero), by: n1)
      try rules.judge(.commit(.zero, op: 0, commit: 0), from: n1, to: n2)
    }
    let resigns = broken {
      try lead(&$0)
      try $0.judgeEntry(into: one, by: n1, at: time(900))
    }
    let refuses = broken {
      try lead(&$0)
      let refusal = ServiceReply<KeyValueStore>(id: RequestID(1), body: .notLeader(hint: nil))
      try $0.judge(.reply(refusal), from: n1, to: client)
    }
    #expect(resigns == "justified-view-change" && refuses == "primary-serves")
  }

  @Test func aRecoveryResponseNeedsItsNonceOnDisk() {
    let response = RecoveryResponse(view: .zero, nonce: 1, nonces: [0, 1, 0], log: nil)
    #expect(
      broken { try $0.judge(.recoveryResponse(response), from: n3, to: n2) } == "durable-nonce")
  }

  @Test func aVoteFromALostDiskIsNoPartOfAQuorum() {
    let property = broken {
      let state = ViewState(view: one, nonces: [1, 0, 0])
      try $0.observe(.wrote(ViewRecord(state: state), at: .start), by: n3)
      $0.observe(step: MachineStep(.synced(.start), at: n3))
      $0.note(.startViewChange(one, nonces: [0, 0, 0]), from: n1, to: n3, at: time(0))
      try $0.judge(.doViewChange(one, empty), from: n3, to: n2)
    }
    #expect(property == "view-change-quorum")
  }

  @Test(arguments: [false, true])
  func aVoteThatArrivesDuringRecoveryIsNoGroundAfterIt(isRecovering: Bool) throws {
    var rules = rules()
    let vote = MachineStep<ViewMessage>(
      .message(.startViewChange(one, nonces: [0, 0, 0]), from: n1), at: n3)
    try rules.judge(.beganRecovery, by: n3)
    if isRecovering { rules.observe(step: vote) }
    for node in [n1, n2] {
      let response = RecoveryResponse(view: .zero, nonce: 0, nonces: [0, 0, 0], log: nil)
      try rules.judge(.recoveryResponse(response), from: node, to: n3)
      rules.observe(step: MachineStep(.message(.recoveryResponse(response), from: node), at: n3))
    }
    try rules.judge(.recovered(.zero), by: n3)
    if !isRecovering { rules.observe(step: vote) }
    #expect(((try? rules.judge(.entered(one), by: n3)) == nil) == isRecovering)
  }

  @Test func aRestartedPrimaryMustNotResume() {
    let property = broken {
      try $0.judge(.chose(empty, view: .zero), by: n1)
      $0.observeCrash(of: n1, journalEnd: .start)
      try $0.judge(.commit(.zero, op: 0, commit: 0), from: n1, to: n2)
    }
    #expect(property == "one-primary")
  }

  @Test func aPrimaryFallsSilentWhenItLeavesItsView() {
    let property = broken {
      try $0.judge(.chose(empty, view: .zero), by: n1)
      $0.note(.startViewChange(one, nonces: [0, 0, 0]), from: n2, to: n1, at: time(0))
      try $0.judge(.entered(one), by: n1)
      try $0.judge(.commit(.zero, op: 0, commit: 0), from: n1, to: n2)
    }
    #expect(property == "one-primary")
  }

  @Test(arguments: [(1, 1), (2, 0), (2, 3)] as [(UInt64, UInt64)])
  func theViewsOnDiskOnlyRise(view: UInt64, lastNormal: UInt64) throws {
    func write(_ view: UInt64, _ lastNormal: UInt64) -> ViewDeed {
      let state = ViewState(view: ViewNumber(view), lastNormal: ViewNumber(lastNormal), nonces: [])
      return .wrote(ViewRecord(state: state), at: .start)
    }
    var rules = rules()
    try rules.judge(write(2, 1), by: n1)
    let violation = #expect(throws: InvariantViolation.self) {
      try rules.judge(write(view, lastNormal), by: n1)
    }
    #expect(violation?.property == "durable-view")
  }

  @Test func stepsNeedTheirQuorumsAndDisks() {
    #expect(broken { try $0.judge(.chose(empty, view: one), by: n2) } == "view-change-quorum")
    #expect(
      broken { try $0.judge(.executed(.noop, op: 1, view: .zero), by: n1) } == "commit-quorum")
    #expect(
      broken { try $0.judge(.prepareOK(.zero, op: 1), from: n2, to: n1) } == "durable-prepare")
    let started = ViewDeed.started(ViewState(nonces: []), op: 1)
    #expect(broken { try $0.judge(started, by: n1) } == "restart-state")
  }

  @Test func anAcknowledgementCoversTheInitialLog() {
    let property = broken {
      try $0.judge(.chose(empty, view: .zero), by: n1)
      try $0.judge(.startView(.zero, LogSegment(operations: [.noop]), commit: 0), from: n1, to: n2)
      try $0.judge(.prepareOK(.zero, op: 0), from: n2, to: n1)
    }
    #expect(property == "complete-log")
  }

  @Test func doViewChangeBindsBeyondTheDisk() {
    let property = broken {
      try changeView(&$0)
      try $0.judge(.doViewChange(one, empty), from: n3, to: n2)
      $0.observeWipe(of: n3)
      try $0.judge(.prepareOK(.zero, op: 0), from: n3, to: n1)
    }
    #expect(property == "promises-kept")
  }

  @Test func lostDisksBeyondTheFaultModelWaiveRules() throws {
    var (recovering, forgetful) = (rules(), rules(recovers: false))
    try recovering.judge(.beganRecovery, by: n1)
    #expect(recovering.caveats.waivers.isEmpty)
    recovering.observeDeath(of: n2)
    #expect(recovering.caveats.waivers.map(\.rule) == ["broadcast-agreement"])
    forgetful.observeWipe(of: n1)
    #expect(forgetful.caveats.waivers.count == ViewRules.rules.count)
  }
}
