import Checking
import Determinism
import Histories
import Terminal

/// Operations as bars from invocation to completion, each with a point at which it can take effect.
///
/// Only the order of events is to scale. Of an invalid history the chart shows the part on which the verdict rests,
/// and what the object can be when the impossible operation would have to take effect.
struct OperationChart {
  /// The picture.
  let svg: String

  private static let mostOperations = 24
  private static let barHeight = 26
  private static let labelWidth = 300
  private static let width = 960

  /// The picture as a file of its own, with the styles that a page would give it.
  var document: String {
    let style = """
      <style>text { font: 11px sans-serif; fill: #1b1d21; } .bar { fill: #2f6f9f; opacity: .35; } \
      .blamed, .remark { fill: #c2185b; } .open { fill: none; stroke: #2f6f9f; stroke-dasharray: 4 3; } \
      circle { fill: #2f6f9f; } .number { fill: #fff; text-anchor: middle; }</style>
      """
    let opening = #"<svg xmlns="http://www.w3.org/2000/svg" style="background: #fff" "#
    return svg.replacing("<svg ", with: opening).replacing("</svg>", with: style + "\n</svg>\n")
  }

  /// Draws some operations, without an order.
  init(of operations: [OperationID], in history: History) {
    self.init(operations, order: [], blamed: nil, remark: "", in: history)
  }

  /// Draws a dependency cycle instead of a timeline.
  init(of cycle: [CycleEdge], in history: History) { svg = CycleChart(cycle, in: history).svg }

  /// Draws some transactions by the names that anomalies give them.
  init(ofTransactions ids: [OperationID], in history: History) {
    let names = Dictionary(ids.map { ($0, "T\($0.position)") }) { first, _ in first }
    self.init(ids, order: [], blamed: nil, remark: "", in: history, clients: names)
  }

  /// Draws why no order of the operations fits; `clients` names the nodes that invoked them.
  init(
    of explanation: Explanation, resting: [OperationID], in history: History,
    clients: [OperationID: String] = [:]
  ) {
    let states = explanation.possibleStates.prefix(4)
    let more = explanation.possibleStateCount > states.count ? " or another" : ""
    let proof =
      resting.contains(explanation.operation) ? resting : resting + [explanation.operation]
    let writers = states.compactMap { Self.writer(of: $0, for: explanation, in: history) }
    let shown = writers.filter { !proof.contains($0) } + proof
    let drawn = shown.suffix(Self.mostOperations)
    self.init(
      shown, order: explanation.linearization.filter { drawn.contains($0) },
      blamed: explanation.operation,
      remark: "here it can only be \(states.joined(separator: " or "))\(more)", in: history,
      clients: clients)
  }

  /// The write that makes a state possible, so that the remark names no value that the chart lacks.
  private static func writer(
    of state: String, for explanation: Explanation, in history: History
  ) -> OperationID? {
    let culprit: Operation = history.operations[explanation.operation.position]
    return history.operations.indices.lazy.map { OperationID($0) }.last { id in
      let operation: Operation = history.operations[id.position]
      // The last argument of a compare-and-set is what it writes.
      var written: Value = operation.invocation.input
      if case .list(let parts) = written, let last = parts.last { written = last }
      return id != explanation.operation && operation.invokedAt < explanation.event
        && operation.invocation.key == culprit.invocation.key && operation.completion != .fail
        && written != .none && "\(written)" == state
    }
  }

  /// Draws an order that fits, or its beginning.
  init(of partition: Linearization.Partition, in history: History) {
    let shown = Array(partition.order.prefix(Self.mostOperations))
    self.init(shown, order: shown, blamed: nil, remark: "", in: history)
  }

  private init(
    _ shown: [OperationID], order: [OperationID], blamed: OperationID?, remark: String,
    in history: History, clients: [OperationID: String] = [:]
  ) {
    let rows = shown.suffix(Self.mostOperations).sorted {
      history.operations[$0.position].invokedAt < history.operations[$1.position].invokedAt
    }
    let axis = Axis(of: rows.map { history.operations[$0.position] })
    let points = axis.points(of: order.map { history.operations[$0.position] })
    let bars = rows.enumerated().map { row, id in
      let operation = history.operations[id.position]
      let place = order.firstIndex(of: id)
      return Self.bar(
        operation, of: clients[id], at: row * Self.barHeight, on: axis,
        point: id == blamed ? nil : place.map { (points[$0], $0 + 1) },
        remark: id == blamed ? remark : nil)
    }
    svg = """
      <svg class="chart" viewBox="0 0 \(Self.width) \(rows.count * Self.barHeight + 4)" role="img" \
      aria-label="Operations in time; the text says the same">
      \(bars.joined(separator: "\n"))
      </svg>
      """
  }

  private static func bar(
    _ operation: Operation, of client: String?, at top: Int, on axis: Axis,
    point: (x: Double, number: Int)?, remark: String?
  ) -> String {
    let from = axis.place(of: operation.invokedAt)
    let isOpen = operation.completion == .info || operation.completedAt == nil
    let to = isOpen ? Double(width - 8) : axis.place(of: operation.completedAt ?? 0)
    let (request, answer) = (OperationWords(operation).request(), OperationWords(operation).answer)
    let name = client ?? "process \(operation.invocation.process.number)"
    let text = PrintableText("\(name) \(request) \u{2192} \(answer)").description
    var parts = [
      "<text x=\"0\" y=\"\(top + 17)\">\(HTMLPage.escaped(TextLayout.truncated(text, to: 44)))</text>",
      "<rect x=\"\(from.inTenths)\" y=\"\(top + 5)\" width=\"\(max(2, to - from).inTenths)\" height=\"16\" "
        + "class=\"\(remark == nil ? isOpen ? "open" : "bar" : "blamed")\"/>",
    ]
    if let point {
      parts.append(
        "<circle cx=\"\(point.x.inTenths)\" cy=\"\(top + 13)\" r=\"7\"/><text class=\"number\" "
          + "x=\"\(point.x.inTenths)\" y=\"\(top + 17)\">\(point.number)</text>")
    }
    if let remark {
      // To the left of the bar where there is room, because that is the moment of which it speaks.
      let isLeft = from > Double(labelWidth + 8 * remark.count)
      parts.append(
        "<text class=\"remark\" x=\"\((isLeft ? from - 6 : to + 6).inTenths)\" y=\"\(top + 17)\" "
          + "text-anchor=\"\(isLeft ? "end" : "start")\">\(HTMLPage.escaped(PrintableText(remark).description))</text>"
      )
    }
    return parts.joined()
  }

  /// Where events stand from left to right.
  private struct Axis {
    private let events: [Int]
    private let step: Double

    init(of operations: [Operation]) {
      events = operations.flatMap { [$0.invokedAt] + [$0.completedAt].compactMap(\.self) }.sorted()
      let room = Double(OperationChart.width - OperationChart.labelWidth - 60)
      step = min(60, room / Double(max(1, events.count)))
    }

    func place(of event: Int) -> Double {
      Double(OperationChart.labelWidth) + step
        * Double(events.firstIndex(of: event) ?? events.count)
    }

    /// Where operations take effect that do so in this order, each as early as it can.
    func points(of order: [Operation]) -> [Double] {
      // All of them fit between two events if need be.
      let least = step / Double(order.count + 1)
      var last = 0.0
      return order.map { operation in
        last = max(last, place(of: operation.invokedAt)) + least
        return last
      }
    }
  }
}

extension Double {
  /// The number with one digit behind the point.
  var inTenths: String {
    let tenths = Int((self * 10).rounded())
    return "\(tenths / 10).\(abs(tenths) % 10)"
  }
}
