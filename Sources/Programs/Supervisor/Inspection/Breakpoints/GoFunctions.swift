#if os(Linux)
import OrreryBase
import OrreryLinux

/// Reads Go's `pclntab`, which a stripped program keeps, in the layouts of Go 1.2, 1.16, and 1.18 and later.
struct GoFunctions {
  /// An entry of one of Go's pc-value tables: a value, and the distance from the function's entry up to which it holds.
  typealias Run = (value: Int, end: Int)

  /// Where the fields of a function's record are, counted from the end of its entry address.
  enum Field {
    /// These three refer to pc-value tables.
    static let (frameSizes, files, lines): (Int, Int, Int) = (12, 16, 20)
    /// How many further pc-value tables follow the record.
    static let tableCount: Int = 24
    static let unit: Int = 28
  }

  /// The first elements of the import paths of Go's standard library, and of what its compiler generates.
  private static let standard: Set<Substring> = Set(
    """
    archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag fmt \
    go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime slices \
    sort strconv strings sync syscall testing text time type unicode unique vendor weak _
    """.split(separator: " "))

  let file: CodeFile
  let start: Int
  /// The size in bytes of an address in the table of functions.
  let width: Int
  private let count: Int
  /// The file offsets of the `pclntab`'s subtables.
  ///
  /// Before Go 1.16 there is no table of compilation units, and all references count from the start of the `pclntab`.
  let names: Int
  private let (paths, values, records, index): (Int, Int, Int, Int)
  private let units: Int?

  /// All functions of a Go program; empty for any other file.
  static func all(in file: CodeFile) -> [CodeFunction] {
    guard let (table, base) = find(in: file) else { return [] }
    return (0..<table.count).compactMap { table.function($0, from: base) }
  }

  /// The source file and line of the instruction at an offset.
  ///
  /// For code inlined from another file it is the last line of the enclosing function before that.
  static func sourceLine(at offset: Int, in file: CodeFile) -> (file: String, line: Int)? {
    guard let (table, base) = find(in: file),
      let (function, record) = table.function(at: offset, from: base),
      function.source.hasSuffix(".go")
    else { return nil }
    let files: [Run] = table.runs(at: record &+ Field.files, through: offset - function.offset)
    let own: Int = files.last { $0.value == files[0].value }?.end ?? 1
    let line: Int? = table.runs(
      at: record &+ Field.lines, through: min(offset - function.offset, own - 1)
    )
    .last?.value
    return line.map { (function.source.fileName, $0) }
  }

  /// The import path of a function's package; nil for the standard library, and for what the compiler generates.
  static func ownPackage(of name: String) -> String? {
    let plain: Substring = name.prefix { $0 != "[" && $0 != "(" }
    let last: Substring = plain.dropFirst(plain.parentFolder?.count ?? 0)
    let package: Substring = plain[..<(last.firstIndex(of: ".") ?? plain.startIndex)]
    return package.isEmpty || standard.contains(package.prefix { $0 != "/" })
      ? nil : String(package)
  }

  static func find(in file: CodeFile) -> (table: GoFunctions, base: Int)? {
    for offset in file.occurrences(of: BreakpointCode.goHeader, in: file.bytes.indices) {
      if let table = GoFunctions(at: offset - 1, in: file), let base = table.base {
        return (table, base)
      }
    }
    return nil
  }

  init?(at start: Int, in file: CodeFile) {
    let version: Int = file.number(UInt8.self, at: start)
    (self.file, self.start, width) = (file, start, version < 0xfa ? 4 : 8)
    count = file.number(Int.self, at: start + 8)
    guard [0xf0, 0xf1, 0xfa, 0xfb].contains(version), count >= 100, count < file.bytes.count / 16
    else { return nil }
    let tables: [Int] = (0..<5).map {
      version == 0xfb
        ? start : start &+ file.number(Int.self, at: start + 8 * $0 + (version < 0xfa ? 32 : 24))
    }
    (names, paths, values, records) = (tables[0], tables[2], tables[3], tables[4])
    (units, index) = version == 0xfb ? (nil, start + 16) : (tables[1], tables[4])
  }

  /// The address to which the function addresses in Go's `pclntab` are relative; nil if it cannot be found.
  ///
  /// The table's header lacks it if it is relocated at run time, so it may have to be guessed. A breakpoint at a wrong
  /// address would break the program, so an address is accepted only if half of a sample of functions then begin with
  /// Go's stack check.
  private var base: Int? {
    let text: Int = file.sectionAddress(named: ".text") ?? 0
    let guesses: [Int] =
      [file.number(Int.self, at: start + 24)] + (0..<4_096).map { text &+ 16 * $0 }
    return (width == 8 ? [0] : guesses).first { base in
      (0..<100).count { sample in
        let offset: Int = file.offset(of: base &+ word(2 * (sample * count / 100))) ?? -1
        return BreakpointCode.isGoPrologue(at: offset, in: file)
      } >= 50
    }
  }

  private func word(_ position: Int) -> Int {
    width == 4 ? field(index &+ 4 * position) : file.number(Int.self, at: index &+ 8 * position)
  }

  func field(_ offset: Int) -> Int { file.number(UInt32.self, at: offset) }

  /// The function around an offset, and the offset of the fields of its record that follow its entry address.
  func function(at offset: Int, from base: Int) -> (function: CodeFunction, record: Int)? {
    guard let start = file.offset(of: base &+ word(0)) else { return nil }
    // The table ends with the end of the last function.
    let next: Int = (0..<count + 1).partitioningIndex { word(2 * $0) &- word(0) > offset - start }
    guard (1...count).contains(next) else { return nil }
    return function(next - 1, from: base, mayBeAssembly: true).map { ($0, record(next - 1)) }
  }

  func name(at reference: Int) -> String? {
    let isStart: Bool = reference == 0 || file.number(UInt8.self, at: names &+ reference &- 1) == 0
    return isStart && reference < paths - names ? file.text(at: names &+ reference) : nil
  }

  /// The path of the source file that has a number in a function's record.
  func path(_ number: Int, of record: Int) -> String {
    let list: Int =
      units.map { $0 &+ 4 * field(record &+ Field.unit) } ?? start + field(index + 16 * count + 8)
    return file.text(at: paths &+ field(list &+ 4 &* number))
  }

  private func record(_ position: Int) -> Int { records &+ word(2 * position + 1) &+ width }

  private func function(_ position: Int, from base: Int, mayBeAssembly: Bool = false)
    -> CodeFunction?
  {
    guard let offset = file.offset(of: base &+ word(2 * position)) else { return nil }
    let record: Int = record(position)
    let name: String = file.text(at: names &+ field(record))
    let path: String = path(firstValue(at: record &+ Field.files), of: record)
    guard mayBeAssembly || path.hasSuffix(".go") else { return nil }
    return CodeFunction(
      name: name, package: Self.ownPackage(of: name), offset: offset,
      head: file.number(Int.self, at: offset), source: path,
      line: firstValue(at: record &+ Field.lines))
  }

  private func firstValue(at reference: Int) -> Int { runs(at: reference, through: 0)[0].value }

  /// Decodes one of Go's pc-value tables up to a distance from the function's entry.
  ///
  /// The table has pairs of varints: a zigzag change of the value, which starts at -1, and a length.
  func runs(at reference: Int, through distance: Int) -> [Run] {
    var next: Int = values &+ field(reference)
    func varint() -> Int {
      var bits: Int = 0
      for position in 0..<5 {
        let byte: Int = file.number(UInt8.self, at: next)
        (bits, next) = (bits | (byte & 127) << (7 * position), next &+ 1)
        if byte < 128 { break }
      }
      return bits
    }
    let unit: Int = file.number(UInt8.self, at: start + 6)
    var (all, last): ([Run], Run) = ([], (-1, 0))
    while last.end <= distance, case let change = varint(), change != 0 || all.isEmpty {
      last = (last.value + ((change >> 1) ^ -(change & 1)), last.end + unit * max(1, varint()))
      all.append(last)
    }
    return all
  }
}
#endif
