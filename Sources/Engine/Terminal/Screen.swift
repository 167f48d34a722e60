/// A picture of a whole terminal: characters in rows, each in a style.
///
/// It is a value, so that only what differs from the last picture has to be written.
package struct Screen: Equatable, Sendable {
  private struct Cell: Equatable {
    var character: Character = " "
    var style: Style?
  }

  /// The number of columns.
  package let width: Int
  /// The number of rows.
  package let height: Int
  /// Where the cursor stands; nil to hide it.
  package var cursor: (row: Int, column: Int)?
  private var cells: [Cell]

  /// Creates an empty picture.
  package init(width: Int, height: Int) {
    (self.width, self.height) = (max(1, width), max(1, height))
    cells = Array(repeating: Cell(), count: self.width * self.height)
  }

  /// Whether two pictures show the same.
  package static func == (left: Screen, right: Screen) -> Bool {
    left.width == right.width && left.height == right.height && left.cells == right.cells
      && left.cursor?.row == right.cursor?.row && left.cursor?.column == right.cursor?.column
  }

  /// Writes text over what is there; what does not fit is cut off, and whatever would disturb a
  /// terminal becomes a blank.
  package mutating func put(_ text: String, row: Int, column: Int = 0, style: Style? = nil) {
    guard (0..<height).contains(row) else { return }
    for (offset, character) in text.enumerated() {
      guard (0..<width).contains(column + offset) else { continue }
      let isPlain = character.unicodeScalars.allSatisfy { !$0.isControl }
      cells[row * width + column + offset] = Cell(
        character: isPlain ? character : " ", style: style)
    }
  }

  /// The characters of a row, without blanks at the end.
  package func text(row: Int) -> String {
    String(cells[row * width..<(row + 1) * width].map(\.character)).trimmingBlanks
  }

  /// What to write so that a terminal that shows another picture shows this one; all if it is nil.
  package func paint(over old: Screen?, in palette: Palette) -> String {
    let isKnown = old?.width == width && old?.height == height
    var output = "\u{1B}[?25l" + (isKnown ? "" : "\u{1B}[0m\u{1B}[2J")
    for row in 0..<height {
      let range = row * width..<(row + 1) * width
      if isKnown, let old, old.cells[range] == cells[range] { continue }
      output += "\u{1B}[\(row + 1);1H" + line(cells[range], in: palette) + "\u{1B}[K"
    }
    guard let cursor else { return output }
    return output + "\u{1B}[\(cursor.row + 1);\(cursor.column + 1)H\u{1B}[?25h"
  }

  /// A row as text with styles, each run of one style dressed at once.
  private func line(_ cells: ArraySlice<Cell>, in palette: Palette) -> String {
    let end = cells.lastIndex { $0.character != " " || $0.style != nil } ?? cells.startIndex - 1
    var (output, run, style) = ("", "", Style?.none)
    for cell in cells[cells.startIndex..<end + 1] {
      if cell.style != style {
        output += style.map { palette.apply($0, to: run) } ?? run
        (run, style) = ("", cell.style)
      }
      run.append(cell.character)
    }
    return output + (style.map { palette.apply($0, to: run) } ?? run)
  }
}
