import Checking
import Determinism
package import Histories
import Text

/// The operations in the history of an `ObservedWorkload`; they end at once, and have true times.
package enum ObservedEvent: String, CaseIterable {
  /// A report. The input is its node, and the key its token, or its scheduled time in milliseconds.
  case lead, fire
  /// A node has written the input, which is no report.
  case unreadable
  /// The wall clock of the input's node has jumped by the key, in nanoseconds.
  case clockSteps = "clock-steps"
  /// The input has the time of the first fault or none, and the time since the deadline.
  /// The key says why a lack of reports may be nobody's fault, if it may.
  case runEnds = "run-ends"

  /// Reads a line such as `lead 17`; nil if it is empty.
  package static func read(_ line: String, of node: String, in workload: ObservedWorkload.Name)
    -> (ObservedEvent, key: Value, input: Value)?
  {
    let words: [Substring] = line.split(whereSeparator: \.isWhitespace)
    guard let verb = words.first, let last = words.last else { return nil }
    let event: ObservedEvent = workload == .election ? .lead : .fire
    let number: Int64? = event == .lead ? Int64(last) : milliseconds(ofUnixTime: last)
    guard verb == event.rawValue, words.count == (number == nil ? 1 : 2) else {
      let text: String = words.joined(separator: " ").clipped(to: 100)
      return (.unreadable, .none, .text("\(node) wrote [\(text)]"))
    }
    return (event, number.map(Value.integer) ?? Value.none, .text(node))
  }

  /// From 1973 on, a time in milliseconds has twelve digits; one in seconds may have a fraction.
  private static func milliseconds(ofUnixTime word: Substring) -> Int64? {
    let parts: [Substring] = word.split(separator: ".", maxSplits: 1)
    let digits: String = (parts.count == 2 ? String(parts[1]) : "") + "000"
    guard let first = parts.first, first.count <= 14, let whole = Int64(first), whole >= 0,
      digits.allSatisfy(\.isNumber), let fraction = Int64(digits.prefix(3))
    else { return nil }
    return first.count >= 12 ? whole : whole * 1_000 + fraction
  }
}

/// What the history of an `ObservedWorkload` says; times count from the start of the run.
struct Observations {
  struct Report {
    let operation: OperationID
    let node: String
    let time: Nanoseconds
    /// The key of its event.
    let number: Int64?

    var words: String { "on \(node) at \(time.inMilliseconds)" }
  }

  struct Ending {
    let operation: OperationID
    let time: Nanoseconds
    let firstFault: Nanoseconds?
    /// From when the servers had to work as if there had been no fault.
    let deadline: Nanoseconds
    let excuse: String?
  }

  private(set) var reports: [Report] = []
  private(set) var clockSteps: [Report] = []
  private(set) var ending: Ending?
  private var unreadable: String?
  private let example: String

  init(_ history: History, expecting example: String) {
    self.example = example
    for (place, operation) in history.operations.enumerated() {
      let invocation: Invocation = operation.invocation
      let report: Report = Report(
        operation: OperationID(place), node: JSON.scalar(invocation.input).string ?? "",
        time: (operation.invocationTime ?? .start) - Instant.start,
        number: JSON.scalar(invocation.key).integer)
      switch (ObservedEvent(rawValue: invocation.function), invocation.input) {
      case (.lead, _), (.fire, _): reports.append(report)
      case (.clockSteps, _): clockSteps.append(report)
      case (.unreadable, .text(let text)): unreadable = unreadable ?? text
      case (.runEnds, .list(let values)) where values.count == 2:
        let times: [Nanoseconds?] = values.map { JSON.scalar($0).integer.map { Nanoseconds($0) } }
        ending = Ending(
          operation: report.operation, time: report.time, firstFault: times[0],
          deadline: report.time - (times[1] ?? .zero), excuse: JSON.scalar(invocation.key).string)
      default: break
      }
    }
  }

  /// Why the absence of a report shows nothing.
  var doubt: String? {
    if let unreadable {
      return "\(unreadable) to $ORRERY_EVENTS, in place of a line like \"\(example)\""
    }
    guard reports.isEmpty else { return ending == nil ? "the run ended before its deadline" : nil }
    return "nothing was reported; let the program append a line like \"\(example)\", "
      + "with its line break, to the file $ORRERY_EVENTS"
  }

  /// The verdict on anomalies that reports prove.
  func assess(_ anomalies: [Anomaly?], doubting other: String? = nil) -> Assessment {
    let found: [Anomaly] = anomalies.compactMap(\.self)
    guard found.isEmpty else { return Assessment(.invalid, anomalies: found) }
    return Assessment((doubt ?? other).map { .unknown(advice: $0) } ?? .valid)
  }

  /// The verdict on anomalies that rest on the absence of reports.
  func assess(absences: [Anomaly?], doubting other: String? = nil) -> Assessment {
    guard doubt == nil else { return assess([]) }
    guard let excuse = ending?.excuse, let first = absences.compactMap(\.self).first else {
      return assess(absences, doubting: other)
    }
    return assess([], doubting: "\(first.text); \(excuse)")
  }
}

extension Anomaly {
  init(_ name: String, shownBy reports: [Observations.Report], text: String) {
    self.init(name, operations: reports.map(\.operation).sorted(), text: text)
  }
}
