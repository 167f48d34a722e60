#if os(Linux)
extension CodeFile {
  /// A function, by its mangled name if it has one, and the line that it is at.
  package typealias SourceFrame = (name: String, source: SourceLine?)

  /// The functions that are inlined at an offset, the innermost first, and then the one that holds them.
  package func sourceFrames(at offset: Int) -> [SourceFrame] {
    guard let address = address(of: offset) else { return [] }
    var (units, calls): (DWARFReader, [SourceFrame]) = (reader(of: ".debug_info"), [])
    while !units.isEmpty, calls.isEmpty {
      calls = CompilationUnit(&units, in: self)?.inlinedCalls(at: address).reversed() ?? []
    }
    // The aliases of a static C library tell its functions from those of the program.
    let aliases: [String] = names(around: address).map(\.name)
    let functions: [String] =
      calls.map(\.name) + [aliases.first { $0.hasPrefix("__") } ?? aliases.first ?? ""]
    return zip(functions, [source(at: offset)] + calls.map(\.source)).map { ($0, $1) }
  }
}

/// A unit of `.debug_info` in 32-bit DWARF 2 to 5.
private struct CompilationUnit {
  private enum Attribute: Int {
    case name = 0x03, lineTable = 0x10, low = 0x11, high = 0x12, origin = 0x31, specification = 0x47
    case ranges = 0x55, callFile = 0x58, callLine = 0x59, linkageName = 0x6e
    case stringsBase = 0x72, addressesBase = 0x73, rangesBase = 0x74
  }

  private typealias Entry = [Attribute: DWARFValue]

  /// The value of `DW_FORM_implicit_const`, whose constant stands in the abbreviation and not in the entry.
  private static let implicitConstant: Int = 0x21

  private let file: CodeFile
  /// A reader at the start of the unit, from which references to other entries count.
  private let start: DWARFReader
  private let version: Int
  private let rangeLists: DWARFReader
  private var addresses: DWARFReader
  private var body: DWARFReader
  private var abbreviations: [Int: [(attribute: Attribute?, value: DWARFValue)]] = [:]
  private var root: Entry = [:]

  init?(_ units: inout DWARFReader, in file: CodeFile) {
    (self.file, start) = (file, units)
    body = units.take(units.fixed(4))
    version = body.fixed(2)
    guard (2...5).contains(version) else { return nil }
    rangeLists = file.reader(of: version == 5 ? ".debug_rnglists" : ".debug_ranges")
    addresses = file.reader(of: ".debug_addr")
    if version == 5 { body.take(2) }
    var table: DWARFReader = file.reader(of: ".debug_abbrev").skipping(body.fixed(4))
    if version < 5 { body.take(1) }
    while case let code = table.number(), code != 0 {
      // Its tag, and whether it has children.
      _ = (table.number(), table.byte())
      while case let (name, form) = (table.number(), table.number()), name != 0 {
        let constant: Int = form == Self.implicitConstant ? table.number(signed: true) : 0
        abbreviations[code, default: []].append(
          (Attribute(rawValue: name), DWARFValue(form: form, number: constant)))
      }
    }
    var first: DWARFReader = body
    root = entry(&first)
    addresses.take(root[.addressesBase]?.number ?? 0)
  }

  /// The inlined functions that cover an address, each with the source line of its call, the outermost first.
  func inlinedCalls(at address: Int) -> [CodeFile.SourceFrame] {
    guard covers(address, root) else { return [] }
    var lines: DWARFReader = file.reader(of: ".debug_line").skipping(
      root[.lineTable]?.number ?? .max)
    let table: LineTable? = LineTable(&lines)
    var (reader, calls): (DWARFReader, [CodeFile.SourceFrame]) = (body, [])
    while !reader.isEmpty {
      let call: Entry = entry(&reader)
      guard let line = call[.callLine], covers(address, call) else { continue }
      var row: LineTable.Row = LineTable.Row()
      (row.file, row.line) = (call[.callFile]?.number ?? 0, line.number)
      calls.append((name(of: call), table?.source(of: row, in: file)))
    }
    return calls
  }

  private func entry(_ reader: inout DWARFReader) -> Entry {
    var entry: Entry = [:]
    for (attribute, given) in abbreviations[reader.number()] ?? [] {
      let value: DWARFValue =
        given.form == Self.implicitConstant ? given : reader.value(of: given.form)
      if let attribute { entry[attribute] = value }
    }
    return entry
  }

  /// The name of an inlined function; empty if that stands in another unit, as after link-time optimisation.
  private func name(of call: Entry) -> String {
    var (strings, current): (DWARFStrings, Entry) = (DWARFStrings(of: file), call)
    strings.offsets.take(root[.stringsBase]?.number ?? 0)
    for _ in 0..<4 {
      if let name = current[.linkageName] ?? current[.name] { return strings.text(of: name) }
      guard let link = current[.origin] ?? current[.specification],
        (0x11...0x15).contains(link.form)
      else { break }
      var reader: DWARFReader = start.skipping(link.number)
      current = entry(&reader)
    }
    return ""
  }

  private func lowAddress(of entry: Entry) -> Int {
    entry[.low].map { $0.form == 1 ? $0.number : addresses.element($0.number, size: 8) } ?? 0
  }

  private func covers(_ address: Int, _ entry: Entry) -> Bool {
    var spans: [(Int, Int)] = entry[.ranges].map(version == 5 ? rangeList : rangePairs) ?? []
    if let high = entry[.high], case let low = lowAddress(of: entry) {
      spans.append((low, high.form == 1 ? high.number : low &+ high.number))
    }
    return spans.contains { 0 < $0 && $0 <= address && address < $1 }
  }

  private func rangePairs(at value: DWARFValue) -> [(Int, Int)] {
    var reader: DWARFReader = rangeLists.skipping(value.number)
    var (base, spans): (Int, [(Int, Int)]) = (lowAddress(of: root), [])
    while case let (low, high) = (reader.fixed(8), reader.fixed(8)), low | high != 0 {
      if low == -1 { base = high } else { spans.append((base &+ low, base &+ high)) }
    }
    return spans
  }

  private func rangeList(at value: DWARFValue) -> [(Int, Int)] {
    let index: DWARFReader = rangeLists.skipping(root[.rangesBase]?.number ?? 0)
    var reader: DWARFReader =
      value.form == 0x23
      ? index.skipping(index.element(value.number, size: 4)) : rangeLists.skipping(value.number)
    var (base, spans): (Int, [(Int, Int)]) = (lowAddress(of: root), [])
    // The kinds of `DW_RLE` below 4 have indices in place of addresses.
    while case let kind = reader.byte(), kind != 0 {
      func address() -> Int {
        kind < 4 ? addresses.element(reader.number(), size: 8) : reader.fixed(8)
      }
      switch kind {
      case 1, 5: base = address()
      case 2, 6: spans.append((address(), address()))
      case 4: spans.append((base &+ reader.number(), base &+ reader.number()))
      default:
        let low: Int = address()
        spans.append((low, low &+ reader.number()))
      }
    }
    return spans
  }
}
#endif
