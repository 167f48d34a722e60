#if os(Linux)
/// What even a stripped file tells about its functions and about those that it calls.
extension CodeFile {
  /// The offsets of each function that has a record in `.eh_frame`.
  package var functionExtents: [Range<Int>] {
    guard let address = sectionAddress(named: ".eh_frame"), let first = offset(of: address) else {
      return []
    }
    let code: [Range<Int>] = code
    var (record, extents): (Int, [Range<Int>]) = (first, [])
    while case let length = number(Int32.self, at: record), length > 0 {
      defer { record += 4 + length }
      let parent: Int = number(UInt32.self, at: record + 4)
      // Compilers write 32-bit distances. The record of a signal's return begins before its code.
      guard parent != 0, ["zR", "zPLR"].contains(text(at: record + 4 - parent + 9)),
        let start = offset(
          of: address &+ (record - first + 8 + number(Int32.self, at: record + 8))),
        case let end = start + number(UInt32.self, at: record + 12),
        code.contains(where: { $0.contains(start) && end <= $0.upperBound })
      else { continue }
      extents.append(start..<end)
    }
    return extents
  }

  /// The imported functions, each with its GOT slot as an offset, counted as if that lay in the segment of the code.
  package var imports: [Symbol] {
    let header = { (place: Int) -> Int in sectionTable.offset &+ 64 * place }
    guard let text = sectionAddress(named: ".text"),
      let shift = offset(of: text).map({ $0 &- text })
    else { return [] }
    return (0..<sectionTable.count).map(header).filter { number(UInt32.self, at: $0 &+ 4) == 4 }
      .flatMap { table -> [Symbol] in
        let symbols: Int = header(number(UInt32.self, at: table + 40))
        let names: Int = number(Int.self, at: header(number(UInt32.self, at: symbols &+ 40)) &+ 24)
        let (start, size): (Int, Int) = (
          number(Int.self, at: table + 24), number(Int.self, at: table + 32)
        )
        guard bytes.indices.contains(start), (0...bytes.count - start).contains(size) else {
          return []
        }
        return stride(from: start, to: start + size, by: 24).compactMap { entry in
          let index: Int = number(UInt32.self, at: entry + 12)
          guard index != 0 else { return nil }
          let name: Int = number(UInt32.self, at: number(Int.self, at: symbols &+ 24) &+ 24 * index)
          return Symbol(
            name: self.text(at: names &+ name), offset: number(Int.self, at: entry) &+ shift)
        }
      }
  }
}
#endif
