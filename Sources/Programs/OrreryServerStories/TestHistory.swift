import Determinism
import Exploration
import Histories
import OrreryBase
import OrreryCapture
import ProtocolKit
import Simulation

/// The history that a test program has written, placed in the run, if the finding is an anomaly of that history.
///
/// The world sees no operation of a test program. So an operation is placed by when its lines were written, or, if the
/// program buffers those, by its times.
struct TestHistory {
  private typealias Place = (node: Int, event: Int)

  /// An anomaly may name any number of operations, of which a story has room for the first and the last so many.
  private static let toldAtEachEnd: Int = 3

  /// All operations, indexed by their positions; empty if they cannot be placed.
  private(set) var calls: [CapturedRun.Call] = []
  /// The operations that show the anomaly.
  private(set) var told: [OperationID] = []

  init?(of record: RunRecord, capture: RunCapture) {
    guard let finding = record.outcome.finding, finding.property == Finding.historyProperty,
      let anomaly = capture.anomalies.first(where: {
        $0.name == finding.subject?.anomaly && $0.writer == finding.subject?.node?.denseIndex
      })
    else { return nil }
    let events: ChunkedLog<TraceEvent> = record.recorder.events
    let marks: [HistoryMark] = capture.historyMarks.filter {
      anomaly.writer == nil ? !$0.isOfFile : $0.isOfFile && $0.node == anomaly.writer
    }
    guard let history = try? HistoryReader.read(capture.secrets.masking(anomaly.history)),
      let places = Self.places(of: history, byLinesOf: anomaly.history, at: marks)
        ?? marks.last.flatMap({ Self.places(of: history, byClocksAt: $0, among: events) })
    else { return }
    calls = history.operations.enumerated().map { position, operation in
      let (node, first): Place = places[operation.invokedAt]
      // What the program sends in the step in which an operation completes belongs to the next one.
      let ends: Moment? = operation.completedAt.map { places[$0].event }.map {
        $0 > first ? events[$0 - 1].start : events[first - 1].end
      }
      return CapturedRun.Call(
        id: OperationID(position), operation: operation, node: node,
        begins: events[first - 1].start, ends: ends)
    }
    let named: [Int] = Set(anomaly.operations).filter(calls.indices.contains).sorted()
    told = Set(named.prefix(Self.toldAtEachEnd) + named.suffix(Self.toldAtEachEnd)).sorted()
      .map { OperationID($0) }
  }

  /// The place of each event of a history that has one on each line; nil if the lines were buffered.
  private static func places(
    of history: History, byLinesOf bytes: [UInt8], at marks: [HistoryMark]
  ) -> [Place]? {
    var rest: ArraySlice<HistoryMark> = marks[...]
    let places: [Place] = bytes.split(separator: UInt8(ascii: "\n")).compactMap { line in
      rest = rest.drop { $0.length < line.endIndex }
      return rest.first.flatMap { $0.moment.event > 0 ? ($0.node, $0.moment.event) : nil }
    }
    guard places.count == history.eventCount else { return nil }
    // An operation that waits for a server takes more than one step.
    let lasting: Int = history.operations.count { operation in
      operation.completedAt.map { places[$0].event > places[operation.invokedAt].event } ?? true
    }
    return 2 * lasting > history.operations.count ? places : nil
  }

  /// The place of each event by its time; nil unless all times are nanoseconds of one of the writer's clocks.
  private static func places(
    of history: History, byClocksAt mark: HistoryMark, among events: ChunkedLog<TraceEvent>
  ) -> [Place]? {
    var times: [Int64?] = Array(repeating: nil, count: history.eventCount)
    for operation in history.operations {
      times[operation.invokedAt] = operation.invocationTime.map { ($0 - .start).count }
      guard let place = operation.completedAt else { continue }
      times[place] = operation.completionTime.map { ($0 - .start).count }
    }
    let known: [Int64] = times.compactMap(\.self)
    let own: [Moment] = events.filter { $0.node.denseIndex == mark.node }.map(\.start)
    guard known.count == times.count, !own.isEmpty, let first = known.min(), let last = known.max(),
      let origin = mark.clocks.map({ $0 - mark.moment.time }).first(where: {
        $0 <= first && last - $0 <= mark.moment.time + Self.clockTolerance.count
      })
    else { return nil }
    return known.map { time in
      let later: Int = own.partitioningIndex { $0.time > time - origin }
      return (mark.node, own[max(0, later - 1)].event)
    }
  }

  /// Within a step, each reading of a clock is a little later than the one before.
  private static let clockTolerance: Nanoseconds = .milliseconds(10)
}
