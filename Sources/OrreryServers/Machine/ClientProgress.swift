import Determinism
import Histories
import OrreryDrivers

/// How far the clients of a run have come together; it decides when they may end it.
final class ClientProgress {
  /// Isolation is judged by dependencies between commits, and a handful of commits may share no key.
  private static let fewestTransactions: Int = 20

  /// Nil if the clients are test programs.
  var workload: (any Workload)?
  private(set) var figures: Figures = Figures()
  private(set) var hasHealed: Bool = false
  /// Whether a server has answered an operation that began after the heal.
  private(set) var hasServed: Bool = false
  /// How long the clients have worked on after the heal; their rest and their final reads come that much later.
  private(set) var postponement: Nanoseconds = .zero
  private(set) var hasEnded: Bool = false
  /// For each kind of operation that has been tried, how many have succeeded.
  private var successes: SortedMap<String, Int> = SortedMap()

  init(_ options: ServerOptions) {
    workload = options.workload?.makeWorkload(nodeCount: options.servers.count, forDrivers: true)
  }

  var hasEnoughSuccesses: Bool {
    successes.allSatisfy { $0.value >= ($0.key == "txn" ? Self.fewestTransactions : 1) }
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

  func observeHeal() { hasHealed = true }

  func observeService() { hasServed = true }

  func postpone(by span: Nanoseconds) { postponement = max(postponement, span) }

  func end() { hasEnded = true }
}
