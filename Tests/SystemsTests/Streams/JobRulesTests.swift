import Determinism
import ProtocolKit
import Scenarios
import Testing
import Text

@testable import LogBroker
@testable import Streams

/// Steps, messages and deeds of a job with one subtask of each vertex, shown to its rules.
struct JobRulesTests {
  private struct Job {
    var rules: JobRules
    let coordinator: NodeID
    let worker: NodeID
    let source = TaskID(attempt: 1, vertex: .source, index: 0)
    let keyed = TaskID(attempt: 1, vertex: .operator, index: 0)
    private var ends = [UInt64](repeating: 0, count: 3)

    /// Deploys the first attempt once its record is synced.
    init() throws {
      let text = """
        {
          orrery: 1, name: "test", summary: "A test.",
          system: {
            protocol: "streams", options: { job: { partitions: 1 }, runtime: { parallelism: 1, buffer: 1 } },
            roles: { broker: 1, controller: 1, reader: 1, coordinator: 1, worker: 1 },
          },
          clients: { workload: "events", count: 1 }, phases: { chaos: "600ms", quiet: "1s" },
        }
        """
      let scenario = try Scenario(SourceText(text, file: "test.json5"))
      let configuration = try StreamConfiguration(scenario, defects: [])
      rules = JobRules(configuration)
      (coordinator, worker) = (configuration.coordinator, configuration.workers[0])
      try show(.recorded(JobRecord(attempt: 1), at: JournalPosition(1)))
      let placement = [WorkerID(node: worker, life: 0)]
      try announce(.deploy(Deployment(record: JobRecord(attempt: 1), placement: placement)))
    }

    mutating func show(_ deed: JobMessage.Observation) throws {
      try rules.observe(deed, by: worker)
    }

    /// Lets the coordinator take a step at a time of its clock.
    mutating func step(
      _ input: MachineInput<JobMessage> = .ofHost, at milliseconds: Int64 = 0, synced: UInt64 = 1
    ) throws {
      let now = LocalTime(nanoseconds: milliseconds * 1_000_000)
      rules.observe(
        MachineStep(input, at: coordinator, now: now, synced: JournalPosition(synced))
      )
    }

    mutating func announce(_ message: JobMessage, at milliseconds: Int64 = 0, synced: UInt64 = 1)
      throws
    {
      try step(at: milliseconds, synced: synced)
      try rules.observeSend(of: message, from: coordinator)
    }

    /// Lets a broker commit a record.
    mutating func commit(_ bytes: [UInt8], to place: Int, by producer: ProducerStamp? = nil) throws
    {
      let record = Record(key: 0, intent: 0, value: .bytes(bytes))
      let batch = RecordBatch(base: Offset(ends[place]), producer: producer, records: [record])
      ends[place] += 1
      let partition = PartitionID(.events, place: place)
      try show(.log(.init(content: .appended(partition, batch))))
      try show(.log(.init(content: .counts(partition, upTo: batch.end, in: .zero))))
    }

    /// Puts the next event into the input.
    mutating func event(at time: Int64 = 7) throws -> EventRecord {
      let id = EventRecord.ID(partition: 0, offset: ends[0])
      try commit(EventRecord.bytes(time: time, value: 1), to: 0)
      return EventRecord(id: id, key: 0, time: time, value: 1)
    }

    mutating func emit(_ element: StreamElement, by task: TaskID) throws {
      try show(.pushed(element, into: ChannelID(from: task, to: 0)))
    }

    /// Gives the operator a watermark that its input justifies.
    mutating func advance(to watermark: Watermark) throws {
      rules.attempts[existing: 1].subtasks[0].inputs[0].watermark = watermark
      try show(.advanced(watermark, by: keyed))
    }
  }

  private func broken(by step: () throws -> Void) -> String? {
    #expect(throws: InvariantViolation.self, performing: step)?.property
  }

  private func status(triggered: Int = 0, completed: Int = 0) -> JobMessage {
    .status(JobStatus(attempt: 1, triggered: triggered, completed: completed, isDraining: false))
  }

  @Test func `a source reads each event once`() throws {
    var job = try Job()
    let event = try job.event()
    try job.show(.read(event, by: job.source))
    #expect(broken { try job.show(.read(event, by: job.source)) } == "streams-reads-in-order")
  }

  @Test func `a source stops at a full channel`() throws {
    var job = try Job()
    for _ in 0..<2 {
      let event = try job.event()
      try job.show(.read(event, by: job.source))
      try job.emit(.event(event), by: job.source)
    }
    let third = try job.event()
    #expect(broken { try job.show(.read(third, by: job.source)) } == "streams-backpressure")
  }

  @Test func `a window fires, and its events are late, only from its end on`() throws {
    var job = try Job()
    let event = try job.event()
    let result = StreamOutput(.window(start: 0, end: 200), key: 0, of: [event])
    let late = StreamOutput(.late(event.id, start: 0), key: 0, of: [event])
    try job.advance(to: Watermark(199))
    #expect(broken { try job.emit(.output(result), by: job.keyed) } == "streams-fires-at-watermark")
    #expect(broken { try job.emit(.output(late), by: job.keyed) } == "streams-late-has-cause")
    try job.advance(to: Watermark(200))
    for output in [result, late] { try job.emit(.output(output), by: job.keyed) }
  }

  @Test func `a worker times out by its last heartbeat, and not by one of an earlier life`() throws
  {
    var job = try Job()
    for (life, time) in [(1, 100), (0, 200)] as [(Int, Int64)] {
      try job.step(
        .message(.heartbeat(life: life, attempt: 1, hasFailed: false), from: job.worker), at: time)
    }
    let restart = JobMessage.Observation.restarts(.heartbeatTimeout(job.worker))
    try job.step(at: 399)
    #expect(broken { try job.show(restart) } == "streams-restart-has-cause")
    try job.step(at: 400)
    try job.show(restart)
  }

  @Test func `a checkpoint expires by its first trigger, and is not stored afterwards`() throws {
    var job = try Job()
    for time: Int64 in [100, 200] { try job.announce(status(triggered: 1), at: time) }
    try job.step(at: 1_099)
    #expect(broken { try job.show(.restarts(.checkpointExpired)) } == "streams-restart-has-cause")
    try job.step(at: 1_100)
    try job.show(.restarts(.checkpointExpired))
    let record = JobRecord(attempt: 1, checkpoint: CheckpointID(attempt: 1, number: 1))
    #expect(
      broken { try job.show(.recorded(record, at: JournalPosition(2))) }
        == "streams-checkpoint-durable")
  }

  @Test func `a checkpoint is announced once it is synced`() throws {
    var job = try Job()
    let record = JobRecord(attempt: 1, checkpoint: CheckpointID(attempt: 1, number: 1))
    job.rules.control.unsynced.write(.init(record: record), at: JournalPosition(2))
    #expect(broken { try job.announce(status(completed: 1)) } == "streams-checkpoint-durable")
    try job.announce(status(completed: 1), synced: 2)
  }

  @Test func `a drained job leaves no transaction open`() throws {
    var job = try Job()
    job.rules.handle(.heal)
    job.rules.progress.completed(at: 1)
    job.rules.control.durable.isFinal = true
    try job.rules.observeEnd()
    var (output, writer) = (StreamOutput(.row, key: 0, of: []), ByteWriter())
    output.attempt = 1
    output.encode(into: &writer)
    let name = TransactionalID(1)
    let stamp = ProducerStamp(id: name.producer, epoch: .zero, sequence: 0, transactional: name)
    try job.commit(writer.bytes, to: job.rules.configuration.output, by: stamp)
    #expect(broken { try job.rules.observeEnd() } == "streams-no-lingering-transaction")
  }

  @Test func `an operator has the log's watermark by the drain`() throws {
    var job = try Job()
    job.rules.handle(.heal)
    job.rules.progress.completed(at: 1)
    job.rules.control.durable.isFinal = true
    job.rules.progress.beforeDrain = (owed: Watermark(5), reached: Watermark(5), at: .start)
    try job.rules.observeEnd()
    job.rules.progress.beforeDrain = (owed: Watermark(5), reached: Watermark(4), at: .start)
    #expect(broken { try job.rules.observeEnd() } == "streams-watermark-advances")
  }

  @Test func `an event counts in the window of its time`() throws {
    func job(windowFrom start: Int64) throws -> Job {
      var job = try Job()
      let result = StreamOutput(
        .window(start: start, end: start + 200), key: 0, of: [try job.event()])
      job.rules.outputs.byKey[0, default: SortedMap()][result.slot] = .init(
        latest: result, recordKey: 0)
      return job
    }
    var (right, wrong) = try (job(windowFrom: 0), job(windowFrom: 200))
    try right.rules.judgeOutput()
    #expect(broken { try wrong.rules.judgeOutput() } == "streams-equals-sequential")
  }

  @Test func `the loss of a disk ends no second life`() throws {
    var job = try Job()
    job.rules.handle(.crash(job.worker, journalEnd: .start))
    job.rules.handle(.wipe(job.worker))
    #expect(job.rules.control.crashes[job.worker] == 1)
  }
}
