import Determinism
package import Exploration
import OrreryServers
import ProtocolKit
import Simulation

/// What the nodes of a recorded run wrote to stderr, and the messages, with their virtual times.
package struct MaelstromLog: Sendable {
  private let record: RunRecord

  /// Reads a run that was recorded with its events.
  package init(_ record: RunRecord) {
    self.record = record
  }

  /// The stderr of each node, each line behind its time.
  package var standardErrors: [(node: String, text: String)] {
    var texts = SortedMap<NodeID, String>()
    for event in record.recorder.events {
      let start = "\(event.node)\(StandardErrorLog.label)".utf8.count
      for line in Self.errorLines(of: event) {
        texts[event.node, default: ""] += Substring(line.utf8.dropFirst(start)) + "\n"
      }
    }
    return record.world.cluster.servers.map { ($0.description, texts[$0] ?? "") }
  }

  /// The chosen kinds of lines, in the order of the run.
  package func lines(ofStandardError: Bool, sends: Bool, receipts: Bool) -> [String] {
    let events = record.recorder.events
    var lines: [(event: UInt64, text: String)] = []
    for event in events where ofStandardError || sends || receipts {
      if receipts, event.sender != nil, !event.details.contains(where: \.isLoss) {
        lines.append((event.id.number, "recv at \(event.instant): \(event.text)"))
      }
      if ofStandardError { lines += Self.errorLines(of: event).map { (event.id.number, $0) } }
      guard sends else { continue }
      if event.sender != nil {
        let cause = events[Int(event.cause.number) - 1]
        lines.append((cause.id.number, "send at \(cause.instant): \(event.text)"))
      }
      for case .lost(let message, let sender, let node, _) in event.details {
        lines.append(
          (event.id.number, "send at \(event.instant): \(sender) -> \(node)  \(message)"))
      }
    }
    return lines.sorted { $0.event < $1.event }.map(\.text)
  }

  private static func errorLines(of event: TraceEvent) -> [String] {
    event.details.compactMap { if case .told(let line) = $0 { line.text } else { nil } }
      .filter { $0.utf8.starts(with: "\(event.node)\(StandardErrorLog.label)".utf8) }
  }
}

extension TraceNote {
  fileprivate var isLoss: Bool { if case .isLost = self { true } else { false } }
}
