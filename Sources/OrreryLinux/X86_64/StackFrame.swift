#if os(Linux)
/// The registers of one call on a stack, from which `.eh_frame` leads to those of its caller.
package struct StackFrame {
  private static let (stack, returnAddress): (Int, Int) = (7, 16)

  /// By DWARF's numbers.
  private var values: [Int]

  /// That of a thread in a system call.
  package init(_ registers: Registers) {
    let all: [Int] = registers.general
    values = [0, 2, 1, 3, 6, 7, 5, 4].map { all[$0] } + all[8...] + [registers.instruction]
  }

  /// An address within the calling instruction; the next one may belong to another line or function.
  package var address: Int { values[Self.returnAddress] &- 1 }

  /// `offset` is that of `address` in the file; nil at the end of the stack, or of what the tables tell.
  package func caller(at offset: Int, in file: CodeFile, reading word: (Int) -> Int?) -> StackFrame?
  {
    guard let row = UnwindProgram(at: offset, in: file)?.row, values.indices.contains(row.base),
      row.saved[Self.returnAddress] != nil
    else { return nil }
    var caller: StackFrame = self
    let top: Int = values[row.base] &+ row.distance
    for register in values.indices {
      if let slot = row.saved[register] { caller.values[register] = word(top &+ slot) ?? 0 }
    }
    caller.values[Self.stack] = top
    return caller
  }
}

/// Runs the `DW_CFA` instructions of a function up to an offset.
private struct UnwindProgram {
  struct Row {
    /// The top of the frame is at a distance from a register.
    var (base, distance): (Int, Int) = (-1, 0)
    /// Where the caller's registers lie, from that top.
    var saved: [Int: Int] = [:]
  }

  private(set) var row: Row = Row()
  private var initial: Row = Row()
  private var remembered: [Row] = []
  private var location: Int
  private let slotSize: Int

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
    guard common.text().hasPrefix("z"), common.number() == 1 else { return nil }
    (location, slotSize, _) = (function, common.number(signed: true), common.byte())
    common.take(common.number())
    own.take(own.number())
    while !common.isEmpty { guard step(&common) else { return nil } }
    initial = row
    while !own.isEmpty, location <= offset { guard step(&own) else { return nil } }
  }

  /// False for an unknown instruction.
  private mutating func step(_ code: inout DWARFReader) -> Bool {
    let opcode: Int = code.byte()
    switch opcode {
    case 0x00: break
    case 0x40..<0x80: location &+= opcode & 0x3f
    case 0x02...0x04: location &+= code.fixed(1 << (opcode - 2))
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
  /// Searches all of `.eh_frame`, since GCC gives a static program no index.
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
