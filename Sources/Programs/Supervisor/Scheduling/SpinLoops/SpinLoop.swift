#if os(Linux)
/// A loop that its thread cannot leave by itself, as single-stepping has shown.
///
/// Every lap (iteration) takes the same path, and every instruction finds the same condition. A loop that counts toward
/// a bound is no such loop: the condition of its comparison changes from lap to lap.
struct SpinLoop {
  /// One instruction of a loop, with what must be the same for it in each iteration.
  struct Step: Equatable {
    let address: Int
    /// A summary of the values that the instruction compares or branches on; see `Instruction.condition`.
    let condition: Int
  }

  /// The instructions of one iteration, from a start that does not depend on where the thread was interrupted.
  let lap: [Step]
  /// Whether the loop changes a register or a flag, so that the program could tell how many iterations it has run.
  let isCounting: Bool

  /// Makes a loop from one iteration that begins at any instruction; also returns that instruction's index in the loop.
  static func from(lap: [Step], isCounting: Bool) -> (loop: SpinLoop, lapIndex: Int) {
    assert(!lap.isEmpty, "a loop has an instruction")
    let lowest: Int? = lap.map(\.address).min()
    let rotation = { (start: Int) in (lap[start...] + lap[..<start]).lazy.map(\.address) }
    let start: Int =
      lap.indices.filter { lap[$0].address == lowest }
      .min { rotation($0).lexicographicallyPrecedes(rotation($1)) } ?? 0
    let loop = SpinLoop(lap: Array(lap[start...] + lap[..<start]), isCounting: isCounting)
    return (loop, (lap.count - start) % lap.count)
  }
}

/// Tracks the shortest period of a growing sequence, by the failure function of Knuth, Morris and Pratt.
struct Period<Element: Equatable> {
  private(set) var elements: [Element] = []
  /// For each prefix, the length of its longest proper prefix that is also its suffix.
  private var borders: [Int] = []

  var length: Int { elements.count - (borders.last ?? 0) }

  mutating func append(_ element: Element) {
    var border: Int = borders.last ?? 0
    while border > 0, elements[border] != element { border = borders[border - 1] }
    borders.append(!elements.isEmpty && elements[border] == element ? border + 1 : 0)
    elements.append(element)
  }
}
#endif
