import Determinism
import Histories

/// Puts the operations of a history into words, by the names and places that its file gives them.
struct Narrator {
  let history: History
  /// The names of processes, by number.
  private let names: [String]
  private let locator: EventLocator?

  /// Counts the lines of the file, if its events stand in lines and will be looked up.
  init(_ file: HistoryFile, locates: Bool = true) {
    history = file.history
    names = file.processNames
    locator = locates ? file.places.map { EventLocator($0) } : nil
  }

  /// An operation without its place in the file, which takes time to look up.
  func unplaced(_ id: OperationID) -> OperationReport {
    var report = OperationReport(id, in: history)
    let number = Int(clamping: report.process)
    if names.indices.contains(number) { report.process_name = names[number] }
    return report
  }

  func operation(_ id: OperationID) -> OperationReport {
    var report = unplaced(id)
    let operation = history.operations[id.position]
    report.invoked = place(ofEvent: operation.invokedAt, time: operation.invocationTime)
    report.completed = operation.completedAt.map {
      place(ofEvent: $0, time: operation.completionTime)
    }
    return report
  }

  /// A text of a checker with lines of the file instead of numbers of events, where there are lines.
  func inLines(_ text: String) -> String {
    text.replacing(/events? (\d+)(?: and (\d+))?/) { match in
      let lines = [match.1, match.2 ?? match.1].compactMap { number in
        Int(number).flatMap { locator?.place(ofEvent: $0)?.line }
      }
      guard lines.count == 2 else { return String(match.0) }
      return match.2 == nil ? "line \(lines[0])" : "lines \(lines[0]) and \(lines[1])"
    }
  }

  private func place(ofEvent event: Int, time: Instant?) -> PlaceReport {
    let place = locator?.place(ofEvent: event)
    return PlaceReport(
      event: event, line: place?.line, column: place?.column, index: place?.index,
      time: time?.nanosecondsSinceStart)
  }
}

/// Where an event stands in its file, as machines read it.
public struct PlaceReport: Encodable, Sendable {
  /// The place among the events of clients, from zero.
  public var event: Int
  /// The line, counted from one.
  public var line: Int?
  /// The character within the line, counted from one.
  public var column: Int?
  /// The event's own index.
  public var index: Int64?
  /// Nanoseconds since the start of the history.
  public var time: UInt64?
}
