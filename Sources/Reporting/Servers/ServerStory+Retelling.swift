import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Terminal

/// What a story says otherwise because the bytes of its run are known.
extension ServerStory {
  /// The events of its picture, by their places: where its operations begin and end, or its requests arrive.
  var drawnPlaces: [Int] {
    let moments: [Moment?] =
      calls.flatMap { [$0.begins, $0.ends] } + (clue?.requests ?? []).map(\.received)
    let places: [Int] = (moments + (calls.isEmpty ? [run.end] : [])).compactMap { $0?.event }.map {
      $0 - 1
    }
    return Set(places.filter { $0 >= 0 }).sorted()
  }

  mutating func retell(_ story: inout Story) {
    scale = story.diagram.scale
    let steps: [Story.Step] = steps
    if !steps.isEmpty { story.happened = steps }
    story.why += remarks
    if let (name, assertion, place) = run.capture.failedTest, story.property == "test-passes" {
      story.headline = "\(name) failed: \(assertion)" + (place.map { " (\($0))" } ?? "")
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
      story.faults[place].ends_ns = min(story.faults[place].ends_ns, UInt64(run.end.time))
    }
    for place in story.diagram.rows.indices { relabel(&story.diagram.rows[place]) }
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
