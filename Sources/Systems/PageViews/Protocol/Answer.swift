import Determinism
import ProtocolKit

/// A page in one window: what is counted.
struct Cell: Hashable, Comparable, Sendable, SentenceSubject {
  let page: UInt64
  /// The start of the window, in milliseconds.
  let window: Int64

  static func < (left: Cell, right: Cell) -> Bool {
    (left.window, left.page) < (right.window, right.page)
  }

  var description: String { "page \(page) in window \(window)" }
  var subject: Subject { Subject("count", name: self) }
}

/// All counts, and how much of the outputs they reflect.
struct Answer: Sendable, Visitable {
  /// The offset behind the last record that the server has applied, by feed.
  let offsets: [UInt64]
  /// Whether the counts are the new version's.
  let isSwapped: Bool
  /// No count is zero.
  let counts: SortedMap<Cell, Int>

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(offsets, isSwapped)
    visitor.visit(counts.count)
    for (cell, count) in counts {
      visitor.visit(cell.page, cell.window, count)
    }
  }

  /// The sum of the counts.
  var total: Int { counts.values.reduce(0, +) }
}
