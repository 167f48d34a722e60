import Determinism
import Exploration
import ProtocolKit
import Simulation

/// The events of a story about real servers: operations, what faults destroyed, and the logs around them.
///
/// Every segment follows from another, so causes lead nowhere; what a server seldom logs tells more.
struct ServerTimeline {
  private static let mostLogEvents: Int = 7
  private static let mostDestructions: Int = 4
  /// How long before the first operation, or before a violation without any, the story begins.
  private static let lead: Nanoseconds = .milliseconds(500)
  private static let leadWithoutOperations: Nanoseconds = .seconds(3)

  /// Their places in the record, in ascending order.
  private(set) var places: [Int] = []

  init(_ record: RunRecord) {
    let events: ChunkedLog<TraceEvent> = record.recorder.events
    guard let evidence = record.evidence, !events.isEmpty else { return }
    let end: Int =
      evidence.instant.flatMap { end in events.lastIndex { $0.instant <= end } } ?? events.count - 1
    let told = record.toldOperations
    let asked: [Int] = (0...end).filter { events[$0].isAbout(told) }
    let roots: [Int] = asked.isEmpty ? [end] : asked
    let lead: Nanoseconds = asked.isEmpty ? Self.leadWithoutOperations : Self.lead
    let last: Int = roots[roots.count - 1]
    let window: [Int] = (0...last).filter { events[roots[0]].instant - events[$0].instant <= lead }
    // A server that cannot recover may have lost its data long before.
    let destroyed: [Int] = (asked.isEmpty ? Array(0...last) : window).filter { place in
      events[place].sentences.contains { $0.subjects.contains(.destruction) }
    }
    let shown: ArraySlice<Int> = destroyed.suffix(Self.mostDestructions)
    places = Set(roots + shown + Self.telling(window, in: events)).sorted()
  }

  /// The last event with each kind of log line: alarming kinds first, then rare ones, then late ones.
  private static func telling(_ window: [Int], in events: ChunkedLog<TraceEvent>) -> [Int] {
    var counts: [String: Int] = [:]
    for line in events.lazy.flatMap(\.logLines) {
      counts[Highlights.template(of: line), default: 0] += 1
    }
    var (seen, ranked): (Set<String>, [(rank: Int, count: Int, place: Int)]) = ([], [])
    for place in window.reversed() {
      guard let line = events[place].tellingLogLine,
        case let template = Highlights.template(of: line), seen.insert(template).inserted
      else { continue }
      ranked.append((-weight(of: line), counts[template] ?? 0, -place))
    }
    return ranked.sorted(by: <).prefix(mostLogEvents).map { -$0.place }
  }

  /// How likely a line is to matter, by the words that servers use for trouble and for a change of role.
  static func weight(of line: String) -> Int {
    let text: String = line.lowercased()
    let kinds: [[String]] = [
      ["warn", "error", "fail"],
      ["leader", "primary", "master", "elect", "promot", "recover", "expire"],
      ["panic", "fatal", "corrupt", "truncat", "exception", "assert"],
    ]
    return (kinds.lastIndex { $0.contains { text.contains($0) } } ?? -1) + 1
  }
}

extension TraceEvent {
  /// What the programs of its node logged.
  var logLines: [String] { sentences.filter { $0.subjects.contains(.logLine) }.map(\.text) }

  /// The one of those lines that a story shows.
  var tellingLogLine: String? {
    logLines.reversed().max { ServerTimeline.weight(of: $0) < ServerTimeline.weight(of: $1) }
  }

  /// Whether nothing else is told about it.
  var isMereLog: Bool {
    !logLines.isEmpty && !details.contains { if case .learns = $0 { true } else { false } }
  }
}
