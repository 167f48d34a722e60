/// Names a place in the bytecode of a Java method.
///
/// HotSpot's `Method` points to a `ConstMethod`, which is a header, the bytecode and then the line table. Names are
/// indices into the class's constant pool, whose slots follow its header too.
struct HotSpotMethod {
  private static let runtimePackages: [String] = [
    "java/", "javax/", "jdk/", "sun/", "com/sun/", "scala/", "kotlin/", "clojure/",
  ]
  /// From this release on, the `ConstMethod` says whether a method is hidden, by a bit that no table has.
  private static let firstVersionWithConstFlags: Int = 21
  private static let hiddenFlag: Int = 1 << 12
  private static let lineTableFlag: Int = 1
  /// A step in a line table is one byte, with the line in its low bits, or this byte and two numbers.
  private static let longStep: Int = 0xFF
  private static let lineBits: Int = 3
  private static let lineMask: Int = (1 << lineBits) - 1

  private let jvm: HotSpotTables
  private let method: Int
  private let header: Int
  /// The address of the first bytecode.
  let code: Int

  init(at method: Int, in jvm: HotSpotTables) throws {
    (self.jvm, self.method) = (jvm, method)
    header = try jvm.word("Method::_constMethod", of: method)
    code = try header &+ jvm.entry("ConstMethod")
  }

  /// The whole `ConstMethod`.
  func contents() throws -> [UInt8] {
    let words: Int = try jvm.int("ConstMethod::_constMethod_size", of: header)
    return try jvm.bytes(count: words &* HotSpotTables.wordBytes, at: header)
  }

  /// The frame for an index into the bytecode; nil if the method is hidden or has no source.
  func frame(at index: Int) throws -> RuntimeFrame? {
    let isNew: Bool = jvm.version >= Self.firstVersionWithConstFlags
    let flags: Int = try jvm.short("ConstMethod::_flags" + (isNew ? "._flags" : ""), of: header)
    let hidden: Int =
      try isNew
      ? flags & Self.hiddenFlag
      : jvm.short("Method::_flags", of: method) & jvm.entry("Method::_hidden")
    guard hidden == 0, flags & Self.lineTableFlag != 0, let line: Int = try line(at: index) else {
      return nil
    }
    let pool: Int = try jvm.word("ConstMethod::_constants", of: header)
    let holder: Int = try jvm.word("ConstantPool::_pool_holder", of: pool)
    let file: Int =
      try (try? jvm.short("ConstantPool::_source_file_name_index", of: pool))
      ?? jvm.short("InstanceKlass::_source_file_name_index", of: holder)
    guard file != 0 else { return nil }
    let type: [UInt8] = try symbol(at: jvm.word("Klass::_name", of: holder))
    let name: [UInt8] = try symbol(jvm.short("ConstMethod::_name_index", of: header), in: pool)
    return RuntimeFrame(
      function: Self.lastPart(of: type) + "." + Self.lastPart(of: name),
      file: Self.lastPart(of: try symbol(file, in: pool)), line: line,
      owner: Self.runtimePackages.contains { type.starts(with: $0.utf8) } ? .runtime : .program)
  }

  /// The line of the closest entry at or before an index; the entries are in no order.
  private func line(at index: Int) throws -> Int? {
    let size: Int = try jvm.short("ConstMethod::_code_size", of: header)
    guard index >= 0, index < size else { throw HotSpotTables.Unreadable() }
    let table: ArraySlice<UInt8> = try contents().dropFirst(max(0, code &- header &+ size))
    var stream: HotSpotStream = HotSpotStream(of: table, version: jvm.version)
    var (start, line): (Int, Int) = (0, 0)
    var best: (start: Int, line: Int?) = (0, nil)
    while case let step:Int = try stream.byte(), step != 0 {
      start &+= step == Self.longStep ? try stream.signed() : step &>> Self.lineBits
      line &+= step == Self.longStep ? try stream.signed() : step & Self.lineMask
      if start == index { return line }
      if start < index, start >= best.start { best = (start, line) }
    }
    return best.line
  }

  private func symbol(_ index: Int, in pool: Int) throws -> [UInt8] {
    let slots: Int = try pool &+ jvm.entry("ConstantPool")
    return try symbol(at: jvm.word(at: slots &+ index &* HotSpotTables.wordBytes))
  }

  private func symbol(at address: Int) throws -> [UInt8] {
    try jvm.bytes(
      count: jvm.short("Symbol::_length", of: address), at: address &+ jvm.entry("Symbol::_body"))
  }

  private static func lastPart(of name: [UInt8]) -> String {
    String(decoding: name.split(separator: UInt8(ascii: "/")).last ?? [], as: UTF8.self)
  }
}
