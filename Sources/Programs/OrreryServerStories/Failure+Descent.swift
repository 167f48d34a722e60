import Determinism
import OrreryCapture
import ProtocolKit

/// Follows a client's failure into the application that it called, and into the servers behind that.
extension Failure {
  /// The servers that have failed some nodes in turn, the deepest first, and the exchanges that failed for them.
  ///
  /// A server has failed if it read a request, and answered with an error or not at all. The descent begins only at an
  /// application, which calls another role; the members of a cluster fail each other's requests all the time.
  static func descent(
    from exchanges: [FailedExchange], in run: CapturedRun, within period: ClosedRange<Instant>
  )
    -> (nodes: [Int], exchanges: [FailedExchange])
  {
    var (nodes, deeper): ([Int], [FailedExchange]) = ([], [])
    var next: [Int] = culprits(of: exchanges, in: run).filter(run.applications.contains)
    while !next.isEmpty {
      let own: [FailedExchange] = next.flatMap {
        FailedExchange.all(of: $0, in: run, within: period)
      }
      .filter { run.isCall($0.flow) }.sorted { $0.moment < $1.moment }
      (nodes, deeper) = (next + nodes, own + deeper)
      next = culprits(of: own, in: run).filter { !nodes.contains($0) }
    }
    return (nodes, deeper)
  }

  /// The servers that read one of these requests, and wrote an error or no reply.
  private static func culprits(of exchanges: [FailedExchange], in run: CapturedRun) -> [Int] {
    let servers: [Int] = exchanges.compactMap(\.request).filter {
      $0.received != nil && $0.reply?.isError != false
    }
    .map(\.recipient)
    return Set(servers).sorted().filter(run.isServer)
  }
}

extension CapturedRun {
  /// Whether a connection leads to a server of another role.
  func isCall(_ flow: CapturedFlow) -> Bool {
    isServer(flow.key.server) && role(of: flow.key.server) != role(of: flow.key.client)
  }

  /// The servers that call another role.
  var applications: [Int] {
    Set(capture.flows.filter(isCall).map(\.key.client)).sorted().filter(isServer)
  }
}
