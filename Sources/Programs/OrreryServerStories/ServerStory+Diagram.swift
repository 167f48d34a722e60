import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// What the captured traffic adds to the space-time diagram of a failure report.
extension ServerStory {
  /// How many characters of a message label its arrow, which shares a row of 80 columns with the lanes.
  private static let labelLength: Int = 48

  /// The indices of the events that the diagram shows: where the operations begin and end, or a test's requests arrive.
  var drawnEvents: [Int] {
    let moments: [Moment?] =
      calls.flatMap { [$0.begins, $0.ends] } + (clue?.requests ?? []).map(\.received)
      + [failure.lastSuccess?.ends]
    let indices: [Int] = (moments + (calls.isEmpty ? [end] : [])).compactMap { $0?.event }.map {
      $0 - 1
    }
    return Set(indices.filter { $0 >= 0 }).sorted()
  }

  /// The nodes affected by the faults that the report names, each once.
  private var struckNodes: [NodeID] {
    let all: [Int] = named.flatMap { impact in
      impact.nodes
        + impact.hits.prefix(1).compactMap(\.flow).map { run.capture.flows[$0].key.client }
    }
    return Set(all).sorted().map { NodeID($0) }
  }

  /// The named faults with what they affected and when, for the diagram and its legend.
  var tracedFaults: TracedFaults {
    let strikes: [(Int, ClosedRange<Instant>)] = impacts.filter(\.isOfInstant).map {
      ($0.entry, $0.period)
    }
    return TracedFaults(
      faults, struckNodes: struckNodes, lostReplies: lostReplies,
      strikes: Dictionary(strikes) { first, _ in first })
  }

  /// A diagram whose rows show decoded messages and operations, in place of the TCP segments of their events.
  func labelling(_ diagram: Diagram) -> Diagram {
    var labelled: Diagram = diagram
    for index in labelled.rows.indices { relabel(&labelled.rows[index]) }
    return labelled
  }

  /// A diagram row for each reply that a named fault dropped.
  private var lostReplies: [Diagram.Row] {
    named.filter { $0.kind == .lostReply }.compactMap { impact in
      guard case let (moment, flow?, _)? = impact.hits.first else { return nil }
      let key: CapturedFlow.Key = run.capture.flows[flow].key
      let reply: CapturedMessage? = run.messages(on: run.capture.flows[flow]).last { !$0.isRequest }
      let label: String? = reply.flatMap {
        $0.received == nil ? TextLayout.truncated($0.text, to: Self.labelLength) : nil
      }
      return Diagram.Row(
        lost: label ?? "reply", from: "\(NodeID(key.server))", to: "\(NodeID(key.client))",
        ns: UInt64(moment.time), note: "lost by \(name(of: impact) ?? "")")
    }
  }

  /// Labels a row of the space-time diagram with the message whose last TCP segment arrives in the row's simulation
  /// event, and with the client operations that begin or end in that event.
  private func relabel(_ row: inout Diagram.Row) {
    guard let event = row.event.map(Int.init) else { return }
    let notes: [String] = calls.compactMap { call in
      call.begins.event == event
        ? call.request : call.ends?.event == event ? "returns \(call.answer)" : nil
    }
    row.note = notes.joined(separator: "; ")
    let message: CapturedMessage? = run.capture.messages.last { $0.received?.event == event }
    row.label = message.map { TextLayout.truncated($0.text, to: Self.labelLength) } ?? ""
  }
}
