/// A vector clock for each transaction, kept only until its last use: most are soon of none.
struct VectorClocks {
  private let width: Int
  /// The clocks, one row after another.
  private var cells: [Int32] = []
  /// For each transaction its row, and how many uses of it are still to come.
  private var clocks: [(row: Int32, uses: Int32)]
  private var freeRows: [Int32] = []

  init(count: Int, width: Int) {
    self.width = width
    clocks = Array(repeating: (-1, 0), count: count)
    cells.reserveCapacity(count * width)
  }

  subscript(cell: Int) -> Int32 {
    get { cells[cell] }
    set { cells[cell] = newValue }
  }

  /// The first cell of a clock that has begun and has not been released for the last time.
  func start(of transaction: Int) -> Int { Int(clocks[transaction].row) * width }

  /// Announces a use of a clock, which may not have begun yet.
  mutating func retain(_ transaction: Int) { clocks[transaction].uses += 1 }

  /// Ends a use; after the last one the row is free.
  mutating func release(_ transaction: Int) {
    clocks[transaction].uses -= 1
    if clocks[transaction].uses == 0 { freeRows.append(clocks[transaction].row) }
  }

  /// Gives a transaction a clock that is -1 everywhere, and retains it.
  mutating func begin(_ transaction: Int) {
    retain(transaction)
    guard let row = freeRows.popLast() else {
      clocks[transaction].row = Int32(cells.count / width)
      return cells.append(contentsOf: repeatElement(-1, count: width))
    }
    clocks[transaction].row = row
    let places = Int(row) * width..<Int(row + 1) * width
    cells.withUnsafeMutableBufferPointer { $0.extracting(places).update(repeating: -1) }
  }

  /// Raises one clock to another.
  mutating func merge(_ earlier: Int, into later: Int) {
    let (source, target, width) = (start(of: earlier), start(of: later), width)
    precondition(source >= 0 && target >= 0, "clocks are merged in causal order")
    cells.withUnsafeMutableBufferPointer { cells in
      for column in 0..<width {
        cells[target &+ column] = max(cells[target &+ column], cells[source &+ column])
      }
    }
  }
}
