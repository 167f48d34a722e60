import Checking
import Determinism
import Histories
import Terminal

/// An event of the nemesis as machines read it.
package struct NemesisReport: Encodable, Sendable {
  private static let longestValue = 400

  /// What it did, such as `start-partition`.
  package let function: String
  /// Its value as the file has it; a long one is cut.
  package let value: String
  /// How many events of clients came before it.
  package let event: Int
  /// Nanoseconds since the start of the history.
  package let time: UInt64?
  /// How many operations succeeded from it to the next event of the nemesis.
  package let ok_until_next: Int

  /// Describes the nemesis of a file; nil if it has none.
  static func all(of file: HistoryFile) -> [NemesisReport]? {
    let events = file.nemesisEvents
    guard !events.isEmpty else { return nil }
    var ends = file.history.operations.filter { $0.output != nil }.map(\.end).sorted()[...]
    ends = ends.drop { $0 < events[0].event }
    return events.indices.map { place in
      let next = place + 1 < events.count ? events[place + 1].event : .max
      let count = ends.prefix { $0 < next }.count
      ends = ends.dropFirst(count)
      let event = events[place]
      return NemesisReport(
        function: event.function, value: TextLayout.truncated(event.value, to: longestValue),
        event: event.event, time: event.time?.nanosecondsSinceStart, ok_until_next: count)
    }
  }

  /// The note for a valid history in which no operation began and succeeded during a fault.
  static func notice(about file: HistoryFile) -> String? {
    var windows = file.faultWindows[...]
    guard !windows.isEmpty else { return nil }
    for operation in file.history.operations where operation.output != nil {
      windows = windows.drop { $0.upperBound <= operation.invokedAt }
      guard let window = windows.first else { break }
      if window.contains(operation.invokedAt), window.contains(operation.end) { return nil }
    }
    return "no operation succeeded while the nemesis was at work, so that the verdict says little "
      + "about the system under these faults"
  }
}
