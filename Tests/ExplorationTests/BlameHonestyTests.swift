import Checking
import Determinism
import Histories
import ProtocolKit
import Testing

@testable import Exploration
@testable import Simulation

/// n1 sends a numbered message to n2 every millisecond; n3 is a bystander.
private struct Toy: StateMachine {
  enum Bug: Sendable {
    /// A restart of n2 fails, one time in five.
    case restart
    /// A gap in the numbers fails, whatever made it.
    case gap
    /// A second copy fails, one time in five.
    case duplicate
    /// Any message fails, one time in fifty.
    case race
  }

  struct Message: WireMessage {
    let number: UInt64
    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(number) }
    var description: String { "number \(number)" }
  }

  enum Timer: UInt64, Sendable { case beat = 1 }

  typealias Configuration = Bug

  let id: NodeID
  let bug: Bug
  let hasRestarted: Bool
  var last: UInt64 = 0

  init(id: NodeID, configuration: Bug, recovery: Recovery) {
    (self.id, bug, hasRestarted) = (id, configuration, recovery.incarnation > 0)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.beat, after: .milliseconds(1))
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if id == NodeID(0) {
      last += 1
      effects.send(Message(number: last), to: NodeID(1))
      effects.setTimer(Timer.beat, after: .milliseconds(1))
    }
    try fail(
      if: bug == .restart && id == NodeID(1) && hasRestarted
        && effects.choose().happens(.percent(20)))
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch bug {
    case .restart: break
    case .gap: try fail(if: message.number > last + 1)
    case .duplicate: try fail(if: message.number == last && effects.choose().happens(.percent(20)))
    case .race: try fail(if: effects.choose().happens(.percent(2)))
    }
    last = message.number
  }

  private func fail(if isBroken: Bool) throws(InvariantViolation) {
    if isBroken { throw InvariantViolation(property: "toy", kind: "it broke", detail: "it broke") }
  }
}

/// Verdicts about simulated systems whose cause is known.
@Suite struct BlameHonestyTests {
  private func crash(_ node: Int, at time: Int64) -> FaultPlan.Entry {
    FaultPlan.Entry(
      begins: .start + .milliseconds(time), lasts: .milliseconds(5),
      fault: .crash(CrashFault(node: NodeID(node))))
  }

  private func simulation(
    _ bug: Toy.Bug, faults: [FaultPlan.Entry], loss: Ratio = .zero, duplication: Ratio = .zero
  ) -> SimulationExperiment {
    let links = LinkConditions(
      delay: .uniform(shortest: .microseconds(100), longest: .microseconds(200)), loss: loss,
      duplication: duplication)
    return SimulationExperiment(
      name: "toy",
      world: WorldConfiguration(
        cluster: ClusterShape(serverCount: 3, clientCount: 0), links: links,
        journalSync: .constant(.milliseconds(1)), chaos: .milliseconds(60), quiet: .milliseconds(5)),
      deployment: Deployment(of: Toy.self, told: bug), profile: FaultProfile(),
      script: FaultPlan(faults),
      judges: ScenarioJudges(histories: [], progress: false, goals: []))
  }

  /// The ablations of the first five seeds that fail.
  private func ablations(of simulation: SimulationExperiment) -> [Ablation] {
    let experiment = Experiment(
      name: "toy", goals: [], owedEvidence: [], study: { simulation.study(seed: $0) },
      run: { simulation.run(seed: $0, recording: $1, without: $2) })
    let failing = (0..<200).lazy.map { experiment.run(seed: UInt64($0)) }
      .filter { $0.outcome.finding != nil }.prefix(5)
    let all = Array(failing).compactMap { record in
      record.outcome.finding.map { Ablation(of: $0, in: record, of: experiment, since: .start) }
    }
    #expect(all.count == 5)
    return all
  }

  private func blamed(_ ablation: Ablation) -> [Ablation.Item] {
    ablation.trials.filter(\.role.isBlamed).map(\.item)
  }

  private func tally(_ scope: Ablation.Contrast.Scope, in ablation: Ablation) -> Ablation.Tally? {
    ablation.contrasts?.first { $0.scope == scope }?.tally
  }

  @Test func `a crash that rarely bites is needed, and nothing else is blamed`() {
    let faults = [crash(2, at: 5), crash(1, at: 20), crash(2, at: 22)]
    for ablation in ablations(of: simulation(.restart, faults: faults, loss: .percent(10))) {
      #expect(ablation.items(.needed) == [.fault(1)] && blamed(ablation) == [.fault(1)])
      #expect(ablation.together == [.fault(0), .fault(2)])
      #expect(tally(.everything, in: ablation)?.without == 0)
    }
  }

  @Test func `duplication is needed, and neither loss nor a crash is blamed`() {
    let toy = simulation(
      .duplicate, faults: [crash(2, at: 2)], loss: .percent(5), duplication: .percent(5))
    for ablation in ablations(of: toy) {
      #expect(ablation.items(.needed) == [.trouble(.duplication)])
      #expect(blamed(ablation) == [.trouble(.duplication)])
    }
  }

  @Test func `where a crash substitutes for loss, loss is not needed but sufficient`() {
    let toy = simulation(.gap, faults: [crash(1, at: 50)], loss: .percent(20))
    for ablation in ablations(of: toy) {
      #expect(ablation.items(.needless).contains(.trouble(.loss)) && blamed(ablation).isEmpty)
      #expect(tally(.only(.trouble(.loss)), in: ablation)?.role == .needed)
    }
  }

  @Test func `a race is shown without any fault, and none is blamed`() {
    let toy = simulation(.race, faults: [crash(2, at: 1)], loss: .percent(5))
    for ablation in ablations(of: toy) {
      #expect(blamed(ablation).isEmpty && tally(.everything, in: ablation)?.role == .needless)
    }
  }

  @Test func `a forked neighbour is the run that is made from the start`() {
    let toy = simulation(.race, faults: [crash(2, at: 1), crash(1, at: 9)], loss: .percent(20))
    var omissions = Omissions(faults: [1], troubles: [.loss], since: .start + .milliseconds(4))
    omissions.drawsAnewFrom = .start + .milliseconds(6)
    let forks = toy.neighbours(seed: 3, without: omissions, until: nil)
    let digests = (UInt64(0)..<8).map { forks.run($0).outcome.digest }
    for number in 0..<8 {
      omissions.neighbour = UInt64(number)
      #expect(
        digests[number] == toy.run(seed: 3, recording: .none, without: omissions).outcome.digest)
    }
    #expect(forks.sharedEvents > 0 && Set(digests).count > 1)
  }

  @Test(arguments: [5, 30, 70] as [UInt64])
  func `a fault without effect is blamed less than once in a hundred`(percent: UInt64) {
    let blamed = (UInt64(0)..<3_000).count { test in
      var tally = Ablation.Tally()
      while !tally.isSettled, !tally.role.isBlamed {
        let draw = Randomness(seed: test).draw(.future, 0, UInt64(tally.tries))
        tally.add(
          with: draw.purpose(1).below(100) < percent ? .same : .none,
          without: draw.purpose(2).below(100) < percent ? .same : .none)
      }
      return tally.role.isBlamed
    }
    #expect(blamed < 30)
  }

  @Test func `eight pairs decide, and one run without the fault refutes needed`() {
    var tally = Ablation.Tally()
    for _ in 0..<7 { tally.add(with: .same, without: .none) }
    #expect(tally.role == .unclear)
    tally.add(with: .same, without: .other(property: "q", kind: "k"))
    #expect(tally.role == .needed && !tally.isSettled && tally.masked == 1)
    tally.add(with: .same, without: .same)
    #expect(tally.role == .likelier)
  }
}
