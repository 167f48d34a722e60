import Terminal

/// A transaction of a dependency cycle, and why it must come before the next.
struct CycleLink {
  let title: String
  let kind: String
  let text: String
}

/// A dependency cycle in ASCII: transactions from top to bottom, and the last edge back up the margin.
struct CycleDrawing {
  /// Of a longer cycle the middle is left out.
  static let mostEdges: Int = 12

  private(set) var lines: [String] = []
  private let width: Int

  init(_ cycle: [CycleEdgeReport], operations: [OperationReport], width: Int) {
    let links: [CycleLink] = cycle.map { edge in
      let name = "T\(edge.from)"
      let operation = operations.first { $0.position == edge.from }
      let title = operation.map { "\(name): \($0.transactionText)" } ?? name
      return CycleLink(title: title, kind: edge.kind, text: edge.text)
    }
    self.init(links, width: width)
  }

  init(_ cycle: [CycleLink], width: Int) {
    self.width = width
    let omitted = Self.omitted(of: cycle.count)
    for (place, edge) in cycle.enumerated() where !omitted.dropFirst().contains(place) {
      if place > 0 { lines.append("|   v") }
      guard !omitted.contains(place) else {
        lines.append("|   : \(TextLayout.grouped(omitted.count)) more transactions")
        continue
      }
      add(edge.title, first: place == 0 ? "+-> " : "|   ", rest: "|   |   ")
      add("\(edge.kind): \(edge.text)", first: "|   | ", rest: "|   |   ")
    }
    lines.append("+---+")
  }

  /// The places of the edges that a picture has no room for.
  static func omitted(of count: Int) -> Range<Int> {
    count > mostEdges ? mostEdges - 4..<count - 3 : 0..<0
  }

  private mutating func add(_ text: String, first: String, rest: String) {
    let wrapped = TextLayout.wrap("\(PrintableText(text))", width: width - rest.count)
    lines += wrapped.enumerated().map { ($0 == 0 ? first : rest) + $1 }
  }
}
