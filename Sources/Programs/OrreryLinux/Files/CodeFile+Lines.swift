#if os(Linux)
import OrreryBase

extension CodeFile {
  func source(at offset: Int) -> SourceLine? {
    guard let address = address(of: offset) else { return nil }
    var units: DWARFReader = reader(of: ".debug_line")
    while !units.isEmpty {
      guard let table = LineTable(&units), let row = table.row(at: address) else { continue }
      return table.source(of: row, in: self)
    }
    return nil
  }

  /// A reader of the section with a name, which is empty if the file has none.
  func reader(of name: String) -> DWARFReader { DWARFReader(bytes, section(named: name) ?? 0..<0) }
}

package struct SourceLine {
  package let path: String
  package let line: Int

  package var file: String { path.fileName }
}

/// The line number program of one compilation unit, in DWARF 2 to 5.
struct LineTable {
  private typealias Entry = (name: String, folder: Int)

  struct Row {
    var (address, file, line): (Int, Int, Int) = (0, 1, 1)
  }

  private let version: Int
  private let offsetSize: Int
  private let instructionSize: Int
  private let lineBase: Int
  private let lineRange: Int
  /// The number of operands of each standard opcode, beginning with opcode 1.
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

  /// Executes one opcode of the line number program, and returns whether that completes a row.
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

  func source(of row: Row, in file: CodeFile) -> SourceLine? {
    var (reader, folders, files): (DWARFReader, [Entry], [Entry]) = (paths, [("", 0)], [("", 0)])
    if version == 5 {
      (folders, files) = (entries(&reader, in: file), entries(&reader, in: file))
    } else {
      while case let name = reader.text(), !name.isEmpty { folders.append((name, 0)) }
      while case let name = reader.text(), !name.isEmpty {
        files.append((name, reader.number()))
        for _ in 0..<2 { _ = reader.number() }
      }
    }
    guard row.line > 0, files.indices.contains(row.file), case let (name, folder) = files[row.file],
      !name.isEmpty, folders.indices.contains(folder)
    else { return nil }
    return SourceLine(path: "\(folders[folder].name)/\(name)", line: row.line)
  }

  /// Reads a table that begins with the meanings and forms of its columns.
  private func entries(_ reader: inout DWARFReader, in file: CodeFile) -> [Entry] {
    let columns: [(meaning: Int, form: Int)] = (0..<reader.byte()).map { _ in
      (reader.number(), reader.number())
    }
    let strings: DWARFStrings = DWARFStrings(of: file)
    return (0..<max(0, min(reader.number(), reader.remaining))).map { _ in
      columns.reduce(into: ("", 0)) { (entry: inout Entry, column) in
        let value: DWARFValue = reader.value(of: column.form, offsetSize: offsetSize)
        if column.meaning == 1 { entry.name = strings.text(of: value) }
        if column.meaning == 2 { entry.folder = value.number }
      }
    }
  }
}
#endif
