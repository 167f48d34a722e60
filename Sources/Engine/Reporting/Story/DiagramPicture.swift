import Terminal

/// Draws a space-time diagram as SVG: a lane for each node, time runs downwards, what is said stands to the right.
package struct DiagramPicture {
  private static let lanePitch = 92
  private static let firstLane = 100
  private static let lineHeight = 17
  private static let wordsWidth = 62

  private let diagram: Diagram
  /// The baseline of each row, and of what follows the last one.
  private let baselines: [Int]
  private let words: [[String]]

  /// Creates the picture.
  package init(_ diagram: Diagram) {
    self.diagram = diagram
    words = diagram.rows.map { TextLayout.wrap(Self.text(of: $0), width: Self.wordsWidth) }
    baselines = words.reduce(into: [62]) { places, lines in
      places.append((places.last ?? 0) + Self.lineHeight * max(1, lines.count) + 7)
    }
  }

  private static func text(of row: Diagram.Row) -> String {
    if row.kind == .gap { return "\(TimeScale.duration(row.ns)): \(row.label)" }
    if row.kind == .fault { return "\(row.label) \(row.note)" }
    let text = [row.label, row.note].filter { !$0.isEmpty }.joined(separator: ": ")
    return row.is_violation ? "\(text)  VIOLATION" : text
  }

  /// The picture, which looks the same on light and dark pages.
  package var svg: String {
    let right = Self.firstLane + Self.lanePitch * (diagram.lanes.count - 1) + 40
    let (width, height) = (right + Self.wordsWidth * 7 + 20, (baselines.last ?? 0) + 8)
    let rows = diagram.rows.indices.map { draw(row: $0, right: right) }
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(width) \(height)" width="\(width)" \
      font-family="ui-monospace, monospace" font-size="12">
      <rect width="100%" height="100%" rx="6" fill="#fbfbfd"/>
      \((lanes(height) + spans + rows).joined(separator: "\n"))
      </svg>

      """
  }

  private func x(_ lane: Int) -> Int { Self.firstLane + lane * Self.lanePitch }

  private func lane(_ name: String?) -> Int? { diagram.lanes.firstIndex { $0 == name } }

  private func lanes(_ height: Int) -> [String] {
    diagram.lanes.enumerated().map { lane, name in
      let role: String = HTMLPage.escaped(diagram.lane_roles?[lane] ?? "")
      return
        "<line x1=\"\(x(lane))\" x2=\"\(x(lane))\" y1=\"42\" y2=\"\(height - 8)\" stroke=\"#c5c8d4\"/>"
        + "<text x=\"\(x(lane))\" y=\"22\" text-anchor=\"middle\" font-weight=\"bold\">\(name)</text>"
        + "<text x=\"\(x(lane))\" y=\"36\" text-anchor=\"middle\" fill=\"#667\">\(role)</text>"
    } + ["<text x=\"66\" y=\"36\" text-anchor=\"end\" fill=\"#667\">\(diagram.scale.unit)</text>"]
  }

  /// The times in which nodes do not run, from row to row.
  private var spans: [String] {
    diagram.spans.compactMap { span in
      guard let lane = lane(span.node) else { return nil }
      let begin = baselines[diagram.rows.firstIndex { $0.ns >= span.begins_ns } ?? 0]
      let end = baselines[
        diagram.rows.firstIndex { $0.ns >= span.ends_ns } ?? diagram.rows.count]
      return
        "<rect x=\"\(x(lane) - 7)\" y=\"\(begin - 8)\" width=\"14\" height=\"\(max(6, end - begin))\" "
        + "fill=\"\(span.is_down ? "#9aa0b4" : "#ffcf7a")\"/>"
    }
  }

  private func draw(row number: Int, right: Int) -> String {
    let (row, y) = (diagram.rows[number], baselines[number])
    var parts: [String] = []
    if row.is_violation {
      parts.append(
        "<rect x=\"0\" y=\"\(y - 14)\" width=\"100%\" height=\"\(baselines[number + 1] - y)\" fill=\"#fbd5e2\"/>"
      )
    }
    if row.kind != .gap {
      parts.append(
        "<text x=\"66\" y=\"\(y)\" text-anchor=\"end\" fill=\"#667\">\(diagram.scale.number(of: row.ns))</text>"
      )
    }
    parts.append(mark(row, at: y))
    let color = row.is_violation ? "#b0124c" : row.kind == .gap ? "#889" : "#1b1d21"
    for (line, text) in words[number].enumerated() {
      parts.append(
        "<text x=\"\(right)\" y=\"\(y + line * Self.lineHeight)\" fill=\"\(color)\">"
          + "\(HTMLPage.escaped(text))</text>")
    }
    return parts.joined()
  }

  /// What stands where a node takes on or loses the leading role.
  private static func roleMark(_ x: Int, height y: Int) -> String {
    "<path d=\"M\(x) \(y - 7)l7 7l-7 7l-7 -7z\" fill=\"#b3009e\"/>"
  }

  /// The sign of a row: an arrow for a message, a dot or a square for what happens at a node.
  private func mark(_ row: Diagram.Row, at y: Int) -> String {
    let middle = y - 4
    guard let lane = lane(row.node) else { return "" }
    if let from = self.lane(row.from), from != lane {
      let isLost = row.kind == .lost
      // A lost message ends before it arrives.
      let end = isLost ? (x(from) + 3 * x(lane)) / 4 : x(lane) + (from < lane ? -6 : 6)
      let back = from < lane ? -7 : 7
      let head =
        isLost
        ? "<path d=\"M\(end - 5) \(middle - 5)l10 10m0 -10l-10 10\" stroke=\"#b0124c\" stroke-width=\"2\"/>"
        : "<path d=\"M\(end) \(middle)l\(back) -4v8z\" fill=\"#2f6f9f\"/>"
      return
        "<line x1=\"\(x(from))\" x2=\"\(end)\" y1=\"\(middle)\" y2=\"\(middle)\" stroke=\"#2f6f9f\" "
        + "stroke-width=\"1.5\"\(isLost ? " stroke-dasharray=\"4 3\"" : "")/>" + head
        + (row.changes_role ? Self.roleMark(x(lane), height: middle) : "")
    }
    if row.changes_role { return Self.roleMark(x(lane), height: middle) }
    return row.kind == .ask
      ? "<circle cx=\"\(x(lane))\" cy=\"\(middle)\" r=\"5\" fill=\"white\" stroke=\"#1b1d21\" stroke-width=\"2\"/>"
      : "<circle cx=\"\(x(lane))\" cy=\"\(middle)\" r=\"4\" fill=\"#1b1d21\"/>"
  }
}
