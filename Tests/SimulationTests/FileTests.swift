import Determinism
import ProtocolKit
import Testing

@testable import Simulation

/// Appends 64 bytes to a file whenever the last append is synced.
private struct Appender: StateMachine {
  struct Message: WireMessage {
    var description: String { "nothing" }
    func visitFields(_ visitor: inout some FieldVisitor) {}
  }

  typealias Timer = NoTimer
  typealias Rules = AppenderRules

  let found: Int
  /// The length that a sync has covered.
  var promised = 0
  private var sync: FileSync?

  init(id: NodeID, configuration: Void, recovery: Recovery) {
    found = recovery.files.size(of: "log") ?? 0
  }

  mutating func start(_ effects: inout Effects<Message>) {
    if effects.files.size(of: "log") == nil { effects.files.create("log") }
    _ = effects.files.syncDirectory()
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {}

  mutating func fileSynced(_ ended: FileSync, _ effects: inout Effects<Message>) {
    let size = effects.files.size(of: "log") ?? 0
    if ended == sync { promised = size }
    try? effects.files.write(Array(repeating: 7, count: 64), to: "log", at: size)
    sync = try? effects.files.sync("log")
  }
}

private struct AppenderRules: Invariants {
  static let rule = Rule("synced", "what was promised is on the disk", because: "")
  static var rules: [Rule] { [rule] }

  var exercised = [0]
  private var promised = 0

  init(configuration: Void, nodeCount: Int) {}

  mutating func observe(_ machine: Appender, at node: NodeID, synced: JournalPosition) {
    promised = machine.promised
  }

  mutating func observeFiles(_ files: FilesOnDisk, at node: NodeID) throws(InvariantViolation) {
    exercised[0] += 1
    guard files.synced.size(of: "log") ?? 0 < promised else { return }
    throw Self.rule.broken("lost", detail: "lost")
  }
}

private enum Inside: Embedding {
  typealias Inner = Appender
  typealias Outer = Appender.Message

  static func wrap(_ message: Outer) -> Outer { message }
  static func unwrap(_ message: Outer) -> Outer? { message }
}

/// Syncs of files take the disk's time and suffer its faults.
struct FileTests {
  private static let node = NodeID(0)

  private func world(
    _ faults: [FaultPlan.Entry],
    of deployment: Deployment = Deployment(of: Appender.self, told: ()),
    disk: DiskModel = .sectors(count: 1_000, size: 64), quiet: Nanoseconds = .zero,
    lostAppends: LostAppends = .zeros
  ) throws -> World {
    var configuration = WorldConfiguration(
      cluster: ClusterShape(serverCount: 1, clientCount: 0),
      links: LinkConditions(delay: .constant(.microseconds(300))),
      journalSync: .constant(.milliseconds(1)), chaos: .microseconds(20_500), quiet: quiet)
    configuration.disk = disk
    configuration.lostAppends = lostAppends
    return try World(
      configuration: configuration, deployment: deployment, plan: FaultPlan(faults), seed: 1
    ).finished()
  }

  private func during(_ fault: Fault) -> FaultPlan.Entry { .init(fault, from: 5_500, to: 10_200) }

  private func appends(_ world: World) -> Int { (world.files(of: Self.node)?.size ?? 0) / 64 }

  @Test func `each sync takes the latency of the disk`() throws {
    let world = try world([])
    #expect(appends(world) == 20)
    #expect(world.files(of: Self.node)?.synced.size(of: "log") == 19 * 64)
  }

  @Test(arguments: [
    (Fault.slowDisk(SlowDiskFault(node: node, factor: 3)), FaultEvidence.Effect.syncsSlowed),
    (.stalledDisk(StalledDiskFault(node: node)), .syncsStalled),
    (.pause(0), .eventsPaused),
    (.fullDisk(FullDiskFault(node: node)), .syncsWithoutRoom),
    (.syncError(SyncErrorFault(node: node, cache: .kept)), .syncsFailed),
  ])
  func `a fault holds syncs up, and they go on after it`(
    fault: Fault, effect: FaultEvidence.Effect
  ) throws {
    let world = try world([during(fault)])
    #expect(world.evidence[effect] > 0)
    #expect((14...17).contains(appends(world)))
  }

  @Test(arguments: [
    (Fault.bitRot(BitRotFault(node: node, place: 3)), FaultEvidence.Effect.bitsFlipped),
    (.latentSectorError(LatentSectorErrorFault(node: node, place: 1)), .sectorsUnreadable),
    (.misdirectedWrite(MisdirectedWriteFault(node: node, place: 1)), .sectorsMisdirected),
  ])
  func `a media fault damages a file once`(fault: Fault, effect: FaultEvidence.Effect) throws {
    let world = try world([during(fault)])
    #expect(world.evidence[effect] == 1)
    #expect(world.files(of: Self.node)?.damaged == ["log"])
  }

  @Test(arguments: [(Fault.crash(0), 5), (.powerLoss(0), 4), (.wipe(WipeFault(node: node)), 0)])
  func `a restart finds what the fault has spared`(fault: Fault, appends: Int) throws {
    let world = try world([during(fault)], disk: .records)
    #expect((world.machine(of: Self.node) as? Appender)?.found == appends * 64)
    #expect(world.evidence[.journalsWiped] == (appends == 0 ? 1 : 0))
  }

  @Test func `a power loss tears a sector of a file`() throws {
    let tear = FaultPlan.Entry(.tornWrite(TornWriteFault(node: Self.node)), from: 0, to: 9_000)
    #expect(try world([tear, during(.powerLoss(0))]).evidence[.sectorsTorn] == 1)
  }

  @Test(arguments: LostAppends.allCases)
  func `the world says what a lost append leaves`(content: LostAppends) throws {
    let files = try #require(try world([], lostAppends: content).files(of: Self.node))
    let bytes = try (UInt64(0)..<50).flatMap { seed in
      var after = files.afterPowerLoss(Randomness(seed: seed).draw(.powerLoss))
      return try after.read("log")
    }
    #expect((Set(bytes) == [0, 7]) == (content == .zeros))
  }

  @Test func `a twin works on a copy of the files`() throws {
    let twins = try world([during(.twins(TwinsFault(node: Self.node)))])
    #expect(appends(twins) == 20)
    #expect(try twins.eventCount >= world([]).eventCount + 2 + 5)
  }

  @Test func `a process that learns of a failed sync after the heal starts again`() throws {
    let failing = during(.syncError(SyncErrorFault(node: Self.node, cache: .kept)))
    let paused = FaultPlan.Entry(.pause(0), from: 5_600, to: 30_000)
    let world = try world([failing, paused], quiet: .milliseconds(10))
    #expect(world.evidence[.syncsFailed] == 1 && world.evidence[.restarts] == 1)
    #expect(appends(world) > 10)
  }

  @Test func `wrappers pass on files, syncs and the look of rules`() throws {
    typealias Cluster = Roles<Groups<Embedded<Inside>>, Appender>
    typealias Whole = Ruled<Cluster, NoInvariants<Cluster>>
    let groups = Groups<Embedded<Inside>>.Configuration([.init(Membership([Self.node]), told: ())])
    let deployment = Deployment(of: Whole.self, told: .init([Self.node], play: groups, others: ()))
    let faults = [during(.syncError(SyncErrorFault(node: Self.node, cache: .kept)))]
    let (wrapped, bare) = (try world(faults, of: deployment), try world(faults))
    #expect(wrapped.digest == bare.digest && appends(wrapped) == appends(bare))
    #expect(wrapped.exercisedRules == bare.exercisedRules + [0] && bare.exercisedRules[0] > 10)
  }
}
