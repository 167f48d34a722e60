#if os(Linux)
extension CodeFile {
  /// A function, by the offset of its first instruction.
  package struct Symbol {
    package let name: String
    package let offset: Int
  }

  /// Where its section headers begin, and how many there are.
  var sectionTable: (offset: Int, count: Int) {
    (number(Int.self, at: 0x28), number(UInt16.self, at: 0x3c))
  }

  /// The functions that it defines in `.symtab` and `.dynsym`.
  package var symbols: [Symbol] { symbols(placedIn: self) }

  /// The offset of a function in `.symtab`; a file that lacks its name costs only a search of the names.
  func function(named name: String) -> Int? {
    let wanted: [UInt8] = Array(name.utf8) + [0]
    let places: [Int] = section(named: ".strtab").map { occurrences(of: wanted, in: $0) } ?? []
    guard !places.isEmpty else { return nil }
    return mapSymbols { places.contains($1) ? offset(of: number(Int.self, at: $0 + 8)) : nil }.first
  }

  /// The address of a function or variable that it exports.
  package func address(ofExport name: String) -> Int? {
    let wanted: [UInt8] = Array(name.utf8) + [0]
    let places: [Int] = section(named: ".dynstr").map { occurrences(of: wanted, in: $0) } ?? []
    return mapSymbols { places.contains($1) ? number(Int.self, at: $0 + 8) : nil }.first
  }

  /// Whether it checks a hash of its own code, as a library in FIPS mode does, and would abort at any change.
  package var checksItself: Bool {
    !occurrences(of: Array("FIPS integrity test".utf8), in: bytes.indices).isEmpty
  }

  /// The path at which a distribution's debug package puts this file's symbols; nil without a build ID.
  package var debugPath: String? {
    guard let note = sectionAddress(named: ".note.gnu.build-id").flatMap(offset) else { return nil }
    let digits: [Substring] = (0..<min(64, number(UInt32.self, at: note + 4))).map {
      String(256 + number(UInt8.self, at: note + 16 + $0), radix: 16).dropFirst()
    }
    return digits.first.map {
      "/usr/lib/debug/.build-id/\($0)/\(digits.dropFirst().joined()).debug"
    }
  }

  package func sectionAddress(named name: String) -> Int? {
    sectionHeader(named: name).map { number(Int.self, at: $0 &+ 16) }
  }

  /// The offsets of a section; nil if it is absent or compressed.
  func section(named name: String) -> Range<Int>? {
    guard let header = sectionHeader(named: name), number(Int.self, at: header &+ 8) & 0x800 == 0
    else { return nil }
    return section(describedAt: header)
  }

  /// The offsets of its sections of instructions; a segment of code may hold constants too.
  var codeSections: [Range<Int>] {
    (0..<sectionTable.count).map { sectionTable.offset &+ 64 * $0 }
      .filter { number(Int.self, at: $0 &+ 8) & 4 != 0 }.compactMap(section(describedAt:))
  }

  private func section(describedAt header: Int) -> Range<Int>? {
    let (start, size) = (number(Int.self, at: header &+ 24), number(Int.self, at: header &+ 32))
    let fits: Bool = bytes.indices.contains(start) && (0...bytes.count - start).contains(size)
    return fits ? start..<start + size : nil
  }

  private func sectionHeader(named name: String) -> Int? {
    let names: Int = number(
      Int.self, at: sectionTable.offset &+ 64 * number(UInt16.self, at: 0x3e) &+ 24)
    return (0..<sectionTable.count).map { sectionTable.offset &+ 64 * $0 }
      .first { text(at: names &+ number(UInt32.self, at: $0)) == name }
  }

  /// The functions in this file's symbol tables, with their offsets in `code`, which differs if this is a debug file.
  package func symbols(placedIn code: CodeFile) -> [Symbol] {
    mapSymbols { entry, name in
      guard number(UInt8.self, at: entry + 4) & 15 == 2,
        let offset = code.offset(of: number(Int.self, at: entry + 8))
      else { return nil }
      return Symbol(name: text(at: name), offset: offset)
    }
  }

  /// All names of the function or variable that contains an address, each with the address's offset in it.
  package func names(around address: Int) -> [(name: String, distance: Int)] {
    mapSymbols { entry, name in
      let distance: Int = address &- number(Int.self, at: entry + 8)
      guard distance >= 0, distance < number(Int.self, at: entry + 16),
        number(UInt8.self, at: entry + 4) & 15 <= 2
      else { return nil }
      return (text(at: name), distance)
    }
  }

  /// Collects what `read` returns for each defined symbol, given the file offsets of the symbol's entry and of its
  /// name.
  private func mapSymbols<Value>(_ read: (Int, Int) -> Value?) -> [Value] {
    let header = { (place: Int) -> Int in sectionTable.offset &+ 64 * place }
    let tables: [Int] = (0..<sectionTable.count).map(header).filter {
      [2, 11].contains(number(UInt32.self, at: $0 &+ 4))
    }
    return tables.flatMap { table -> [Value] in
      let names: Int = number(Int.self, at: header(number(UInt32.self, at: table + 40)) &+ 24)
      let (start, size) = (number(Int.self, at: table + 24), number(Int.self, at: table + 32))
      guard bytes.indices.contains(start), (0...bytes.count - start).contains(size) else {
        return []
      }
      return stride(from: start, to: start + size, by: 24).compactMap { entry in
        guard number(UInt16.self, at: entry + 6) != 0 else { return nil }
        return read(entry, names &+ number(UInt32.self, at: entry))
      }
    }
  }

  /// The C string at an offset; empty outside the file.
  package func text(at offset: Int) -> String {
    guard bytes.indices.contains(offset) else { return "" }
    return String(decoding: bytes[offset...].prefix(4_096).prefix { $0 != 0 }, as: UTF8.self)
  }
}
#endif
