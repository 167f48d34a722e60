public import Determinism
import LogBroker
public import ProtocolKit

extension StreamJob {
  /// The rules of one job, for a host's rules to keep.
  ///
  /// It needs the steps, sends and observations of the job's own nodes and of no other job's, the observations of the
  /// log, and every fault notice.
  public struct Audit: Sendable {
    private var job: JobRules

    /// The rules; their names begin with `streams-`.
    public static var rules: [Rule] { JobRules.rules }

    /// How often each had something to decide.
    public var exercised: [Int] { job.exercised }

    /// What is waived, and the job's metrics.
    public var caveats: Caveats {
      var caveats = job.caveats
      guard job.hasLostInput || job.hasSkippedInput else { return caveats }
      let ends: [StreamRule] = [.jobRecovers, .watermarkAdvances, .noLingering, .complete]
      let open = (ends + [.exactlyOnce, .equalsSequential]).filter { name in
        !caveats.waivers.contains { $0.rule == name.rule.slug }
      }
      caveats.waive(open, by: "retention")
      if let event = job.missed {
        let place = Subject.record(at: event.offset, of: event.partition)
        caveats.report(
          .loss, "\(about: place)\(event) was deleted while the job still needed it",
          allowedBy: "retention")
      }
      return caveats
    }

    /// The fault or setting that has stopped the job for good, if one has.
    public var stoppedBy: String? { job.strandedBy ?? (job.hasLostInput ? "retention" : nil) }

    /// How many events its sources have read, replays included.
    public var eventsRead: Int { Int(job.progress.frontier.reduce(0, +)) + job.progress.replayed }

    /// Creates the ghost state.
    public init(of configuration: Configuration) { job = JobRules(configuration.shared) }

    /// Takes note of the true time, which only the metrics need.
    public mutating func advance(to now: Instant) { job.now = now }

    /// Takes note of an input that a node is about to handle.
    public mutating func observe(step: MachineStep<Message>) throws(InvariantViolation) {
      job.observe(step.embedded(\.content))
    }

    /// Judges an event.
    public mutating func handle(_ event: RuleEvent<Message>) throws(InvariantViolation) {
      switch event {
      case .step(let step): try observe(step: step)
      case .send(let message, let sender, _): try job.observeSend(of: message.content, from: sender)
      case .observation(let deed, let node): try job.observe(deed.content, by: node)
      case .fault(let notice): handle(notice)
      case .end: try job.observeEnd()
      case .journal, .files, .clocks: return
      }
    }

    /// Takes note of a fault.
    public mutating func handle(_ notice: FaultNotice) { job.handle(notice) }
  }
}
