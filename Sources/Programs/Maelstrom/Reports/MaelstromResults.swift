import Checking
import Determinism
package import Exploration
import Histories
import OrreryDrivers
import PropertyCheckers
import ProtocolKit

/// The figures that Maelstrom reports about a run; scripts rely on the encoded names.
package struct MaelstromResults: Encodable, Sendable {
  /// How many messages were sent.
  struct Messages: Encodable {
    let all: Int
    let clients: Int
    let servers: Int
  }

  /// How soon the elements of `broadcast` or `g-set` were in every read.
  struct Elements: Encodable {
    let attempted: Int64
    let stable: Int64
    let stale: Int64
    let lost: Int64
    let neverRead: Int64
    /// In whole milliseconds, at the quantiles 0, 0.5, 0.95, 0.99 and 1; empty if none is stable.
    let stableLatencies: [Int64]

    private enum CodingKeys: String, CodingKey {
      case attempted, stable, stale, lost
      case neverRead = "never_read"
      case stableLatencies = "stable_latencies_ms"
    }
  }

  let replayable: Bool
  let operations: Int
  let ok: Int
  let messages: Messages
  let elements: Elements?

  /// Takes the figures of a run of the protocol `maelstrom`.
  package init(_ record: RunRecord, isReplayable: Bool) {
    replayable = isReplayable
    let total = { (name: String) in record.metrics.first { $0.name == name }?.total ?? 0 }
    let (all, servers) = (total(Figures.allMessages), total(Figures.serverMessages))
    messages = Messages(all: all, clients: all - servers, servers: servers)
    (operations, ok) = (record.history.operations.count, record.outcome.operations.ok)
    let isOfSet = record.outcome.properties.contains { $0.name == "set-full" }
    let history = isOfSet ? History.worstFinalReadLast(in: record.history).history : nil
    let assessment = history.flatMap { try? Checkers.named("set-full")?.examine($0) }
    elements = assessment.map { Elements(facts: $0.facts) }
  }

  /// Those that a run's metrics lack, as labelled lists for people.
  package var figures: [(label: String, items: [String])] {
    let counts = [
      "\(messages.all) in all", "\(messages.clients) of clients", "\(messages.servers) of servers",
    ]
    guard let elements else { return [("messages", counts)] }
    let fates = [
      "\(elements.attempted) attempted", "\(elements.stable) stable", "\(elements.stale) stale",
      "\(elements.lost) lost", "\(elements.neverRead) never read",
    ]
    let latencies = zip(["min", "p50", "p95", "p99", "max"], elements.stableLatencies)
      .map { "\($0) \($1) ms" }
    return [("messages", counts), ("elements", fates), ("stable after", latencies)]
      .filter { !$0.1.isEmpty }
  }
}

extension MaelstromResults.Elements {
  fileprivate init(facts: [Assessment.Fact]) {
    let fact = { (name: String) in facts.first { $0.name == name }?.value }
    let count = { (name: String) -> Int64 in
      if case .integer(let count)? = fact("\(name)-count") { count } else { 0 }
    }
    (attempted, stable, stale) = (count("attempt"), count("stable"), count("stale"))
    (lost, neverRead) = (count("lost"), count("never-read"))
    let quantiles: [Value] =
      if case .list(let pairs)? = fact("stable-latencies") { pairs } else { [] }
    stableLatencies = quantiles.compactMap { pair in
      guard case .list(let parts) = pair, case .integer(let span)? = parts.last else { return nil }
      return span / 1_000_000
    }
  }
}
