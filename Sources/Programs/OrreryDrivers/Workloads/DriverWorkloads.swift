import Checking
import Determinism
import Exploration
import Histories
import ProtocolKit
package import SystemKit

/// `queue`: enqueues and dequeues, and at the end drains until one drain has succeeded.
struct QueueWorkload: Workload {
  private var next: Int64 = 0
  private var isDrained: Bool = false

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    guard draw.happens(.percent(60)) else {
      return Request(function: "dequeue", course: .message(.body("dequeue")))
    }
    defer { next += 1 }
    return Request(
      function: "enqueue", input: .integer(next),
      course: .message(.body("enqueue", with: [("element", .integer(next))])))
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    guard worker == 0, !isDrained else { return nil }
    return (Request(function: "drain", course: .message(.body("drain"))), .milliseconds(100))
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    switch request.function {
    case "dequeue": return .result(try reply.field("element", as: "a value") { $0.value })
    case "drain":
      isDrained = true
      return .result(
        .list(try reply.field("elements", as: "a list", read: \.elements).map(\.value)))
    default: return .result(.none)
    }
  }
}

/// `bank`: transfers between accounts that begin at zero and may be overdrawn, and reads of all of them.
struct BankWorkload: Workload {
  private static let accounts: UInt64 = 5

  func request(of worker: Int, by draw: Draw) -> Request {
    guard draw.happens(.percent(50)) else { return .read }
    let from: UInt64 = draw.purpose(1).below(Self.accounts)
    let to: UInt64 = (from + 1 + draw.purpose(2).below(Self.accounts - 1)) % Self.accounts
    let fields: [(key: String, value: JSON)] = [
      ("from", .integer(from)), ("to", .integer(to)),
      ("amount", .integer(1 + draw.purpose(3).below(5))),
    ]
    return Request(
      function: "transfer", input: JSON.object(fields).value,
      course: .message(.body("transfer", with: fields)))
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    guard request.isReadOnly else { return .result(.none) }
    return .result(
      try reply.field("balances", as: "a list of \(Self.accounts) integers") { list in
        let balances: [Int64] = list.elements?.compactMap(\.integer) ?? []
        return balances.count == Self.accounts ? .list(balances.map(Value.integer)) : nil
      })
  }
}

/// `lock`: a client acquires a lock, reads a counter, works, writes the counter plus one, and releases the lock.
///
/// The counter lies outside of the system under test, as the resource that a lock guards usually does.
struct LockWorkload: Workload {
  private let longestWork: Nanoseconds
  private let isFenced: Bool
  private var counter: Int64 = 0
  private var highestToken: Int64 = .min
  /// What each worker's operation is to do, and has read so far.
  private var holders: [(work: Int64, seen: Int64, token: Int64)]

  init(_ options: WorkloadOptions) {
    (longestWork, isFenced) = (options.work, options.isFenced)
    holders = Array(repeating: (0, 0, 0), count: options.count)
  }

  /// Until it writes the counter, any error leaves that as it was.
  private func step(_ body: JSON, result: Value? = nil) -> Request {
    Request(
      function: "inc", course: .message(body), isReadOnly: result == nil, pendingResult: result)
  }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    holders[worker].work = draw.between(.zero, longestWork).count / 1_000_000
    return step(.body("acquire"))
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    switch reply["type"]?.string {
    case "acquire_ok":
      holders[worker].seen = counter
      if isFenced {
        holders[worker].token = try reply.field("token", as: "an integer", read: \.integer)
      }
      highestToken = max(highestToken, holders[worker].token)
      return .next(step(.body("work", with: [("ms", .integer(holders[worker].work))])))
    case "work_ok":
      guard holders[worker].token >= highestToken else { return .next(step(.body("release"))) }
      counter = holders[worker].seen + 1
      return .next(step(.body("release"), result: .integer(counter)))
    default:
      return request.pendingResult.map(Interpretation.result)
        ?? .next(Request(function: "inc", course: .local(.fail)))
    }
  }
}

extension System.Judge {
  static let watch: Self = Self(
    "watch", summary: "every watcher sees each acknowledged element once, and all in one order")
  static let queue: Self = Self("total-queue", summary: "every acknowledged element comes out")
  static let queueDuplicates: Self = Self(
    "dequeued-once", summary: "no element comes out twice; check.duplicates asks for it")
  static let bank: Self = Self("bank", summary: "the balances of every read add up to zero")
  static let lock: Self = Self(
    "no-lost-update", summary: "no two holders of the lock write one value")

  /// The properties of the workloads that Maelstrom lacks.
  package static let ofDrivers: [Self] = [
    .watch, .queue, .queueDuplicates, .bank, .lock, .jobs, .jobDuplicates, .oneLeader,
    .leaderElected, .scheduleRuns, .scheduleRunsOnce,
  ]
}

extension HistoryJudge {
  /// `set-full` finds lost and repeated elements; besides, each read must be a prefix of the longest.
  static var watch: HistoryJudge {
    HistoryJudge(.watch, by: "set-full", needsWholeRun: true).amending { assessment, history in
      let reads: [(place: Int, elements: [Value])] = history.operations.enumerated().compactMap {
        if case .ok(.list(let elements)) = $1.completion { ($0, elements) } else { nil }
      }
      guard assessment.outcome != .invalid,
        let longest = reads.max(by: { $0.elements.count < $1.elements.count }),
        let other = reads.first(where: { !longest.elements.starts(with: $0.elements) }),
        let (one, another) = zip(other.elements, longest.elements).first(where: { $0 != $1 })
      else { return }
      let anomaly = Anomaly(
        "incompatible-order", operations: [other.place, longest.place].map(OperationID.init),
        text: "one watcher saw \(one) where another saw \(another)")
      (assessment.outcome, assessment.anomalies) = (.invalid, [anomaly])
    }
    .detectingLoss(as: ["lost"]).detecting(.duplication, as: ["duplicated"])
  }

  static var queue: HistoryJudge {
    HistoryJudge(.queue, by: "total-queue", needsWholeRun: true).amending(demandDrain)
      .detectingLoss(as: ["lost"])
  }

  /// Most queues deliver at least once, so a duplicate is reported, and fails only where a scenario says so.
  static var queueDuplicates: HistoryJudge {
    HistoryJudge(
      .queueDuplicates, by: "total-queue?duplicates=forbidden", needsWholeRun: true,
      isPromised: false
    )
    .amending { assessment, history in
      assessment.anomalies.removeAll { $0.name != "duplicated" }
      let rest: Assessment.Outcome = history.isDrained ? .valid : .unknown(advice: undrained)
      assessment.outcome = assessment.anomalies.isEmpty ? rest : .invalid
    }
    .waived(by: "at-least-once delivery").optional.detecting(.duplication, as: ["duplicated"])
  }

  private static let undrained: String = "no drain succeeded"

  /// Without a drain, what is still in the queue would count as lost.
  @Sendable private static func demandDrain(of assessment: inout Assessment, in history: History) {
    guard history.isDrained else {
      assessment.anomalies.removeAll { ["lost", "duplicated"].contains($0.name) }
      assessment.outcome = assessment.anomalies.isEmpty ? .unknown(advice: undrained) : .invalid
      return
    }
    guard case .unknown = assessment.outcome,
      assessment.anomalies.contains(where: { $0.name == "lost" })
    else { return }
    let count = { [facts = assessment.facts] (name: String) -> Int64 in
      facts.first { $0.name == name }.flatMap { JSON.scalar($0.value).integer } ?? 0
    }
    guard count("undrained-count") == 0 else { return }
    // A correct queue gives one element to each dequeue whose reply is lost; a drain would explain any loss.
    let unknown: Int = history.operations.count {
      $0.invocation.function == "dequeue" && $0.completion == .info
    }
    guard count("lost-count") > Int64(unknown) else {
      assessment.anomalies.removeAll { $0.name == "lost" }
      assessment.facts.removeAll { $0.name == "lost-count" }
      return assessment.outcome = .valid
    }
    assessment.outcome = .unknown(
      advice: "elements are missing, but a drain with an unknown outcome may have taken them; "
        + "let the driver report a definite error where it has taken nothing")
  }
}

extension History {
  fileprivate var isDrained: Bool {
    operations.contains { $0.invocation.function == "drain" && $0.hasSucceeded }
  }
}
