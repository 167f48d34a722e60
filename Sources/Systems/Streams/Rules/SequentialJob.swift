import Determinism
import LogBroker

/// The oracle: what a job computes on one thread, from all events of one key, without watermarks.
struct SequentialJob: Sendable {
  private let job: JobOptions
  private let size: Int64

  init(_ job: JobOptions) { (self.job, size) = (job, job.size.milliseconds) }

  /// The starts of the fixed windows that hold a time.
  func starts(at time: Int64) -> [Int64] {
    let step = job.operator == .hopping ? job.slide.milliseconds : size
    return ((time - size) / step - 1...time / step + 1).map { $0 * step }
      .filter { $0 <= time && time < $0 + size }
  }

  /// The late outputs that an event can have: one for each hopping window, or one in all.
  func lateSlots(of event: EventRecord) -> [OutputSlot] {
    (job.operator == .hopping ? starts(at: event.time) : [0]).map { .late(event.id, start: $0) }
  }

  /// The final results for the events of a key, given in the order of each partition.
  func results(of events: [EventRecord], isLate: (OutputSlot) -> Bool) -> [StreamOutput] {
    let counted = events.filter { !lateSlots(of: $0).allSatisfy(isLate) }
    guard let key = counted.first?.key else { return [] }
    let byTime = counted.sorted { ($0.time, $0.id) < ($1.time, $1.id) }
    switch job.operator {
    case .tumbling, .hopping, .sliding, .session:
      return windows(of: byTime, isLate: isLate).map {
        StreamOutput($0.key, key: key, of: $0.value)
      }
    case .streamStream:
      return byTime.indices.flatMap { place in
        recent(in: byTime[..<place], from: byTime[place].time - size).compactMap { other in
          let (a, b) = (byTime[place], other)
          guard job.isRight(a) != job.isRight(b) else { return nil }
          return StreamOutput(
            job.isRight(b) ? .pair(a.id, b.id) : .pair(b.id, a.id), key: key, of: [a, b])
        }
      }
    case .streamTable:
      var versions = byTime.filter(job.isRight)[...]
      var row: [EventRecord] = []
      return byTime.filter { !job.isRight($0) }.map { event in
        while let version = versions.first, version.time <= event.time {
          row = versions.removeFirst().value == 0 ? [] : [version]
        }
        return StreamOutput(.enrichment(event.id), key: key, of: [event] + row)
      }
    case .tableTable:
      let rows = [counted.last { !job.isRight($0) }, counted.last(where: job.isRight)]
        .compactMap { $0?.value == 0 ? nil : $0 }
      return [
        StreamOutput(.row, key: key, of: rows.count == 2 ? rows : [], revision: counted.count)
      ]
    }
  }

  private func windows(of events: [EventRecord], isLate: (OutputSlot) -> Bool)
    -> SortedMap<OutputSlot, [EventRecord]>
  {
    var windows = SortedMap<OutputSlot, [EventRecord]>()
    var first = 0
    for (place, event) in events.enumerated() {
      if job.operator == .sliding {
        let start = event.time + 1 - size
        windows[.window(start: start, end: start + size)] = recent(
          in: events[...place], from: start)
      } else if job.operator == .session {
        let gap = place + 1 == events.count ? .max : events[place + 1].time - event.time
        guard gap > size || gap == size && job.touchingSessions == .separate else { continue }
        let slot = OutputSlot.window(start: events[first].time, end: event.time + size)
        (windows[slot], first) = (Array(events[first...place]), place + 1)
      } else {
        for (start, late) in zip(starts(at: event.time), lateSlots(of: event)) where !isLate(late) {
          windows[.window(start: start, end: start + size), default: []].append(event)
        }
      }
    }
    return windows
  }

  /// The last of some events in the order of their times.
  private func recent(in events: ArraySlice<EventRecord>, from time: Int64) -> [EventRecord] {
    Array(events.reversed().prefix { $0.time >= time })
  }
}
