import Determinism
import LogBroker
import ProtocolKit
import Scenarios
import Testing
import Text

@testable import Batch

/// The rules that no known bug breaks first, and the options that are refused.
struct BatchRuleTests {
  private let job: JobID = JobID(1)

  private func configuration(_ options: String = "") throws -> BatchConfiguration {
    try cluster(options).rest.first.shared
  }

  private func cluster(_ options: String) throws -> BatchHost.Configuration {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "batch", options: { \(options) },
          roles: { broker: 1, controller: 1, reader: 1, scheduler: 1, executor: 2 },
        },
        clients: { workload: "events", count: 1 },
        phases: { chaos: "1s", quiet: "1s" },
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    return try BatchHost.Configuration(scenario, defects: [])
  }

  private func broken(by step: () throws -> Void) -> String? {
    #expect(throws: InvariantViolation.self, performing: step)?.property
  }

  @Test(
    arguments: [
      ("", 999, 200), ("", 1_000, 400), ("", 3_000, 1_200), ("", 9_000, 1_500),
      ("batch: { events_per_interval: 0 }", 9_000, 200),
    ] as [(String, UInt64, Int64)])
  func jobsGetRarerAsTheirInputGrows(options: String, events: UInt64, milliseconds: Int64) throws {
    let start = try configuration(options).start(after: JobRecord(ends: [events - 7, 7]))
    #expect(start.nanoseconds == Nanoseconds.milliseconds(milliseconds).count)
  }

  /// A ghost that has seen attempts at the first import, each with an empty block.
  private func tasks(attempts: Int) throws -> (ghost: TaskGhost, first: AttemptID) {
    let configuration = try configuration()
    var ghost = TaskGhost(configuration)
    ghost.start(job, events: 0)
    let ids = (0..<attempts).map {
      AttemptID(TaskID(job: job, stage: 0, partition: 0), life: 0, count: $0)
    }
    for id in ids {
      let launch = Launch(
        id: id, life: 0, stage: configuration.plan[0], inputs: [], end: 0, replicas: [])
      try ghost.judge(.launch(launch), from: configuration.scheduler, to: NodeID(4))
      try ghost.compute(Block(summary: .init(id: id, messages: 0), buckets: [[]]), from: 0)
    }
    return (ghost, ids[0])
  }

  @Test func aServedBucketIsTheComputedOne() throws {
    var (ghost, id) = try tasks(attempts: 1)
    try ghost.judge(.fetched(id, bucket: 0, []), from: NodeID(4), to: NodeID(5))
    let forged = BatchMessage.fetched(id, bucket: 0, [BatchRow(1, 1, 1)])
    #expect(
      broken { try ghost.judge(forged, from: NodeID(4), to: NodeID(5)) } == "batch-block-intact")
  }

  @Test func anOutputFileNeedsItsReplicas() throws {
    var (ghost, id) = try tasks(attempts: 1)
    #expect(broken { _ = try ghost.commit([id], of: job) } == "batch-replicated")
  }

  private func time(_ milliseconds: Int64) -> LocalTime {
    LocalTime(nanoseconds: milliseconds * 1_000_000)
  }

  private func report(_ sequence: Int, life: Int = 0, blocks: [AttemptID] = []) -> Report {
    Report(
      life: life, sequence: sequence, running: [], failed: [],
      blocks: blocks.map { .init(id: $0, messages: 0) })
  }

  /// A ghost of a scheduler that has heard both executors.
  private func scheduler() throws -> (ghost: SchedulerGhost, executors: [NodeID]) {
    let configuration = try configuration()
    var ghost = SchedulerGhost(configuration)
    ghost.start(job)
    for node in configuration.executors.nodes { ghost.hear(report(1), from: node, at: time(0)) }
    return (ghost, configuration.executors.nodes)
  }

  @discardableResult
  private func launch(
    stage: Int = 0, count: Int = 0, reading blocks: [AttemptID] = [], on node: NodeID,
    _ ghost: inout SchedulerGhost
  ) throws -> AttemptID {
    let id = AttemptID(TaskID(job: job, stage: stage, partition: 0), life: 0, count: count)
    let launch = Launch(
      id: id, life: 0, stage: try configuration().plan[stage],
      inputs: blocks.map { .init(block: $0, bucket: 0, side: 0, holders: []) }, end: 0, replicas: []
    )
    ghost.note(.launch(launch), to: node)
    try ghost.judgeLaunches(at: time(0))
    return id
  }

  @Test func aRerunNeedsAFailureOfItsOwn() throws {
    var (ghost, nodes) = try scheduler()
    let first = try launch(on: nodes[0], &ghost)
    try ghost.lose(nodes[1], at: time(200))
    #expect(broken { try launch(count: 1, on: nodes[0], &ghost) } == "batch-rerun-with-cause")
    #expect(broken { try launch(stage: 1, on: nodes[1], &ghost) } == "batch-placement")
    ghost.hear(report(2), from: nodes[1], at: time(200))
    try ghost.lose(nodes[0], at: time(200))
    try launch(count: 2, on: nodes[1], &ghost)
    #expect(
      broken { try launch(stage: 2, reading: [first], on: nodes[1], &ghost) }
        == "batch-no-zombie-input")
  }

  @Test func anExecutorExpiresNeitherEarlyNorLate() throws {
    var (ghost, nodes) = try scheduler()
    #expect(broken { try ghost.lose(nodes[0], at: time(150)) } == "batch-failure-detection")
    #expect(broken { try ghost.tick(at: time(151)) } == "batch-failure-detection")
  }

  @Test func anAuditTakesReportsAndTimeFromSteps() throws {
    let shared = try configuration()
    var audit = BatchCluster.Audit(of: try cluster("").rest.first)
    let executor = shared.executors.nodes[0]
    let heard = MachineInput.message(
      BatchCluster.Message(content: .report(report(1))), from: executor)
    func lose(after input: MachineInput<BatchCluster.Message>, at now: Int64) throws {
      try audit.observe(step: MachineStep(input, at: shared.scheduler, now: time(now)))
      try audit.handle(.observation(.init(content: .lost(executor)), by: shared.scheduler))
    }
    #expect(broken { try lose(after: heard, at: 0) } == "batch-failure-detection")
    try lose(after: .ofHost, at: 151)
    try audit.handle(.observation(.init(content: .ticked), by: shared.scheduler))
    #expect(audit.caveats.waivers.isEmpty)
  }

  @Test func aFetchTimesOutNeitherEarlyNorLate() throws {
    var (ghost, id) = try tasks(attempts: 1)
    let node = try configuration().executors.nodes[0]
    ghost.fetches[node].begin(id, at: time(0))
    ghost.fetches[node].note(Report(life: 0, sequence: 1, running: [id], failed: [], blocks: []))
    #expect(broken { try ghost.beat(of: node, at: time(151)) } == "batch-fetch-timeout")
    ghost.fetches[node].note(Report(life: 0, sequence: 2, running: [], failed: [id], blocks: []))
    #expect(broken { try ghost.beat(of: node, at: time(150)) } == "batch-fetch-timeout")
  }

  @Test func aLostReplicaIsOrderedAtEachTick() throws {
    var (ghost, nodes) = try scheduler()
    let block = try launch(on: nodes[0], &ghost)
    for node in nodes { ghost.hear(report(2, blocks: [block]), from: node, at: time(0)) }
    try launch(stage: 1, reading: [block], on: nodes[0], &ghost)
    try ghost.judgeRepair()
    ghost.hear(report(1, life: 1), from: nodes[1], at: time(0))
    ghost.note(.replicate(block, to: [nodes[1]]), to: nodes[0])
    try ghost.judgeRepair()
    #expect(broken { try ghost.judgeRepair() } == "batch-re-replicated")
  }

  @Test(arguments: [
    (false, 1_500, true), (false, 900, false), (true, 700, true), (true, 1_900, false),
  ])
  func onlyAWrongClockWaivesCompletion(isHealed: Bool, now: Int64, isWaived: Bool) throws {
    var ghost = JobGhost(try configuration())
    if isHealed { ghost.heal() }
    ghost.tick(at: time(now))
    #expect(ghost.caveats.waivers.isEmpty != isWaived)
  }

  @Test func aJobReadsCommittedEventsAndInventsNoRows() throws {
    var ghost = JobGhost(try configuration())
    #expect(broken { try ghost.start(job, ends: [1, 0]) } == "batch-fixed-input")
    try ghost.start(job, ends: [0, 0])
    let rows = [BatchRow(0, 0, 1)]
    #expect(broken { try ghost.commit(job, rows: rows, after: .zero) } == "batch-sequential-result")
  }

  @Test func completionIsOwedUnlessTheSchedulerIsDead() throws {
    let configuration = try configuration()
    var ghost = JobGhost(configuration)
    ghost.heal()
    #expect(broken { try ghost.judgeEnd() } == "batch-completes")
    ghost.dead = [configuration.scheduler]
    try ghost.judgeEnd()
    #expect(ghost.caveats.waivers.map(\.rule) == ["batch-completes"])
  }

  @Test(arguments: [
    "batch: { replication: 3 }", #"batch: { executor_timeout: "30ms" }"#,
    #"batch: { window: "1500us" }"#, "log: { partitions: 2 }", #"log: { retention: "1s" }"#,
  ])
  func impossibleOptionsAreRefused(options: String) {
    #expect(throws: ScenarioError.self) { try configuration(options) }
  }
}
