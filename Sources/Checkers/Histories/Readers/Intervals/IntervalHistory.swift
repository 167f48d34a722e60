/// Operations with the times of their calls and returns, from which the order of events is made.
struct IntervalHistory {
  /// How two operations relate of which one returns at the instant at which the other is called.
  enum Ties {
    /// They are concurrent: intervals include their ends.
    case concurrent
    /// The one that returns comes first: intervals leave out their ends.
    case sequential
  }

  private struct Interval {
    var invocation: Invocation
    var completion: Completion
    var call: Int64
    var end: Int64
    var place: Int
  }

  let source: SourceText
  private var intervals: [Interval] = []

  init(of source: SourceText) {
    self.source = source
  }

  /// The number of operations.
  var count: Int { intervals.count }

  /// Adds an operation that stands at a place of the text.
  mutating func add(
    _ invocation: Invocation, completion: Completion, from call: Int64, to end: Int64,
    at place: Int, callNames: (call: String, end: String) = ("call", "return")
  ) throws(HistoryError) {
    guard call <= end else {
      throw source.error(
        at: place, message: "this operation returns before it is called",
        fix: "swap \(callNames.call) and \(callNames.end)")
    }
    if case .ok(let result) = completion {
      try invocation.requireSameSteps(in: result, at: place, of: source)
    }
    intervals.append(
      Interval(invocation: invocation, completion: completion, call: call, end: end, place: place))
  }

  /// The operations in the order of their times; those of unknown outcome never return.
  func file(_ format: HistoryFormat, ties: Ties, suggestedModel: String? = nil) -> HistoryFile {
    var edges: [(time: Int64, rank: Int, interval: Int)] = []
    for (number, interval) in intervals.enumerated() {
      // What takes no time at all is still called before it returns.
      let isInstant = interval.call == interval.end
      edges.append((interval.call, 1, number))
      if interval.completion != .info {
        edges.append((interval.end, ties == .concurrent || isInstant ? 2 : 0, number))
      }
    }
    edges.sort { ($0.time, $0.rank, $0.interval) < ($1.time, $1.rank, $1.interval) }
    var history = History()
    var operations = [OperationID?](repeating: nil, count: intervals.count)
    var places: ContiguousArray<Int> = []
    for edge in edges {
      let interval = intervals[edge.interval]
      places.append(interval.place)
      if let operation = operations[edge.interval] {
        history.complete(operation, as: interval.completion)
      } else {
        operations[edge.interval] = history.invoke(interval.invocation)
      }
    }
    var file = HistoryFile(history, format: format, suggestedModel: suggestedModel)
    file.isInOrderOfTime = true
    file.places = EventPlaces(source: source, offsets: places, notation: nil)
    return file
  }
}
