import Determinism
import LogBroker
public import ProtocolKit

extension BatchCluster {
  /// The rules of batch processing, for a host's rules to keep.
  ///
  /// It needs the steps, sends and observations of its own nodes, the brokers' observations, and every fault notice.
  /// It ignores those of other nodes.
  public struct Audit: Sendable {
    private let configuration: BatchConfiguration
    private var log: VisibleRecords
    private var tasks: TaskGhost
    private var jobs: JobGhost
    private var scheduler: SchedulerGhost
    /// The clock of the node that takes the present step.
    private var clock: LocalTime = LocalTime(nanoseconds: 0)

    /// The rules; their names begin with `batch-`.
    public static var rules: [Rule] { TaskGhost.rules + SchedulerGhost.rules + JobGhost.rules }

    /// How often each had something to decide.
    public var exercised: [Int] { tasks.exercised + scheduler.exercised + jobs.exercised }

    /// What is waived, and what the jobs cost.
    public var caveats: Caveats { jobs.caveats + tasks.caveats }

    /// Creates the ghost state.
    public init(of configuration: Configuration) {
      let shared = configuration.shared
      (self.configuration, log) = (shared, VisibleRecords(of: shared.log))
      (tasks, jobs, scheduler) = (TaskGhost(shared), JobGhost(shared), SchedulerGhost(shared))
    }

    /// Takes note of an input that a node is about to handle.
    public mutating func observe(step: MachineStep<Message>) throws(InvariantViolation) {
      clock = step.now
      guard step.node == configuration.scheduler,
        case .message(let message, let sender) = step.input,
        case .report(let report) = message.content
      else { return }
      scheduler.hear(report, from: sender, at: step.now)
    }

    /// Judges an event.
    public mutating func handle(_ event: RuleEvent<Message>) throws(InvariantViolation) {
      switch event {
      case .step(let step): try observe(step: step)
      case .send(let message, let sender, let recipient):
        try tasks.judge(message.content, from: sender, to: recipient)
        scheduler.note(message.content, to: recipient)
      case .observation(let deed, let node): try observe(deed.content, by: node)
      case .fault(let notice): handle(notice)
      case .end: try jobs.judgeEnd()
      case .journal, .files, .clocks: return
      }
    }

    /// Takes note of a fault.
    public mutating func handle(_ notice: FaultNotice) {
      switch notice {
      case .crash(let node, _): crash(of: node, losingDisk: false)
      case .wipe(let node): crash(of: node, losingDisk: true)
      case .death(let node): jobs.dead.append(node)
      case .heal: jobs.heal()
      }
    }

    private mutating func crash(of node: NodeID, losingDisk: Bool) {
      tasks.crash(of: node, losingDisk: losingDisk)
      if node == configuration.scheduler { scheduler.restart() }
    }

    private mutating func observe(
      _ deed: BatchMessage.Observation, by node: NodeID
    ) throws(InvariantViolation) {
      switch deed {
      case .log(let deed): try jobs.follow(log.observe(deed, by: node))
      case .started(let job, let ends):
        try jobs.start(job, ends: ends)
        tasks.start(job, events: jobs.events)
        scheduler.start(job)
      case .committed(let job, let files, let duration):
        try jobs.commit(job, rows: try tasks.commit(files, of: job), after: duration)
        scheduler.commit()
      case .lost(let executor): try scheduler.lose(executor, at: clock)
      case .ticked:
        jobs.tick(at: clock)
        try scheduler.tick(at: clock)
      case .retried: try scheduler.judgeRepair()
      case .scheduled: try scheduler.judgeLaunches(at: clock)
      case .begun(let attempt): tasks.fetches[node].begin(attempt, at: clock)
      case .gathered(let attempt): tasks.fetches[node].gather(attempt)
      case .beat: try tasks.beat(of: node, at: clock)
      case .computed(let block, let count):
        try tasks.compute(block, from: count)
        try jobs.judgeImport(block)
      case .stored(let rows): tasks.storedRows += rows
      case .recovered(let blocks): try tasks.recover(blocks, at: node)
      }
    }
  }
}
