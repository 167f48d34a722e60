#if os(Linux)
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The functions of one file, from Go's table, its ELF symbols, or its debug file.
final class FunctionTable: Sendable {
  /// Interpreters and the libraries of languages, by their names without versions.
  ///
  /// Their functions say nothing about the program, and some of them copy or check their own code.
  private static let runtimes: Set<Substring> = Set(
    """
    bash beam busybox dash dotnet java ld node perl php python ruby libc libclrjit libcoreclr libcrypto libdl \
    libffi libgcc libjava libjemalloc libjimage libjli libjvm libm libnet libnio libnode libperl libpthread \
    libpython libresolv librt libruby libssl libstdc libz libzip
    """.split(separator: " "))
  private static let known: Mutex<[FileIdentity: FunctionTable]> = Mutex([:])
  /// A program that is copied to each node is another file in each run.
  private static let distinct: Mutex<[FunctionTable]> = Mutex([])

  let name: String
  let isGo: Bool
  let functions: [CodeFunction]
  /// The functions of the program itself, one for each entry, and the operations that take a lock.
  let (own, locks): ([CodeFunction], [CodeFunction])
  let byOffset: [Int: CodeFunction]

  /// Nil unless it is an ELF file.
  static func of(_ file: Descriptor, isProgram: Bool) -> FunctionTable? {
    let identity = FileIdentity(file.status)
    if let table = known.withLock({ $0[identity] }) { return table }
    let name = String(file.path?.split(separator: "/").last ?? "")
    guard let new = CodeFile.reading(file, work: { Self($0, named: name, isProgram: isProgram) })
    else { return nil }
    let table: FunctionTable = distinct.withLock { all in
      if let same = all.first(where: { $0.functions == new.functions }) { return same }
      all.append(new)
      return new
    }
    known.withLock { $0[identity] = table }
    return table
  }

  private init(_ file: CodeFile, named name: String, isProgram: Bool) {
    var all: [CodeFunction] = GoFunctions.all(in: file)
    (self.name, isGo) = (name, !all.isEmpty)
    if !isGo, !file.checksItself { all = Self.symbols(of: file, named: name, isProgram: isProgram) }
    let code: [Range<Int>] = file.code
    functions = all.filter { function in
      BreakpointCode.canStep(over: function.head) && code.contains { $0.contains(function.offset) }
    }
    byOffset = Dictionary(functions.map { ($0.offset, $0) }) { $0.package == nil ? $1 : $0 }
    own = byOffset.values.filter { $0.package != nil }.sorted { $0.offset < $1.offset }
    locks = functions.filter(\.isLock)
  }

  /// A stripped library is taken for the system's; a stripped program counts if it exports much, as PostgreSQL does.
  private static func symbols(of file: CodeFile, named name: String, isProgram: Bool)
    -> [CodeFunction]
  {
    let isRuntime: Bool =
      runtimes.contains(name.prefix { $0.isLetter || !name.hasPrefix("l") && "_-".contains($0) })
      || name.contains(".cpython-")
    let debug: Descriptor? = isRuntime ? nil : file.debugPath.flatMap { .open($0, flags: O_RDONLY) }
    let symbols: [CodeFile.Symbol] =
      debug.flatMap { CodeFile.reading($0) { $0.symbols(placedIn: file) } } ?? file.symbols
    let isOwn: Bool =
      debug != nil || file.sectionAddress(named: ".symtab") != nil
      || isProgram && symbols.count > 200
    return symbols.map { CodeFunction($0, in: file, library: isOwn && !isRuntime ? name : nil) }
      + ((isOwn || isProgram) && !isRuntime ? exchanges(in: file) : [])
  }

  private static func exchanges(in file: CodeFile) -> [CodeFunction] {
    BreakpointCode.compareAndSwaps(in: file).map {
      CodeFunction(
        name: CodeFunction.exchange, package: nil, offset: $0, head: file.number(Int.self, at: $0))
    }
  }
}
#endif
