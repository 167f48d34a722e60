import Determinism
import LogBroker
import ProtocolKit

/// Windows accumulate: a late firing has all events of its window, and replaces the earlier results.
extension KeyedFunction {
  /// Adds an event to each fixed window that holds its time.
  func assign(_ event: EventRecord, at watermark: Watermark, in state: inout KeyState)
    -> [StreamOutput]
  {
    let slide = job.operator == .hopping ? job.slide.milliseconds : size
    // A clock that is behind gives negative times.
    let last = event.time - (event.time % slide + slide) % slide
    var late: [StreamOutput] = []
    for start in stride(from: last, to: event.time - size, by: -Int(slide)) {
      if start + size + lateness <= watermark.time {
        let slot = OutputSlot.late(event.id, start: job.operator == .hopping ? start : 0)
        late.append(StreamOutput(slot, key: event.key, of: [event]))
      } else if let place = state.windows.firstIndex(where: { $0.start == start }) {
        state.windows[place].events.append(event)
        state.windows[place].hasFired = false
      } else {
        state.windows.append(OpenWindow(start: start, end: start + size, events: [event]))
      }
    }
    return late + fire(at: watermark, in: &state)
  }

  /// Merges the sessions that an event is less than a gap away from, or exactly one if touching ones merge.
  func mergeSession(of event: EventRecord, at watermark: Watermark, in state: inout KeyState)
    -> [StreamOutput]
  {
    var merged = OpenWindow(start: event.time, end: event.time + size, events: [event])
    let touches = { (other: OpenWindow) in
      event.time < other.end + reach && other.start < event.time + size + reach
    }
    for session in state.windows where touches(session) {
      merged.start = min(merged.start, session.start)
      merged.end = max(merged.end, session.end)
      merged.events += session.events
    }
    state.windows.removeAll(where: touches)
    state.windows.append(merged)
    return fire(at: watermark, in: &state)
  }

  func fire(at watermark: Watermark, in state: inout KeyState) -> [StreamOutput] {
    var results: [StreamOutput] = []
    for place in state.windows.indices
    where state.windows[place].end + reach <= watermark.time && !state.windows[place].hasFired {
      state.windows[place].hasFired = true
      let window = state.windows[place]
      results.append(
        StreamOutput(
          .window(start: window.start, end: window.end), key: state.key, of: window.events))
    }
    state.windows.removeAll { $0.end + reach + lateness <= watermark.time }
    return results
  }

  /// Opens the sliding window that ends with an event's time.
  func slide(to event: EventRecord, in state: inout KeyState) -> [StreamOutput] {
    state.buffered.append(event)
    let end = event.time + 1
    if !state.windows.contains(where: { $0.end == end }) {
      state.windows.append(OpenWindow(start: end - size, end: end))
    }
    return []
  }

  /// Sliding windows overlap, so they share one buffer and are filled when they fire.
  func fireSliding(at watermark: Watermark, in state: inout KeyState) -> [StreamOutput] {
    for place in state.windows.indices where state.windows[place].end <= watermark.time {
      let times = state.windows[place].start..<state.windows[place].end
      state.windows[place].events = state.buffered.filter { times.contains($0.time) }
    }
    state.buffered.removeAll { $0.time + size <= watermark.time }
    return fire(at: watermark, in: &state)
  }
}
