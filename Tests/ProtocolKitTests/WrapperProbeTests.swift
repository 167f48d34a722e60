import Determinism
import ProtocolKit
import Testing

private struct Word: WireMessage {
  typealias Observation = Int
  var isInner = true
  var description: String { "word" }
  func visitFields(_ visitor: inout some FieldVisitor) {}
}

/// Every hook of `Invariants`.
private enum Hook: Int, RuleName {
  case step, journal, send, observation, machine, files, clocks, crash, wipe, death, heal, end

  var rule: Rule { Rule("\(self)", "it is called", because: "A dropped hook blinds a rule.") }

  /// Does not compile once there is an event that the probe does not know.
  init(_ event: RuleEvent<Word>) {
    switch event {
    case .step: self = .step
    case .journal: self = .journal
    case .send: self = .send
    case .observation: self = .observation
    case .files: self = .files
    case .clocks: self = .clocks
    case .fault(.crash): self = .crash
    case .fault(.wipe): self = .wipe
    case .fault(.death): self = .death
    case .fault(.heal): self = .heal
    case .end: self = .end
    }
  }
}

/// Rules that count the calls of each hook.
private struct Counter<Machine: StateMachine>: Invariants, RuleKeeper
where Machine.Message == Word {
  var counts = RuleCounts<Hook>()
  static var watchesSteps: Bool { true }
  static var watchesJournals: Bool { true }
  static var watchesClocks: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {}
  mutating func observe(step: MachineStep<Word>) { counts[.step] += 1 }
  mutating func observeJournal(_: JournalRequest, end: JournalPosition, at: NodeID) {
    counts[.journal] += 1
  }
  mutating func observeSend(of: Word, from: NodeID, to: NodeID) { counts[.send] += 1 }
  mutating func observe(_: Int, by: NodeID) { counts[.observation] += 1 }
  mutating func observe(_: Machine, at: NodeID, synced: JournalPosition) { counts[.machine] += 1 }
  mutating func observeFiles(_: FilesOnDisk, at: NodeID) { counts[.files] += 1 }
  mutating func observeClocks(after: NodeID, clocks: some ClockReadings) { counts[.clocks] += 1 }
  mutating func observeCrash(of: NodeID, journalEnd: JournalPosition) { counts[.crash] += 1 }
  mutating func observeWipe(of: NodeID) { counts[.wipe] += 1 }
  mutating func observeDeath(of: NodeID) { counts[.death] += 1 }
  mutating func observeHeal() { counts[.heal] += 1 }
  mutating func observeEnd() { counts[.end] += 1 }
}

/// A machine that marks each handler that is called.
private protocol Marking: StateMachine where Message == Word, Timer == RawTimer {}

extension Marking {
  func start(_ effects: inout Effects<Word>) { effects.mark("start") }
  func receive(_: Word, from: NodeID, _ effects: inout Effects<Word>) { effects.mark("message") }
  func timerFired(_: RawTimer, _ effects: inout Effects<Word>) { effects.mark("timer") }
  func journalSynced(_: JournalPosition, _ effects: inout Effects<Word>) { effects.mark("synced") }
  func fileSynced(_: FileSync, _ effects: inout Effects<Word>) { effects.mark("file synced") }
  func journalFailed(_: JournalFailure, _ effects: inout Effects<Word>) -> JournalFailureResponse {
    effects.mark("failed")
    return .carryOn
  }
  func fileSyncFailed(
    _: FileSync, with: JournalFailure, _ effects: inout Effects<Word>
  ) -> JournalFailureResponse {
    effects.mark("file failed")
    return .carryOn
  }
  var isLeading: Bool { true }
}

private struct Spy: Marking {
  typealias Message = Word
  typealias Configuration = Void
  typealias Rules = Counter<Spy>
  init(id: NodeID, configuration: Void, recovery: Recovery) {}
}

private struct Unruled: Marking {
  init(id: NodeID, configuration: Void, recovery: Recovery) {}
}

private enum Link: Embedding {
  typealias Inner = Spy
  static func wrap(_ message: Word) -> Word { message }
  static func unwrap(_ message: Word) -> Word? { message.isInner ? message : nil }
  static func wrap(observation: Int) -> Int { observation }
  static func unwrap(observation: Int) -> Int? { observation }
}

private struct Front: ClusterFacade {
  struct Rules: CompositeRules {
    typealias Machine = Front
    var inner: Spy.Rules
    static var rules: [Rule] { Spy.Rules.rules }
    var exercised: [Int] { inner.exercised }
    init(configuration: Void, nodeCount: Int) { inner = .init(configuration: (), nodeCount: 1) }
    static func anyPartWatches(_ interest: RuleInterest) -> Bool { Spy.Rules.watches(interest) }
    mutating func forward(event: RuleEvent<Word>) throws(InvariantViolation) {
      try inner.observe(event: event)
    }
  }

  typealias Message = Word

  var node: Spy
  var isLeading: Bool { node.isLeading }

  init(id: NodeID, configuration: Void, recovery: Recovery) {
    node = Spy(id: id, configuration: (), recovery: recovery)
  }
  mutating func forward(
    input: MachineInput<Word>, _ effects: inout Effects<Word>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    try node.handle(input: input, &effects)
  }
  mutating func show(
    to rules: inout Rules, at id: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    try node.show(to: &rules.inner, at: id, synced: synced)
  }
}

private struct Noon: ClockReadings {
  let instant = Instant.start
  func monotonic(of node: NodeID) -> LocalTime { LocalTime(nanoseconds: 0) }
  func wall(of node: NodeID) -> LocalTime { LocalTime(nanoseconds: 0) }
}

/// Each wrapper of the kit passes every input to its machine, and every event to its rules.
@Suite struct WrapperProbeTests {
  private let node = NodeID(1)
  private let sync = { () -> FileSync in
    var files = Files()
    return files.syncDirectory()
  }()
  private let once = Hook.allCases.map { _ in 1 }

  private var events: [RuleEvent<Word>] {
    [
      .step(MachineStep(.start, at: node)), .journal(.sync, end: .start, at: node),
      .send(Word(), from: node, to: NodeID(0)), .observation(1, by: node),
      .files(FilesOnDisk(Files()), at: node), .clocks(AnyClockReadings(Noon()), after: node),
      .fault(.crash(node, journalEnd: .start)), .fault(.wipe(node)), .fault(.death(node)),
      .fault(.heal), .end,
    ]
  }

  /// The counts of the wrapper's rules after one call of each hook, which equal those after each event.
  private func probe<Machine: StateMachine>(
    _: Machine.Type, _ configuration: Machine.Configuration
  ) throws -> [Int] where Machine.Message == Word {
    var machine = try Machine(id: node, configuration: configuration, recovery: .firstStart)
    var effects = Effects<Word>(isNarrated: false)
    let inputs: [MachineInput<Word>] = [
      .start, .message(Word(), from: node), .timer(RawTimer(rawValue: 1)), .synced(.start),
      .fileSynced(sync), .syncFailed(.full, of: nil), .syncFailed(.full, of: sync),
    ]
    for input in inputs { #expect(try machine.handle(input: input, &effects) == .carryOn) }
    #expect(
      effects.requests.marks.map(\.description) == [
        "start", "message", "timer", "synced", "file synced", "failed", "file failed",
      ])
    #expect(machine.isLeading)

    var byEvents = Machine.Rules(configuration: configuration, nodeCount: 2)
    var byHooks = byEvents
    for event in events { try byEvents.observe(event: event) }
    try machine.show(to: &byEvents, at: node, synced: .start)
    try callHooks(of: &byHooks, with: machine)
    #expect(byHooks.exercised == byEvents.exercised)
    #expect(RuleInterest.allCases.allSatisfy(Machine.Rules.watches) == !Machine.Rules.rules.isEmpty)
    return byHooks.exercised
  }

  private func callHooks<Rules: Invariants>(of rules: inout Rules, with machine: Rules.Machine)
    throws where Rules.Machine.Message == Word
  {
    try rules.observe(step: MachineStep(.start, at: node))
    try rules.observeJournal(.sync, end: .start, at: node)
    try rules.observeSend(of: Word(), from: node, to: NodeID(0))
    try rules.observe(1, by: node)
    try rules.observe(machine, at: node, synced: .start)
    try rules.observeFiles(FilesOnDisk(Files()), at: node)
    try rules.observeClocks(after: node, clocks: Noon())
    rules.observeCrash(of: node, journalEnd: .start)
    rules.observeWipe(of: node)
    rules.observeDeath(of: node)
    rules.observeHeal()
    try rules.observeEnd()
  }

  @Test func `the probe has an event for every hook but the machine's`() throws {
    #expect(events.map(Hook.init) == Hook.allCases.filter { $0 != .machine })
    #expect(try probe(Spy.self, ()) == once)
  }

  @Test func `roles show a node to its own role, and the heal and the end to all`() throws {
    let others = Hook.allCases.map { $0 == .heal || $0 == .end ? 1 : 0 }
    #expect(try probe(Roles<Spy, Spy>.self, .init([node], play: (), others: ())) == once + others)
    #expect(try probe(Roles<Spy, Spy>.self, .init([], play: (), others: ())) == others + once)
    #expect(try probe(Roles<Unruled, Spy>.self, .init([], play: (), others: ())) == once)
  }

  @Test func `rules over a cluster see all that its own rules see`() throws {
    #expect(try probe(Ruled<Spy, Counter<Spy>>.self, ()) == once + once)
    #expect(try probe(Ruled<Unruled, Counter<Unruled>>.self, ()) == once)
  }

  @Test func `groups show a node to its own group, and the heal and the end to all`() throws {
    let groups = Groups<Spy>.Configuration([
      .init(Membership([NodeID(0)]), told: ()), .init(Membership([node]), told: ()),
    ])
    let counts = Hook.allCases.map { $0 == .heal || $0 == .end ? 2 : 1 }
    #expect(try probe(Groups<Spy>.self, groups) == counts)
  }

  @Test func `an embedding, a facade and a box pass on everything`() throws {
    #expect(try probe(Embedded<Link>.self, ()) == once)
    #expect(try probe(Front.self, ()) == once)
    #expect(try probe(Indirect<Unruled>.self, ()) == [])
  }

  @Test func `an embedded machine's step has its own timers, and none of the host's inputs`() {
    func inner(_ input: MachineInput<Word>) -> String {
      switch MachineStep(input, at: node).embedded(Link.unwrap).input {
      case .timer(let timer): "timer \(timer.rawValue)"
      case .message: "message"
      case .ofHost: "host"
      default: "other"
      }
    }
    typealias Timer = NestedTimer<RawTimer, RawTimer>
    #expect(
      inner(.timer(RawTimer(rawValue: Timer.inner(.init(rawValue: 6)).rawValue))) == "timer 6")
    #expect(inner(.timer(RawTimer(rawValue: Timer.own(.init(rawValue: 6)).rawValue))) == "host")
    #expect(inner(.message(Word(), from: node)) == "message")
    #expect(inner(.message(Word(isInner: false), from: node)) == "host")
  }
}
