import Checking
import Determinism
import Histories
import Terminal

/// A dependency cycle as SVG: a box for each transaction, and beside each arrow its evidence.
struct CycleChart {
  private static let width: Int = 960
  private static let left: Int = 48
  private static let boxHeight: Int = 30
  private static let rowHeight: Int = 84
  /// How many characters fit into a box, or beside an arrow.
  private static let columns: Int = 118

  let svg: String

  init(_ cycle: [CycleEdge], in history: History) {
    self.init(
      cycle.map { edge in
        let operation = OperationReport(edge.source, in: history).transactionText
        return CycleLink(
          title: "T\(edge.source.position): \(operation)", kind: edge.kind, text: edge.text)
      })
  }

  init(_ cycle: [CycleLink]) {
    let omitted = CycleDrawing.omitted(of: cycle.count)
    let places = cycle.indices.filter { !omitted.dropFirst().contains($0) }
    var parts: [String] = []
    for (row, place) in places.enumerated() {
      let (top, edge) = (4 + row * Self.rowHeight, cycle[place])
      let isGap = omitted.contains(place)
      let title = isGap ? "\(omitted.count) more transactions" : edge.title
      parts.append(Self.box(title, at: top, isGap: isGap))
      parts.append(
        Self.arrow(from: top, closes: row == places.count - 1, isMiss: edge.kind == "rw"))
      if !isGap { parts.append(Self.label(edge, at: top + Self.boxHeight)) }
    }
    svg = """
      <svg class="chart" viewBox="0 0 \(Self.width) \(places.count * Self.rowHeight + 4)" role="img" \
      aria-label="A dependency cycle of \(cycle.count) transactions; the text says the same">
      \(parts.joined(separator: "\n"))
      </svg>
      """
  }

  private static func text(_ text: String, x: Int, y: Int) -> String {
    "<text x=\"\(x)\" y=\"\(y)\" style=\"font-size: 12px\">\(HTMLPage.escaped(text))</text>"
  }

  private static func box(_ title: String, at top: Int, isGap: Bool) -> String {
    let title = TextLayout.truncated(PrintableText(title).description, to: columns)
    return """
      <rect x="\(left)" y="\(top)" width="\(width - left - 4)" height="\(boxHeight)" rx="4" \
      class="\(isGap ? "open" : "bar")"/>\(text(title, x: left + 10, y: top + 19))
      """
  }

  /// From the box at `top` to the next one, or around the margin to the first; an `rw` is dashed.
  private static func arrow(from top: Int, closes: Bool, isMiss: Bool) -> String {
    let (x, end, middle) = (left + 30, top + rowHeight, 4 + boxHeight / 2)
    let line = closes ? "V\(end - 8) H12 V\(middle) H\(left - 8)" : "V\(end - 8)"
    let head = closes ? "M\(left) \(middle) l-9 -5 v10 z" : "M\(x) \(end) l-5 -9 h10 z"
    return """
      <path d="M\(x) \(top + boxHeight) \(line)" fill="none" stroke="currentColor" stroke-width="1.5"\
      \(isMiss ? " stroke-dasharray=\"5 3\"" : "")/><path d="\(head)" fill="currentColor"/>
      """
  }

  private static func label(_ edge: CycleLink, at top: Int) -> String {
    var lines = TextLayout.wrap(PrintableText(edge.text).description, width: columns - 14)
    if lines.count > 2 { lines = [lines[0], lines[1] + " ..."] }
    let first = top + (lines.count == 1 ? 29 : 22)
    let kind = """
      <text class="remark" x="\(left + 42)" y="\(top + 29)" style="font-size: 12px; font-weight: bold">\
      \(HTMLPage.escaped(edge.kind))</text>
      """
    return kind + lines.enumerated().map { text($1, x: left + 112, y: first + 15 * $0) }.joined()
  }
}
