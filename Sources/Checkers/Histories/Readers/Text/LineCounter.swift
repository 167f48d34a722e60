/// Tells the lines and columns of offsets, in one pass over a text if they ascend.
struct LineCounter {
  /// A line, and a character within it, both counted from one.
  struct Position: Sendable {
    let line: UInt32
    let column: UInt32
  }

  private let source: SourceText
  /// How far it has counted, and the line and column there.
  private var counted: (offset: Int, line: Int, column: Int)

  init(_ source: SourceText) {
    self.source = source
    counted = (source.start, 1, 1)
  }

  mutating func position(at offset: Int) -> Position {
    if offset < counted.offset { self = LineCounter(source) }
    let (feed, start) = (UInt8(ascii: "\n"), counted.offset)
    let end = max(start, min(offset, source.bytes.count))
    var (line, column) = (counted.line, counted.column)
    source.bytes.withUnsafeBufferPointer { bytes in
      var lineStart = end
      while lineStart > start, bytes[lineStart - 1] != feed { lineStart -= 1 }
      for place in start..<lineStart { line &+= bytes[place] == feed ? 1 : 0 }
      if lineStart > start { column = 1 }
      for place in lineStart..<end { column &+= bytes[place] & 0xC0 != 0x80 ? 1 : 0 }
    }
    counted = (end, line, column)
    return Position(line: UInt32(clamping: line), column: UInt32(clamping: column))
  }
}
