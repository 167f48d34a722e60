import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Text

/// How far the drivers of a run have come together; it decides when they may end it.
final class WorkloadProgress {
  /// Isolation is judged by dependencies between commits, and a handful of commits may share no key.
  private static let fewestTransactions: Int = 20

  private static let mostErrorKinds: Int = 1_000

  /// How one kind of operation has fared.
  private struct Service {
    let isWrite: Bool
    var wasEverServed: Bool = false
    /// Of the operations that began after the heal.
    var isServedAgain: Bool = false
    var refusals: Int = 0
  }

  private(set) var figures: Figures = Figures()
  /// When an operation that began after the heal was last served, by the clock of its client.
  private(set) var servedAt: LocalTime?
  var kills: Int = 0
  var lateAnswers: Int = 0
  var refusalsAfterHeal: Int = 0
  /// How long the clients have worked on after the heal; their rest and their final reads come that much later.
  private(set) var postponement: Nanoseconds = .zero
  /// For each kind of operation that has been tried, how many have succeeded.
  private var successes: SortedMap<String, Int> = SortedMap()
  private var services: SortedMap<String, Service> = SortedMap()
  /// By the shape of their text.
  private var errors: SortedMap<UInt64, ClientTroubles.CommonError> = SortedMap()
  /// How many operations of the kind `txn` must succeed.
  private let neededCommits: Int

  init(of options: WorkloadOptions) {
    neededCommits = options.workload == .topic ? 1 : Self.fewestTransactions
    guard options.workload == .topic else { return }
    for function in options.topic.requiredFunctions { successes[function] = 0 }
  }

  var hasEnoughSuccesses: Bool {
    successes.allSatisfy { $0.value >= ($0.key == "txn" ? neededCommits : 1) }
  }

  var hasServed: Bool { servedAt != nil }

  /// The kinds of operation that were served before the heal and not since, with their errors since.
  ///
  /// A kind that only reads is owed once it has been refused; a cluster must show that it takes writes again.
  var owedKinds: [(name: String, refusals: Int)] {
    services.filter { _, kind in
      kind.wasEverServed && !kind.isServedAgain && (kind.isWrite || kind.refusals > 0)
    }.map { ($0.key, $0.value.refusals) }
  }

  /// Without the clients that never succeeded.
  var troubles: ClientTroubles {
    var troubles: ClientTroubles = ClientTroubles()
    troubles.kills = kills
    troubles.lateAnswers = lateAnswers
    troubles.commonestError = errors.values.max { $0.count < $1.count }
    return troubles
  }

  func observeInvocation() { figures.operations += 1 }

  func observe(_ completion: Completion, of request: Request, isFinal: Bool) {
    // A consumer's own restart asks nothing of the servers, and final reads are repeated anyway.
    if request.function != "crash", !isFinal, successes[request.function] == nil {
      successes[request.function] = 0
    }
    guard case .ok = completion else { return }
    successes[request.function] = (successes[request.function] ?? 0) + 1
    figures.successes += 1
  }

  func observeService(of request: Request, isAfterHeal: Bool, at now: LocalTime) {
    var service: Service = services[request.function] ?? Service(isWrite: !request.isReadOnly)
    service.wasEverServed = true
    if isAfterHeal {
      service.isServedAgain = true
      servedAt = now
    }
    services[request.function] = service
  }

  /// Takes in an operation that began after the heal, and met an error or a timeout.
  func observeRefusal(of request: Request) { services[request.function]?.refusals += 1 }

  func observe(error reply: JSON) {
    let code: Int64? = reply["code"]?.integer
    let words: String = (reply["text"].map { $0.string ?? $0.line } ?? "").clipped(to: 200).split(
      whereSeparator: \.isWhitespace
    ).joined(separator: " ")
    let shape: UInt64 = LogShape.of(words) &+ UInt64(truncatingIfNeeded: code ?? -1)
    guard errors.count < Self.mostErrorKinds || errors.contains(key: shape) else { return }
    let head: String = code.map { "code \($0)" } ?? "no code"
    let text: String = words.isEmpty ? head : "\(words) (\(head))"
    errors[shape, default: ClientTroubles.CommonError(text, count: 0)].count += 1
  }

  func postpone(by span: Nanoseconds) { postponement = max(postponement, span) }
}
