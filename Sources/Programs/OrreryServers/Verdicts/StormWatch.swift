import OrreryTCP
import ProtocolKit
import Supervisor

/// The retry storms of one node.
struct StormWatch {
  private static let second: Int64 = 1_000_000_000

  /// When its storm is over unless it fails again; nil if it is in none.
  private(set) var end: Int64?
  /// The longest of each kind.
  private var lookups: RetryChain?
  private var requests: RetryChain?

  /// A spin on `accept` is as costly to simulate, but burdens no peer and is not reported.
  mutating func follow(_ setbacks: Setbacks, at now: Int64) {
    if end ?? .max <= now { end = nil }
    if setbacks.storm != nil || setbacks.spinsOnAccept { end = now + Self.second }
    guard let storm = setbacks.storm else { return }
    switch storm.target {
    case .name: if storm.failures > lookups?.failures ?? 0 { lookups = storm }
    case .server: if storm.failures > requests?.failures ?? 0 { requests = storm }
    }
  }

  func warnings(about node: HostedNode, in cluster: Cluster) -> [RunWarning] {
    [requests, lookups].compactMap(\.self).map { storm in
      let (noun, link, target): (String, String, String) =
        switch storm.target {
        case .name(let name): ("lookup", "of", name)
        case .server(let server): ("request", "to", cluster.name(of: server))
        }
      let span: Int64 = storm.end - storm.start
      let rate: Int = Int(Int64(storm.failures) * Self.second / span)
      var warning: RunWarning = cluster.warning(
        .retryStorm, about: node, kind: "repeats a failing \(noun) without backoff",
        targets: [target],
        detail: "repeated a failing \(noun) \(link) \(target) (\(storm.error)) without backoff, "
          + "\(rate) times a second: \(storm.failures) times in \(ProcessFaults.words(for: span)) "
          + "from \(cluster.words(forTime: storm.start))")
      warning.perSecond = rate
      return warning
    }
  }
}

extension HostedNode {
  /// Whether its program has retried without backoff, or spun on `accept`, within the last second.
  var isInRetryStorm: Bool { hasProgram && storms.end != nil }
}
