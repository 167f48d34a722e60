import Determinism
import Histories

/// What a history says about one job; times count from the start of the run.
struct Job {
  struct Report {
    let operation: OperationID
    let isDone: Bool
    let node: String
    let time: Nanoseconds
  }

  let number: Int64
  var submission: (operation: OperationID, order: JobOrder, completion: Completion)?
  /// When its `submit` ended.
  var answered: Nanoseconds = .zero
  var reports: [Report] = []
  /// Whether a report came before any `submit`.
  var isInvented: Bool = false

  var isAccepted: Bool { submission?.completion == .ok(.none) }
  var work: Nanoseconds { submission?.order.work ?? .zero }
  /// From when a worker may start it.
  var ready: Nanoseconds { answered + (submission?.order.delay ?? .zero) }
  var finished: Nanoseconds? { reports.first(where: \.isDone)?.time }

  var operations: [OperationID] {
    (submission.map { [$0.operation] } ?? []) + reports.prefix(Self.mostTold).map(\.operation)
  }

  private static let mostTold: Int = 6

  /// Its life as one clause: `job 4 was accepted at 1s, started on n2 at 2s`.
  var biography: String {
    var parts: [String] = [submissionWords]
    parts += reports.prefix(Self.mostTold).map {
      "\($0.isDone ? "finished" : "started") on \($0.node) at \($0.time.inMilliseconds)"
    }
    if reports.count > Self.mostTold { parts.append("and so on") }
    return "job \(number) " + parts.joined(separator: ", ")
  }

  private var submissionWords: String {
    guard let (_, order, completion) = submission, !isInvented else {
      return "had not been submitted"
    }
    let delay: String = order.delay > .zero ? " with a delay of \(order.delay.inMilliseconds)" : ""
    return switch completion {
    case .ok: "was accepted at \(answered.inMilliseconds)\(delay)"
    case .fail: "was refused at \(answered.inMilliseconds)"
    case .info: "was submitted\(delay), with an unknown outcome at \(answered.inMilliseconds)"
    }
  }
}

/// The history of the workload `jobs`, job by job.
struct JobRecords {
  /// In the order of their numbers.
  let jobs: [Job]
  /// The first line that is no report, as a clause.
  private(set) var unreadable: String?
  /// When the run stopped waiting for unfinished jobs, and why those may be nobody's fault.
  private(set) var givenUp: (time: Nanoseconds, excuse: String?)?
  /// When the last graceful stop or backoff ended that outlasted the heal.
  private(set) var lastStop: Nanoseconds = .zero

  init(_ history: History) {
    var jobs: SortedMap<Int64, Job> = SortedMap()
    for (place, operation) in history.operations.enumerated() {
      let invocation: Invocation = operation.invocation
      let time: Nanoseconds =
        (operation.completionTime ?? operation.invocationTime ?? .start) - Instant.start
      let text: String? = JSON.scalar(invocation.input).string
      switch (JobEvent(rawValue: invocation.function), invocation.key) {
      case (.unreadable, _): unreadable = unreadable ?? text
      case (.stopEnds, _): lastStop = max(lastStop, time)
      case (.aftermath, .integer(let end)): lastStop = max(lastStop, Nanoseconds(end))
      case (.giveUp, _): givenUp = (time, text)
      case (let event?, .integer(let number)):
        jobs[number, default: Job(number: number, isInvented: true)].reports.append(
          Job.Report(
            operation: OperationID(place), isDone: event == .done, node: text ?? "", time: time))
      default:
        guard let order = JobOrder(key: invocation.key, input: invocation.input) else { continue }
        var job: Job = jobs[order.number] ?? Job(number: order.number)
        (job.submission, job.answered) = ((OperationID(place), order, operation.completion), time)
        jobs[order.number] = job
      }
    }
    self.jobs = Array(jobs.values)
  }
}

extension Nanoseconds {
  /// The span as text, without its fraction of a millisecond.
  var inMilliseconds: String {
    count < 1_000_000_000 ? "\(count / 1_000_000)ms" : seconds
  }

  private var seconds: String {
    let fraction: Substring = "\(1_000 + count / 1_000_000 % 1_000)".dropFirst()
    return "\(count / 1_000_000_000)\(fraction == "000" ? "" : ".\(fraction)")s"
  }
}
