#if os(Linux)
extension CodeFile {
  /// The source of the instruction at an offset, by the file's base name; nil without a readable `.debug_line`.
  package func sourceLine(at offset: Int) -> (file: String, line: Int)? {
    guard let address = address(of: offset), let section = section(named: ".debug_line") else {
      return nil
    }
    var units: DWARFReader = DWARFReader(bytes, section)
    while !units.isEmpty {
      guard let table = LineTable(&units), let row = table.row(at: address) else { continue }
      guard row.line > 0, let name = table.path(of: row.file, in: self)?.split(separator: "/").last
      else { return nil }
      return (String(name), row.line)
    }
    return nil
  }
}

/// The line number program of one compilation unit, in DWARF 2 to 5.
private struct LineTable {
  struct Row {
    var (address, file, line): (Int, Int, Int) = (0, 1, 1)
  }

  private let version: Int
  private let offsetSize: Int
  private let instructionSize: Int
  private let lineBase: Int
  private let lineRange: Int
  /// Of the standard opcodes, which begin at 1.
  private let operandCounts: [Int]
  private var paths: DWARFReader
  private var program: DWARFReader

  init?(_ units: inout DWARFReader) {
    let length: Int = units.fixed(4)
    offsetSize = length == 0xffff_ffff ? 8 : 4
    program = units.take(offsetSize == 8 ? units.fixed(8) : length)
    version = program.fixed(2)
    if version == 5 { program.take(2) }
    var header: DWARFReader = program.take(program.fixed(offsetSize))
    instructionSize = header.byte()
    header.take(version >= 4 ? 2 : 1)
    (lineBase, lineRange) = (Int(Int8(truncatingIfNeeded: header.byte())), header.byte())
    operandCounts = (0..<header.byte()).dropFirst().map { _ in header.byte() }
    paths = header
    guard (2...5).contains(version), lineRange > 0 else { return nil }
  }

  func row(at address: Int) -> Row? {
    var (code, row, previous): (DWARFReader, Row, Row?) = (program, Row(), nil)
    // Linkers leave the rows of a discarded function at address zero, where they may overlap others.
    var isDiscarded: Bool = false
    while !code.isEmpty {
      let opcode: Int = code.byte()
      if opcode == 0 {
        var extended: DWARFReader = code.take(code.number())
        let (kind, endSequence, setAddress): (Int, Int, Int) = (extended.byte(), 1, 2)
        if kind == setAddress {
          row.address = extended.fixed(8)
          isDiscarded = row.address <= 0
        }
        guard kind == endSequence else { continue }
      } else if !run(opcode, &code, &row) {
        continue
      }
      if let previous, !isDiscarded, previous.address <= address, address < row.address {
        return previous
      }
      (previous, row) = opcode == 0 ? (nil, Row()) : (row, row)
    }
    return nil
  }

  /// Returns whether the opcode completes a row.
  private func run(_ opcode: Int, _ code: inout DWARFReader, _ row: inout Row) -> Bool {
    let special: Int = opcode - operandCounts.count - 1
    guard special < 0 else {
      row.address &+= special / lineRange * instructionSize
      row.line &+= lineBase + special % lineRange
      return true
    }
    switch opcode {
    case 1: return true  // copy
    case 2: row.address &+= code.number() &* instructionSize
    case 3: row.line &+= code.number(signed: true)
    case 4: row.file = code.number()
    case 8: row.address &+= (254 - operandCounts.count) / lineRange * instructionSize
    case 9: row.address &+= code.fixed(2)
    default: for _ in 0..<operandCounts[opcode - 1] { _ = code.number() }
    }
    return false
  }

  func path(of index: Int, in file: CodeFile) -> String? {
    var (reader, names): (DWARFReader, [String]) = (paths, [""])
    // The folders come before the files.
    if version == 5 {
      for _ in 0..<2 { names = entries(&reader, in: file) }
    } else {
      while !reader.text().isEmpty {}
      while case let name = reader.text(), !name.isEmpty {
        names.append(name)
        for _ in 0..<3 { _ = reader.number() }
      }
    }
    return names.indices.contains(index) ? names[index] : nil
  }

  /// The paths in a table that begins with the forms of its columns.
  private func entries(_ reader: inout DWARFReader, in file: CodeFile) -> [String] {
    let columns: [(isPath: Bool, form: Int)] = (0..<reader.byte()).map { _ in
      (reader.number() == 1, reader.number())
    }
    let (strings, lineStrings) = (
      file.section(named: ".debug_str"), file.section(named: ".debug_line_str")
    )
    return (0..<max(0, min(reader.number(), reader.remaining))).map { _ in
      columns.reduce("") { path, column in
        var text: String?
        switch column.form {
        case 0x08: text = reader.text()
        case 0x0e, 0x1f:
          let offset: Int = reader.fixed(offsetSize)
          text = (column.form == 0x0e ? strings : lineStrings).map {
            file.text(at: $0.lowerBound &+ offset)
          }
        case 0x09: reader.take(reader.number())
        case 0x0f: _ = reader.number()
        default: reader.take([0x0b: 1, 0x05: 2, 0x06: 4, 0x07: 8, 0x1e: 16][column.form] ?? .max)
        }
        return column.isPath ? text ?? "" : path
      }
    }
  }
}
#endif
