#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Unwinds the stack of a goroutine by the tables of `pclntab`, which even a stripped program has.
struct GoStacks {
  /// What the tables say about one return address.
  private struct Place {
    /// Nil at the end of a stack.
    let size: Int?
    let frames: [RuntimeFrame]
  }

  private static let mostFrames: Int = 64
  /// These begin a stack or switch to another, so no return address lies above them.
  private static let roots: Set<String> = [
    "runtime.goexit", "runtime.mstart", "runtime.systemstack", "runtime.morestack", "runtime.mcall",
    "runtime.asmcgocall", "runtime.rt0_go",
  ]

  private let code: MappedCode
  private let part: Mapping
  private let (start, base): (Int, Int)
  private let trees: [Int]
  private var known: [Int: Place] = [:]

  /// Nil unless the thread is stopped in the code of a Go program.
  init?(of thread: TracedThread, in code: MappedCode) {
    guard let part = code.part(at: thread.registers.instruction),
      let (start, base, trees) = code.reading(part, work: Self.table)
    else { return nil }
    (self.code, self.part, self.start, self.base, self.trees) = (code, part, start, base, trees)
  }

  /// Nil before Go 1.18, whose tables have other layouts.
  private static func table(in file: CodeFile) -> (start: Int, base: Int, trees: [Int])? {
    guard let (table, base) = GoFunctions.find(in: file), table.width == 4 else { return nil }
    return (table.start, base, table.possibleTreeBases)
  }

  /// The innermost frame comes first.
  mutating func frames(of thread: TracedThread) -> [RuntimeFrame] {
    var (next, found): (StackFrame?, [RuntimeFrame]) = (StackFrame(thread.registers), [])
    for _ in 0..<Self.mostFrames {
      guard let frame = next, let place = known[frame.address] ?? place(at: frame.address) else {
        break
      }
      known[frame.address] = place
      found += place.frames
      next = place.size.flatMap { frame.caller(ofGoFrame: $0) { thread.read(Pointer($0)) } }
    }
    return found
  }

  private func place(at address: Int) -> Place? {
    guard part.addresses.contains(address) else { return nil }
    let offset: Int = address - part.addresses.lowerBound + part.offset
    return code.reading(part) { file in
      guard let table = GoFunctions(at: start, in: file),
        let (function, record) = table.function(at: offset, from: base)
      else { return nil }
      let distance: Int = offset - function.offset
      return Place(
        size: Self.roots.contains(function.name)
          ? nil : table.value(of: record &+ GoFunctions.Field.frameSizes, at: distance),
        frames: table.frames(of: function.name, record: record, at: distance, trees: trees))
    }
  }
}

extension GoFunctions {
  /// The sizes and offsets that Go 1.20 has changed.
  private struct Layout {
    /// Of a function's record, which the references to its further tables and then to its data follow.
    let recordSize: Int
    /// Of an entry in a tree of inlined calls, and the offsets in it.
    let (entrySize, name, parent, line): (Int, Int, Int, Int)

    static let old: Layout = Layout(recordSize: 36, entrySize: 20, name: 12, parent: 16, line: 8)
    static let new: Layout = Layout(recordSize: 40, entrySize: 16, name: 4, parent: 8, line: 12)
  }

  /// The runtime's `PCDATA_InlTreeIndex` and `FUNCDATA_InlTree`; each reference takes four bytes.
  private static let (treeIndexTable, treeData): (Int, Int) = (2, 3)
  /// The words of the runtime's `moduledata` of which one is `gofunc`, depending on the release.
  private static let treeWords: Range<Int> = 38..<46
  /// The version byte of the tables of Go 1.18 and 1.19; later ones have a further field in each record.
  private static let version118: Int = 0xf0

  /// The offsets from which the trees of inlined calls may count.
  ///
  /// `moduledata` begins with the addresses of the table and of its names, unless a linker has left them to the loader.
  fileprivate var possibleTreeBases: [Int] {
    guard let table = file.address(of: start), let names = file.address(of: names)
    else { return [] }
    let head: [UInt8] = [table, names].withUnsafeBytes(Array.init)
    return file.occurrences(of: head, in: file.bytes.indices).flatMap { module in
      Self.treeWords.compactMap { file.offset(of: file.number(Int.self, at: module + 8 * $0)) }
    }
  }

  private var isOld: Bool { file.number(UInt8.self, at: start) == Self.version118 }
  private var layout: Layout { isOld ? .old : .new }

  fileprivate func value(of table: Int, at distance: Int) -> Int {
    field(table) == 0 ? -1 : runs(at: table, through: distance).last?.value ?? -1
  }

  /// The calls that are inlined at an instruction, and then its own function; empty if they cannot be told apart.
  fileprivate func frames(of name: String, record: Int, at distance: Int, trees: [Int])
    -> [RuntimeFrame]
  {
    let (tables, count): (Int, Int) = (
      record &+ layout.recordSize, field(record &+ Field.tableCount)
    )
    let index = { (distance: Int) -> Int in
      count > Self.treeIndexTable ? value(of: tables &+ 4 * Self.treeIndexTable, at: distance) : -1
    }
    guard index(distance) >= 0 else { return [frame(name, record: record, at: distance)] }
    for base in trees {
      let tree: Int = base &+ field(tables &+ 4 * (count + Self.treeData))
      var (all, next): ([RuntimeFrame], Int) = ([], distance)
      // A call comes after its caller in the tree.
      while case let own = index(next), own >= 0,
        let (inlined, parent) = call(
          at: tree &+ own &* layout.entrySize, around: next, of: record), index(parent) < own
      {
        all.append(frame(inlined, record: record, at: next))
        next = parent
      }
      if index(next) < 0 { return all + [frame(name, record: record, at: next)] }
    }
    return []
  }

  /// The function of an entry in a tree, and where it is called; nil if the entry does not fit, as from a wrong base.
  private func call(at entry: Int, around distance: Int, of record: Int) -> (
    name: String, parent: Int
  )? {
    let (lines, parent): (Int, Int) = (record &+ Field.lines, field(entry &+ layout.parent))
    guard let name = name(at: field(entry &+ layout.name)), name.contains("."),
      runs(at: lines, through: parent).last?.end ?? 0 > parent
    else { return nil }
    // An old entry has the line of its call; a later one has three bytes of padding, and its function's first line.
    let fits: Bool =
      isOld
      ? field(entry &+ layout.line) == value(of: lines, at: parent)
      : field(entry) < 256
        && (1...max(1, value(of: lines, at: distance))).contains(field(entry &+ layout.line))
    return fits ? (name, parent) : nil
  }

  private func frame(_ name: String, record: Int, at distance: Int) -> RuntimeFrame {
    let path: String = path(value(of: record &+ Field.files, at: distance), of: record)
    let isOfModule: Bool = path.contains("@v") || path.contains("/vendor/")
    let isOwn: Bool = Self.ownPackage(of: name) != nil && path.hasSuffix(".go")
    return RuntimeFrame(
      function: String(name.dropFirst(name.prefix { $0 != "[" }.folderPrefix.count)),
      file: path.fileName, line: value(of: record &+ Field.lines, at: distance),
      owner: !isOwn ? .runtime : isOfModule ? .package : .program)
  }
}
#endif
