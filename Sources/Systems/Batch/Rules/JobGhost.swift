import Determinism
import LogBroker
import ProtocolKit

/// Follows each job from its end offsets to its records in the log, beside the events that brokers committed.
struct JobGhost: RuleKeeper, Sendable {
  var counts: RuleCounts<JobRule> = RuleCounts()
  var dead: [NodeID] = []

  private let configuration: BatchConfiguration
  /// The committed events of each input partition, by offset.
  private var inputs: [[BatchRow]]
  private var job: JobID = JobID(0)
  private var ends: [UInt64]
  /// The committed jobs that are not visible yet; a commit is acknowledged before its marker is written.
  private var unpublished: SortedMap<JobID, (ends: [UInt64], rows: [BatchRow])> = SortedMap()
  private var committed: JobID = JobID(0)
  /// The highest visible job, and the offset of its last record.
  private var latest: (job: JobID, offset: UInt64) = (JobID(0), 0)
  private var openRecords: Int = 0
  /// The job at the heal, and the number of events in each partition.
  private var healed: (job: JobID, ends: [Int])?
  private var isCaughtUp: Bool = false
  /// Why the last job may be due before the heal, or in the last quarter of the quiet phase.
  private var mistiming: String?
  private var durations: [Nanoseconds] = []

  init(_ configuration: BatchConfiguration) {
    self.configuration = configuration
    inputs = configuration.inputs.map { _ in [] }
    ends = configuration.inputs.map { _ in 0 }
  }

  /// How many events the current job reads.
  var events: Int { Int(ends.reduce(0, +)) }

  var caveats: Caveats {
    var caveats = Caveats()
    if !canComplete { caveats.waive([JobRule.completes], by: "faults.death") }
    if let mistiming { caveats.waive([JobRule.completes], by: mistiming) }
    caveats.watch(.loss, .duplication, among: isCaughtUp ? events : 0)
    caveats.metrics = [Metric("job duration", durations: durations)]
    return caveats
  }

  private var canComplete: Bool {
    let survivors = configuration.executors.nodes.count { !dead.contains($0) }
    return !dead.contains(configuration.scheduler) && survivors >= configuration.options.replication
  }

  mutating func start(_ next: JobID, ends offsets: [UInt64]) throws(InvariantViolation) {
    let (job, committed, ends, inputs) = (job, committed, ends, inputs)
    try require(
      .publishedOnce, that: next == job || next == job.next && committed == job,
      otherwise: "a job starts out of turn",
      detail: "\(next) starts after \(job), and the last one committed is \(committed)")
    let isSound = ends.indices.allSatisfy {
      ends[$0] <= offsets[$0] && offsets[$0] <= inputs[$0].count
    }
    try require(
      .fixedInput, that: next == job ? offsets == ends : isSound,
      otherwise: "a job's end offsets change, go back or are not committed",
      detail: "\(next) has \(offsets) after \(ends); the log has \(inputs.map(\.count)) events")
    (self.job, self.ends) = (next, offsets)
  }

  mutating func judgeImport(_ block: Block) throws(InvariantViolation) {
    guard block.id.job == job, block.id.task.stage == 0 else { return }
    let (events, end) = (inputs[block.id.task.partition], Int(ends[block.id.task.partition]))
    try require(
      .fixedInput, that: block.buckets[0].elementsEqual(events.prefix(end)),
      otherwise: "an import differs from the log",
      detail:
        "the \(block.rowCount, of: "row") of \(block.id) are not the first \(end, of: "event")")
  }

  mutating func commit(
    _ committed: JobID, rows: [BatchRow], after duration: Nanoseconds
  ) throws(InvariantViolation) {
    let events = zip(inputs, ends).flatMap { $0.prefix(Int($1)) }
    let (rows, expected) = (
      rows.sorted(), SequentialJob.result(of: events, options: configuration.options)
    )
    try require(
      .sequentialResult, that: rows == expected, otherwise: "a job commits a wrong result",
      detail:
        "\(committed) over \(events.count, of: "event") has \(Self.difference(of: rows, from: expected))"
    )
    guard self.committed < committed else { return }
    (self.committed, unpublished[committed]) = (committed, (ends, rows))
    durations.append(duration)
  }

  /// Takes in what one observation of a broker changes; each marker changes a whole transaction at once.
  mutating func follow(_ changes: [VisibleRecords.Change]) throws(InvariantViolation) {
    var visible: [BatchRecord?] = []
    for (fate, offset, record) in changes {
      if record.partition == configuration.output {
        openRecords += fate == .pending ? 1 : -1
        guard fate == .visible else { continue }
        visible.append(BatchRecord(record))
        guard case .manifest = visible[visible.count - 1] else { continue }
        try publish(visible, at: offset)
        visible = []
      } else if configuration.inputs.contains(record.partition) {
        let (event, place) = (
          EventRecord(record, at: offset), record.partition - configuration.inputs.lowerBound
        )
        precondition(offset == inputs[place].count, "an input partition holds only events")
        inputs[place].append(BatchRow(event.key, event.time, event.value))
      }
    }
    if let last = changes.last, !visible.isEmpty { try publish(visible, at: last.offset) }
  }

  mutating func heal() { healed = (job, inputs.map(\.count)) }

  /// Compares the scheduler's clock with the phases; a scheduler that stalls earns no waiver.
  mutating func tick(at now: LocalTime) {
    let (healsAt, lastStart) = (configuration.healsAt, configuration.lastStart)
    if healed == nil ? now >= lastStart : healsAt - now > (lastStart - healsAt) / 2 {
      mistiming = "a clock that is off by much of phases.quiet"
    }
  }

  mutating func judgeEnd() throws(InvariantViolation) {
    guard let healed, canComplete, mistiming == nil else { return }
    let (job, committed, ends, openRecords) = (job, committed, ends, openRecords)
    let invisible = unpublished.count
    try require(
      .completes, that: isCaughtUp, otherwise: "no job catches up after the heal",
      detail: """
        the log had \(healed.ends) events at the heal, in \(healed.job); \(job) reads below \(ends), \
        and the last one committed is \(committed)
        """)
    try require(
      .completes, that: committed == job && invisible == 0 && openRecords == 0,
      otherwise: "the last job or a transaction does not end",
      detail: """
        \(job) is \(committed < job ? "still running" : "committed"); the log has \
        \(invisible, of: "invisible committed job") and \(openRecords, of: "record") in open transactions
        """)
  }

  private mutating func publish(_ records: [BatchRecord?], at offset: UInt64)
    throws(InvariantViolation)
  {
    let job = JobID(records[0]?.job ?? 0)
    let (output, last) = (unpublished[job].take(), latest)
    try require(
      .publishedOnce, that: output != nil && (job > last.job) == (offset >= last.offset),
      otherwise: "a job is published twice, out of order, or without a commit",
      detail: "records of \(job) become visible at offset \(offset), after those of \(last.job)")
    guard let output else { return }
    let rows = records.compactMap { if case .row(job.number, let row) = $0 { row } else { nil } }
    let manifest = BatchRecord.manifest(job: job.number, ends: output.ends, rows: rows.count)
    let hasManifest = records.last == manifest && records.count == rows.count + 1
    try require(
      .atomicOutput, that: hasManifest && rows.sorted() == output.rows,
      otherwise: "what becomes visible is not a job's whole output",
      detail: """
        \(rows.count) of the \(output.rows.count, of: "row") of \(job) become visible \
        \(hasManifest ? "with" : "without") its manifest
        """)
    if job > last.job { latest = (job, offset) }
    guard let healed, healed.job < job, !isCaughtUp else { return }
    isCaughtUp = zip(healed.ends, output.ends).allSatisfy { $0 <= $1 }
  }

  private static func difference(of rows: [BatchRow], from expected: [BatchRow]) -> String {
    let place = zip(rows, expected).prefix { $0 == $1 }.count
    let words = [rows, expected].map { place < $0.count ? "\($0[place])" : "no more rows" }
    return "\(words[0]) where a sequential computation has \(words[1])"
  }
}
