import Determinism
import ProtocolKit
import Simulation
import TestKit
import Testing

private struct Note: BinaryCodable, Visitable {
  let number: UInt64

  init(_ number: UInt64) { self.number = number }
  /// Reads large numbers wrongly.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    number = min(try reader.readNumber(), 99)
  }
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(number) }
}

private enum Talk: Promising {
  case store(UInt64)
  case stored(UInt64)

  var description: String {
    switch self {
    case .store(let number): "store \(number)"
    case .stored(let number): "stored \(number)"
    }
  }
  var promise: ((Note) -> Bool)? {
    if case .stored(let number) = self { { $0.number == number } } else { nil }
  }
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(description) }
}

/// The first node asks the second to store a number, and the second confirms.
private struct Keeper: StateMachine {
  enum Habit { case careful, hasty, forgetful, truncating }
  enum Timer: UInt64 { case ask = 7 }
  typealias Message = Talk
  typealias Rules = DurablePromises<Keeper>

  let id: NodeID
  let configuration: (habit: Habit, number: UInt64)
  var gate = PromiseGate<Talk>()

  init(id: NodeID, configuration: (habit: Habit, number: UInt64), recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
  }

  func start(_ effects: inout Effects<Talk>) {
    if id == NodeID(0) { effects.setTimer(Timer.ask, after: .milliseconds(1)) }
  }

  func timerFired(_ timer: Timer, _ effects: inout Effects<Talk>) {
    effects.send(.store(configuration.number), to: NodeID(1))
  }

  mutating func receive(_ message: Talk, from sender: NodeID, _ effects: inout Effects<Talk>) {
    guard case .store(let number) = message else { return }
    if configuration.habit != .forgetful { effects.append(Note(number)) }
    if configuration.habit == .truncating { effects.truncateJournal(after: .start) }
    effects.append(Note(0))
    effects.syncJournal()
    if configuration.habit == .hasty { return effects.send(.stored(number), to: sender) }
    gate.promise(.stored(number), to: sender, &effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Talk>) {
    gate.open(through: position, &effects)
  }
}

/// Writes down what it is shown, and tells it as the violation at the end.
private struct Diary: Invariants {
  static var rules: [Rule] { [] }
  static var watchesSteps: Bool { true }
  static var watchesJournals: Bool { true }
  let exercised: [Int] = []
  var lines: [String] = []

  init(configuration: Keeper.Configuration, nodeCount: Int) {}

  mutating func observe(step: MachineStep<Talk>) {
    let input =
      switch step.input {
      case .start: "start"
      case .message(let message, _): message.description
      case .timer(let timer): "timer \(timer.rawValue)"
      case .synced(let position): "synced \(position.count)"
      default: "other"
      }
    let micros = (step.instant - .start).count / 1_000
    guard micros > 0 else { return }
    lines.append(
      "\(micros) \(step.node) \(input), journal \(step.synced.count)/\(step.journalEnd.count)")
  }
  mutating func observeJournal(_ request: JournalRequest, end: JournalPosition, at: NodeID) {
    if case .append = request { lines.append("append \(end.count)") }
  }
  mutating func observeSend(of message: Talk, from: NodeID, to: NodeID) {
    lines.append("send \(message)")
  }
  func observe(_: Keeper, at: NodeID, synced: JournalPosition) {}
  func observeEnd() throws(InvariantViolation) {
    throw InvariantViolation(property: "diary", kind: lines.joined(separator: "\n"), detail: "")
  }
}

/// Rules see each input and each request to the journal.
@Suite struct StepTests {
  private func world<Machine: StateMachine>(
    of machine: Machine.Type, _ configuration: Machine.Configuration,
    recording: RecordingLevel = .none
  ) -> World {
    World(
      configuration: WorldConfiguration(
        cluster: ClusterShape(serverCount: 2, clientCount: 0),
        links: LinkConditions(delay: .constant(.microseconds(300))),
        journalSync: .constant(.microseconds(700)), chaos: .milliseconds(10), quiet: .zero),
      deployment: Deployment(of: machine, told: configuration), plan: FaultPlan([]), seed: 1,
      recording: recording)
  }

  @Test func `a step comes before its handler's writes and sends, with time and journal`() {
    let diary = #expect(throws: InvariantViolation.self) {
      var world = try world(of: Ruled<Keeper, Diary>.self, (.careful, 5)).finished()
      try world.finish()
    }
    #expect(
      diary?.kind == """
        1000 n1 timer 7, journal 0/0
        send store 5
        1300 n2 store 5, journal 0/0
        append 1
        append 2
        2000 n2 synced 2, journal 2/2
        send stored 5
        2300 n1 stored 5, journal 0/0
        """)
  }

  @Test func `a promise behind a synced record exercises said-is-durable`() throws {
    #expect(try world(of: Keeper.self, (.careful, 5)).finished().exercisedRules == [1])
  }

  @Test func `a promise is broken if its record is unsynced, missing or truncated`() {
    let flaws = [Keeper.Habit.hasty, .forgetful, .truncating].map { habit in
      #expect(throws: InvariantViolation.self) { try world(of: Keeper.self, (habit, 5)).finished() }
    }
    #expect(flaws.allSatisfy { $0?.property == "said-is-durable" })
    #expect(
      flaws.map { $0?.detail.text } == [
        "n2 sends stored 5 to n1 before its record is synced",
        "n2 sends stored 5 to n1 without a record that backs it",
        "n2 sends stored 5 to n1 without a record that backs it",
      ])
  }

  @Test func `a script shows steps too, and a power loss takes a record from the rule`() throws {
    let (asker, keeper) = (NodeID(0), NodeID(1))
    var cluster = try ScriptedCluster<Keeper>((.careful, 5), members: [asker, keeper])
    try cluster.hand(.store(5), from: asker, to: keeper)
    var survivor = cluster
    survivor.crash(keeper)
    cluster.losePower(keeper)
    let isBacked = try [survivor, cluster].map { cluster in
      var cluster = cluster
      try cluster.restart(keeper)
      try cluster.hand(.store(6), from: asker, to: keeper)
      try cluster.sync(keeper)
      return (try? cluster.rules?.observeSend(of: .stored(5), from: keeper, to: asker)) != nil
    }
    #expect(isBacked == [true, false])
  }

  @Test func `a promise is not judged by rules that are shown no steps`() throws {
    var rules = Keeper.Rules(configuration: (.careful, 5), nodeCount: 2)
    try rules.observe(event: .send(.stored(5), from: NodeID(1), to: NodeID(0)))
    #expect(rules.exercised == [0])
  }

  @Test func `a narrated run names a record that does not read back`() throws {
    var wrong = world(of: Keeper.self, (.careful, 100), recording: .events)
    try? wrong.run()
    #expect(wrong.recorder.unreadableRecord?.contains("Note does not read back") == true)
    let right = try world(of: Keeper.self, (.careful, 99), recording: .events).finished()
    #expect(right.recorder.unreadableRecord == nil)
  }
}
