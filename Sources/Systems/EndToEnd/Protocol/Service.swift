import Determinism
import LogBroker
import ProtocolKit
import Replication

/// An application server: it runs jobs for requests, log records and sweeps against the database and the log.
///
/// It keeps nothing across a crash but its offsets in the log.
struct Service: StateMachine {
  typealias Message = ApplicationMessage

  struct Configuration: Sendable {
    let design: Design
    let services: Membership
    let shards: [Membership]
    let log: ReplicatedLog.Configuration?

    /// The services that consume a partition.
    func consumers(of partition: Int) -> [NodeID] {
      let copies = design.application == .carts ? services.count : design.processors
      return (0..<copies).map { services.wrapping(partition + $0) }
    }
  }

  enum Timer: UInt64, Sendable {
    /// Time to retry statements, writes and fetches.
    case retry = 1
    case sweep
    /// Time to store the offsets.
    case flush
  }

  /// With this many jobs it sheds requests and pending work; both come again.
  private static let jobLimit: Int = 64

  private let id: NodeID
  private let design: Design
  private var pool: ConnectionPool
  private var publisher: Publisher?
  private var subscription: Subscription?
  private var replica: CartReplica
  private var jobs: SortedMap<Int, Job> = SortedMap()
  private var lastJob: Int = 0

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    let design = configuration.design
    (self.id, self.design) = (id, design)
    pool = ConnectionPool(
      id: id, shards: configuration.shards, size: design.connections,
      timeout: design.requestTimeout, recovery: recovery)
    replica = CartReplica(id: id, design: design)
    guard let log = configuration.log else { return }
    let own = (0..<log.partitionCount).filter { configuration.consumers(of: $0).contains(id) }
    publisher = Publisher(id: id, log: log, recovery: recovery)
    subscription = try Subscription(id: id, partitions: own, log: log, recovery: recovery)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.retry, after: design.retryInterval)
    if design.sweeps { scheduleSweep(&effects) }
    if design.storesOffsets { effects.setTimer(Timer.flush, after: design.offsetFlushInterval) }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    switch message {
    case .call(let call): admit(.call(call), &effects)
    case .database(let message):
      guard let (job, result) = pool.receive(message, from: sender, &effects) else { return }
      take(result, for: job, &effects)
    case .log(let message):
      for job in publisher?.receive(message, from: sender, &effects) ?? [] {
        jobs[job]?.plan.removeFirst()
        run(job, &effects)
      }
      subscription?.receive(message, from: sender, &effects)
    case .reply, .output: preconditionFailure("services get no replies")
    }
    consume(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .retry:
      effects.setTimer(timer, after: design.retryInterval)
      pool.retry(&effects)
      publisher?.retry(&effects)
      subscription?.poll(&effects)
    case .sweep:
      scheduleSweep(&effects)
      for shard in 0..<design.shards { admit(.sweep(shard: shard), &effects) }
    case .flush:
      effects.setTimer(timer, after: design.offsetFlushInterval)
      subscription?.storeOffsets(&effects)
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    subscription?.synced(position, &effects)
  }

  private func scheduleSweep(_ effects: inout Effects<Message>) {
    let interval = design.sweepInterval
    effects.setTimer(Timer.sweep, between: interval / 2, and: interval)
  }

  /// Starts on the next record of every partition that is not busy.
  private mutating func consume(_ effects: inout Effects<Message>) {
    for partition in subscription?.partitions ?? [] {
      while let event = subscription?.next(in: partition, &effects) {
        guard design.application != .carts else {
          replica.take(event, from: partition, &effects)
          subscription?.finish(partition)
          continue
        }
        if design.defects.contains(.offsetBeforeEffect) { subscription?.acknowledge(partition) }
        subscription?.tellOfStart(in: partition, &effects)
        begin(.event(event, partition: partition), &effects)
      }
    }
  }
}

/// Running jobs.
extension Service {
  /// Begins a job, unless the same one is running: that deduplicates retransmissions.
  private mutating func admit(_ work: Work, _ effects: inout Effects<Message>) {
    guard jobs.count < Self.jobLimit, !jobs.values.contains(where: { $0.work == work })
    else { return }
    begin(work, &effects)
  }

  private mutating func begin(_ work: Work, _ effects: inout Effects<Message>) {
    lastJob += 1
    jobs[lastJob] = Job(work: work)
    run(lastJob, &effects)
  }

  /// Carries out a job's plan until it must wait or is done.
  private mutating func run(_ number: Int, _ effects: inout Effects<Message>) {
    while let job = jobs[number], let action = job.plan.first {
      switch action {
      case .commit(let expected, let writes):
        let transaction = job.rows.transaction(expecting: expected, writes: writes)
        return pool.submit(.commit(transaction), to: writes[0].row.shard, for: number, &effects)
      case .publish(let records):
        publisher?.publish(records, for: number, &effects)
        return
      case .reply(let call, let answer):
        jobs[existing: number].plan.removeFirst()
        effects.send(.reply(hop: call.hop, answer), to: call.hop.node)
      case .spawn(let work):
        jobs[existing: number].plan.removeFirst()
        admit(work, &effects)
      case .replan:
        guard !isSuperseded(job.work) else { return jobs[number] = nil }
        let planner = Planner(id: id, design: design, rows: job.rows)
        do throws(Unread) {
          let plan = try planner.plan(job.work, &effects)
          jobs[existing: number].plan = plan
        } catch {
          jobs[existing: number].query = error
          return pool.submit(.select(error.keys), to: error.shard, for: number, &effects)
        }
      }
    }
    if case .event(_, let partition) = jobs[number]?.work { subscription?.finish(partition) }
    jobs[number] = nil
  }

  /// Whether the client of a payment has sent a later request, so that nobody waits for this one.
  ///
  /// Such a job plans no further. Otherwise resubmissions pile up on a hot account and starve each other.
  private func isSuperseded(_ work: Work) -> Bool {
    guard design.application == .payments, case .call(let call) = work else { return false }
    return jobs.values.contains { job in
      guard case .call(let other) = job.work else { return false }
      return other.origin.node == call.origin.node && other.origin > call.origin
    }
  }

  private mutating func take(
    _ result: DatabaseSession.Result, for number: Int, _ effects: inout Effects<Message>
  ) {
    guard var job = jobs[number] else { preconditionFailure("a job outlives its statement") }
    switch (result, job.query.take(), job.plan.first) {
    case (.rows(let rows, _), let query?, _): job.rows.learn(rows, for: query)
    case (.committed, nil, .commit(_, let writes)):
      job.rows.learn(writes)
      job.plan.removeFirst()
      effects.mark("transaction-committed")
      if let operation = job.work.operation {
        effects.note(
          """
          \(id) has committed the \(Sentence.list(writes.compactMap(\.row.table?.name))) \
          row\(writes.count == 1 ? "" : "s") of \(operation)
          """)
      }
    case (.conflict, nil, .commit(let expected, _)):
      job.rows.forget(expected)
      job.plan = [.replan]
      effects.mark("transaction-conflicted")
      if let operation = job.work.operation {
        effects.note("the transaction of \(id) for \(operation) fails with a conflict")
      }
    default: preconditionFailure("a result fits its statement")
    }
    jobs[number] = job
    run(number, &effects)
  }
}
