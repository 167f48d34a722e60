import Terminal

/// A table with a row for each name and a column for each node.
///
/// Columns that do not fit continue below.
package struct SideBySide {
  private static let narrowest: Int = 8
  private static let gap: Int = 2

  private let title: String
  private let names: [String]
  private let columns: [(heading: String, cells: [String])]

  /// Takes a cell for each name in every column; a block leaves out the rows that have only `-` in it.
  ///
  /// The title stands above the names.
  package init(title: String = "", names: [String], columns: [(heading: String, cells: [String])]) {
    (self.title, self.names, self.columns) = (title, names, columns)
  }

  /// The table in blocks that fit a width, with long cells cut.
  package func lines(width: Int) -> [String] {
    guard !names.isEmpty, !columns.isEmpty else { return [] }
    let label = names.map(\.count).reduce(title.count, max)
    let widest = columns.flatMap { [$0.heading] + $0.cells }.map(\.count).max() ?? 0
    let fitting = max(1, (width - label) / (min(widest, Self.narrowest) + Self.gap))
    // Blocks of equal size leave the most room for each cell.
    let blocks = (columns.count + fitting - 1) / fitting
    let size = (columns.count + blocks - 1) / blocks
    let room = max(Self.narrowest, (width - label) / size - Self.gap)
    let tables = stride(from: 0, to: columns.count, by: size).map { first in
      let block = columns[first...].prefix(size)
      let filled = names.indices.filter { row in
        blocks == 1 || block.contains { $0.cells[row] != "-" }
      }
      let rows = filled.map { row in
        [names[row]] + block.map { TextLayout.truncated($0.cells[row], to: room) }
      }
      return TextLayout.columns([[title] + block.map(\.heading)] + rows)
    }
    return Array(tables.joined(separator: [""]))
  }
}
