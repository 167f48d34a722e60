/// Reads the fields of HotSpot's C++ objects by name, through the tables that libjvm.so exports for debuggers.
///
/// A name that this version lacks throws like memory that cannot be read, since both end a walk.
struct HotSpotTables {
  struct Unreadable: Error {}

  static let wordBytes: Int = 8
  /// A table has about a thousand rows.
  private static let mostRows: Int = 8192
  /// Longer than any name that is looked up.
  private static let mostNameBytes: Int = 64
  /// More than the debug information of any method, and little enough to allocate for a wrong length.
  private static let mostBytes: Int = 1 << 22

  let memory: ProcessMemory
  /// The release, such as 17.
  private(set) var version: Int = 0
  /// The offsets of fields, the addresses of static fields, the sizes of types and the values of constants.
  private var entries: [String: Int] = [:]

  init(in memory: ProcessMemory) throws {
    self.memory = memory
    let fields: [String] = ["TypeName", "FieldName", "IsStatic", "Address", "Offset"]
    for row: [Int] in try rows(of: "gHotSpotVMStruct", columns: fields) {
      let name: String = try text(at: word(at: row[0])) + "::" + text(at: word(at: row[1]))
      entries[name] = try word(at: number(Int32.self, at: row[2]) == 0 ? row[4] : row[3])
    }
    for row: [Int] in try rows(of: "gHotSpotVMType", columns: ["TypeName", "Size"]) {
      entries[try text(at: word(at: row[0]))] = try word(at: row[1])
    }
    for row: [Int] in try rows(of: "gHotSpotVMIntConstant", columns: ["Name", "Value"]) {
      entries[try text(at: word(at: row[0]))] = try number(Int32.self, at: row[1])
    }
    version = try int("Abstract_VM_Version::_vm_major_version")
  }

  static func known<Value>(_ value: Value?) throws -> Value {
    guard let value: Value else { throw Unreadable() }
    return value
  }

  /// What the tables say about a field, a type or a constant.
  func entry(_ name: String) throws -> Int { try Self.known(entries[name]) }

  /// A field of 64 bits; a static one has no object.
  func word(_ field: String, of object: Int = 0) throws -> Int {
    try word(at: object &+ entry(field))
  }

  /// A signed field of 32 bits; a static one has no object.
  func int(_ field: String, of object: Int = 0) throws -> Int {
    try number(Int32.self, at: object &+ entry(field))
  }

  /// An unsigned field of 16 bits.
  func short(_ field: String, of object: Int) throws -> Int {
    try number(UInt16.self, at: object &+ entry(field))
  }

  func word(at address: Int) throws -> Int { try number(Int.self, at: address) }

  func number<Value: FixedWidthInteger & BitwiseCopyable>(_ type: Value.Type, at address: Int)
    throws -> Int
  {
    try Self.known(memory.number(type, at: address))
  }

  func bytes(count: Int, at address: Int) throws -> [UInt8] {
    guard count > 0, count <= Self.mostBytes else { throw Unreadable() }
    return try Self.known(memory.bytes(count, address))
  }

  /// The beginning of a C string.
  func text(at address: Int) throws -> String {
    let start: [UInt8] = try bytes(count: Self.mostNameBytes, at: address)
    return String(decoding: start.prefix { $0 != 0 }, as: UTF8.self)
  }

  /// The addresses of some cells of each row; a null in the first column ends a table.
  private func rows(of table: String, columns: [String]) throws -> [[Int]] {
    func exported(_ name: String) throws -> Int {
      try word(at: Self.known(memory.symbol(table + name)))
    }
    let (start, stride): (Int, Int) = try (exported("s"), exported("EntryArrayStride"))
    let offsets: [Int] = try columns.map { try exported("Entry\($0)Offset") }
    var rows: [[Int]] = []
    for index: Int in 0..<Self.mostRows {
      let row: [Int] = offsets.map { start &+ index &* stride &+ $0 }
      guard try word(at: row[0]) != 0 else { return rows }
      rows.append(row)
    }
    throw Unreadable()
  }
}

extension [UInt8] {
  /// A number in a copy of a process's memory; nil unless all its bytes are there.
  func copiedNumber<Value: FixedWidthInteger & BitwiseCopyable>(_: Value.Type, at offset: Int)
    -> Int?
  {
    guard offset >= 0, offset <= count - MemoryLayout<Value>.size else { return nil }
    return withUnsafeBytes {
      Int(truncatingIfNeeded: $0.loadUnaligned(fromByteOffset: offset, as: Value.self))
    }
  }
}
