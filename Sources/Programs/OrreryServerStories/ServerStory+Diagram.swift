import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// What a story says otherwise because the bytes of its run are known.
extension ServerStory {
  /// The events of its picture, by their places: where its operations begin and end, or its requests arrive.
  var drawnPlaces: [Int] {
    let moments: [Moment?] =
      calls.flatMap { [$0.begins, $0.ends] } + (clue?.requests ?? []).map(\.received)
      + [failure.lastSuccess?.ends]
    let places: [Int] = (moments + (calls.isEmpty ? [end] : [])).compactMap { $0?.event }.map {
      $0 - 1
    }
    return Set(places.filter { $0 >= 0 }).sorted()
  }

  /// The nodes at which the named faults struck, each once.
  var struckNodes: [NodeID] {
    let all: [Int] = named.map(\.impact).flatMap { impact in
      impact.nodes
        + impact.hits.prefix(1).compactMap(\.flow).map { run.capture.flows[$0].key.client }
    }
    return Set(all).sorted().map { NodeID($0) }
  }

  mutating func retell(_ story: inout Story) {
    scale = story.diagram.scale
    let steps: [Story.Step] = steps
    if !steps.isEmpty { story.happened = steps }
    story.mechanism = mechanism
    story.why += remarks
    story.cause = cause(isAblated: story.needed != nil)
    if let test = failure.test, let assertion = test.assertion {
      let fixture: String = test.fixturePhase.map { " in the \($0) of a fixture" } ?? ""
      story.headline =
        "\(test.name) failed\(fixture): \(assertion)" + (test.place.map { " (\($0))" } ?? "")
      story.why = ["A test must pass under every fault of its scenario."] + remarks
    }
    for call in calls
    where ["inc", "submit", "start", "done"].contains(call.function) || run.isServer(call.node) {
      let place: Int? = story.clients.firstIndex {
        $0.asked_ns == call.begins.time && $0.text.hasPrefix(call.function)
      }
      if let place { story.clients[place].readable_text = call.request }
    }
    for place in story.faults.indices {
      let impact: Impact? = impacts.first { $0.entry == story.faults[place].entry }
      if let period = impact?.period, impact?.isOfInstant == true {
        story.faults[place].begins_ns = period.lowerBound.nanosecondsSinceStart
        story.faults[place].ends_ns = period.upperBound.nanosecondsSinceStart
      }
      story.faults[place].ends_ns = min(story.faults[place].ends_ns, UInt64(run.end.time))
    }
    for place in story.diagram.rows.indices { relabel(&story.diagram.rows[place]) }
  }

  /// The replies that the named faults have lost, as rows of the picture.
  var lostReplies: [Diagram.Row] {
    named.map(\.impact).filter { $0.kind == .lostReply }.compactMap { impact in
      guard case let (moment, flow?, _)? = impact.hits.first else { return nil }
      let key: CapturedFlow.Key = run.capture.flows[flow].key
      let reply: CapturedMessage? = run.messages(on: run.capture.flows[flow]).last { !$0.isRequest }
      var row: Diagram.Row = Diagram.Row(kind: .lost, ns: UInt64(moment.time))
      (row.from, row.node) = ("\(NodeID(key.server))", "\(NodeID(key.client))")
      row.label =
        reply.flatMap { $0.received == nil ? TextLayout.truncated($0.text, to: 48) : nil }
        ?? "reply"
      row.note = "lost by \(name(of: impact) ?? "")"
      return row
    }
  }

  /// A row shows the message that its event completes, in place of the last segment.
  private func relabel(_ row: inout Diagram.Row) {
    guard let event = row.event.map(Int.init) else { return }
    let notes: [String] = calls.compactMap { call in
      call.begins.event == event
        ? call.request : call.ends?.event == event ? "returns \(call.answer)" : nil
    }
    row.note = notes.joined(separator: "; ")
    let message: CapturedMessage? = run.capture.messages.last { $0.received?.event == event }
    row.label = message.map { TextLayout.truncated($0.text, to: 48) } ?? ""
  }
}
