#if os(Linux)
/// Runs the `DW_CFA` instructions of a function up to an offset.
struct UnwindProgram {
  struct Row {
    /// The canonical frame address, as the number of a register and a distance from its value.
    var (base, distance): (Int, Int) = (-1, 0)
    /// For each saved register of the caller, its distance from the canonical frame address.
    var saved: [Int: Int] = [:]
  }

  private(set) var row: Row = Row()
  private var initial: Row = Row()
  private var remembered: [Row] = []
  private var location: Int
  /// The units of distances in code and on the stack.
  private let (codeUnit, slotSize): (Int, Int)

  init?(at offset: Int, in file: CodeFile) {
    guard
      let (function, record) = file.unwindRecord(around: offset)
        ?? file.unindexedRecord(around: offset)
    else { return nil }
    func body(at start: Int) -> DWARFReader {
      var reader: DWARFReader = DWARFReader(file.bytes, file.bytes.indices).skipping(start)
      return reader.take(reader.fixed(4))
    }
    var own: DWARFReader = body(at: record)
    // The common record begins with its ID and version, and the function's own with its range.
    var common: DWARFReader = body(at: record + 4 - own.fixed(4)).skipping(5)
    own.take(8)
    guard common.text().hasPrefix("z") else { return nil }
    codeUnit = common.number()
    (location, slotSize, _) = (function, common.number(signed: true), common.byte())
    common.take(common.number())
    own.take(own.number())
    while !common.isEmpty { guard step(&common) else { return nil } }
    initial = row
    while !own.isEmpty, location <= offset { guard step(&own) else { return nil } }
  }

  /// Executes the next `DW_CFA` instruction; returns false if it is unknown.
  private mutating func step(_ code: inout DWARFReader) -> Bool {
    let opcode: Int = code.byte()
    switch opcode {
    // The second says that a return address is signed, which under the supervisor none is.
    case 0x00, 0x2d: break
    case 0x40..<0x80: location &+= codeUnit &* (opcode & 0x3f)
    case 0x02...0x04: location &+= codeUnit &* code.fixed(1 << (opcode - 2))
    case 0x80..<0xc0, 0x05, 0x11:
      let register: Int = opcode >= 0x80 ? opcode & 0x3f : code.number()
      row.saved[register] = code.number(signed: opcode == 0x11) &* slotSize
    case 0xc0...: row.saved[opcode & 0x3f] = initial.saved[opcode & 0x3f]
    case 0x07, 0x08: row.saved[code.number()] = nil
    case 0x0a: remembered.append(row)
    case 0x0b: row = remembered.popLast() ?? row
    case 0x0c: (row.base, row.distance) = (code.number(), code.number())
    case 0x0d: row.base = code.number()
    case 0x0e: row.distance = code.number()
    case 0x2e: _ = code.number()
    default: return false
    }
    return true
  }
}

extension CodeFile {
  /// Finds the function that contains an offset by searching all of `.eh_frame`, since GCC gives a static program no
  /// index.
  fileprivate func unindexedRecord(around offset: Int) -> (function: Int, record: Int)? {
    var records: DWARFReader = reader(of: ".eh_frame")
    guard let wanted = address(of: offset), let first = address(of: records.next) else {
      return nil
    }
    let shift: Int = first &- records.next
    while case let record = records.next, !records.isEmpty {
      records.take(records.fixed(4))
      let distance: Int = wanted &- (shift &+ record &+ 8 &+ number(Int32.self, at: record + 8))
      let isCommon: Bool = number(UInt32.self, at: record + 4) == 0
      if !isCommon, (0..<number(UInt32.self, at: record + 12)).contains(distance) {
        return (offset - distance, record)
      }
    }
    return nil
  }
}
#endif
