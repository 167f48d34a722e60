import Determinism
import Histories

/// The maker of reports on a history's operations, with the process names and line numbers of the history's file.
struct Narrator {
  let history: History
  /// The names of processes, by number.
  private let names: [String]
  private let locator: EventLocator?

  /// Creates a narrator; without `locates` it saves the time of indexing the file's lines, and reports none.
  init(_ file: HistoryFile, locates: Bool = true) {
    history = file.history
    names = file.processNames
    locator = locates ? file.places.map { EventLocator($0) } : nil
  }

  /// Describes an operation without its position in the file, which takes time to look up.
  func unplaced(_ id: OperationID) -> OperationReport {
    var report = OperationReport(id, in: history)
    let number = Int(clamping: report.process)
    if names.indices.contains(number) { report.process_name = names[number] }
    return report
  }

  /// Describes an operation with the positions of its invocation and completion in the file.
  func operation(_ id: OperationID) -> OperationReport {
    var report = unplaced(id)
    let operation = history.operations[id.position]
    report.invoked = place(ofEvent: operation.invokedAt, time: operation.invocationTime)
    report.completed = operation.completedAt.map {
      place(ofEvent: $0, time: operation.completionTime)
    }
    return report
  }

  /// Renders a checker's message with the file's line numbers in place of event numbers, if the file has lines.
  func inLines(_ message: StructuredText) -> String {
    message.text { reference in
      switch reference {
      case .event(let event): return line(ofEvent: event).map { "line \($0)" }
      case .events(let first, let second):
        guard let one = line(ofEvent: first), let other = line(ofEvent: second) else { return nil }
        return "lines \(one) and \(other)"
      case .process, .transaction, .keyValue, .finalRead: return nil
      }
    }
  }

  private func line(ofEvent event: Int) -> Int? { locator?.place(ofEvent: event)?.line }

  private func place(ofEvent event: Int, time: Instant?) -> PlaceReport {
    let place = locator?.place(ofEvent: event)
    return PlaceReport(
      event: event, line: place?.line, column: place?.column, index: place?.index,
      time: time?.nanosecondsSinceStart)
  }
}

/// Where an event stands in its file, as machines read it.
package struct PlaceReport: Encodable, Sendable {
  /// The place among the events of clients, from zero.
  package var event: Int
  /// The line, counted from one.
  package var line: Int?
  /// The character within the line, counted from one.
  package var column: Int?
  /// The event's own index.
  package var index: Int64?
  /// Nanoseconds since the start of the history.
  package var time: UInt64?
}
