#if os(Linux)
import CSupervisor
import OrreryBase
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The functions of one executable or library, from Go's `pclntab`, its ELF symbols, or its debug file.
final class FunctionTable: Sendable {
  /// The interpreters and language libraries, by their file names without versions, whose functions do not count as the
  /// program's own.
  ///
  /// Their functions say nothing about the program, and some of them copy or check their own code.
  private static let runtimes: Set<Substring> = Set(
    """
    bash beam busybox dash dotnet java ld node perl php python ruby libc libclrjit libcoreclr libcrypto libdl \
    libffi libgcc libjava libjemalloc libjimage libjli libjvm libm libnet libnio libnode libperl libpthread \
    libpython libresolv librt libruby libssl libstdc libz libzip libasan liblsan libtsan libubsan \
    libdispatch
    """.split(separator: " "))
  /// How the names of Swift's runtime, Foundation and test libraries begin; their symbols are not even read.
  ///
  /// They have about 140,000 functions, whose search would take twenty times as long as a run of a small suite.
  private static let swiftLibraries: [String] = [
    "libswift", "libFoundation", "lib_Foundation", "libTesting.", "lib_Testing", "libXCTest.",
  ]
  /// A stripped program with more dynamic symbols than this exports its own functions, and not only a few.
  private static let mostSymbolsOfStripped: Int = 200
  private static let known: Mutex<[FileIdentity: FunctionTable]> = Mutex([:])
  /// The tables by file name and checksum, since a program that is copied to each node has another inode in each run.
  private static let distinct: Mutex<[String: FunctionTable]> = Mutex([:])

  let name: String
  let isGo: Bool
  let functions: [CodeFunction]
  /// The functions that belong to the program and not to a runtime or standard library, one for each entry address.
  let own: [CodeFunction]
  /// Whether the file's code is searched for preemption sites, the instructions at which threads can be delayed.
  ///
  /// Programs and libraries with symbols are searched, but no language runtime.
  let isSearched: Bool
  let runtime: ManagedRuntime?
  private let knownSites: Mutex<SiteTable?> = Mutex(nil)
  let byOffset: [Int: CodeFunction]

  /// Returns the cached or newly read table of a file; nil unless it is an ELF file.
  static func of(_ file: Descriptor, isProgram: Bool) -> FunctionTable? {
    let identity = FileIdentity(file.status)
    if let table = known.withLock({ $0[identity] }) { return table }
    let name = file.path?.fileName ?? ""
    let contents: String = "\(name) \(orrery_checksum("/proc/self/fd/\(file.number)"))"
    guard
      let table = distinct.withLock({ $0[contents] })
        ?? CodeFile.reading(file, work: { Self($0, named: name, isProgram: isProgram) })
    else { return nil }
    distinct.withLock { $0[contents] = table }
    known.withLock { $0[identity] = table }
    return table
  }

  private init(_ file: CodeFile, named name: String, isProgram: Bool) {
    var all: [CodeFunction] = GoFunctions.all(in: file)
    (self.name, isGo) = (name, !all.isEmpty)
    let stem: Substring = name.prefix { $0.isLetter || !name.hasPrefix("l") && "_-".contains($0) }
    let isRuntime: Bool = Self.runtimes.contains(stem) || name.contains(".cpython-")
    let isOfSwift: Bool = Self.swiftLibraries.contains(where: name.hasPrefix)
    let isOpen: Bool = !isGo && !isOfSwift && !file.checksItself
    runtime = isGo ? nil : ManagedRuntime(ofFile: stem)
    if isOpen, runtime?.isNode == true {
      // Its engine has 100,000 functions of C++, whose names would take longer to decode than a suite takes to run.
      all = file.symbols.filter { !$0.name.utf8.starts(with: "_Z".utf8) }
        .map { CodeFunction($0, in: file, library: nil) }
    } else if isOpen {
      all = Self.symbols(of: file, named: isRuntime ? nil : name, isProgram: isProgram)
    }
    let code: [Range<Int>] = file.code
    functions = all.filter { function in
      BreakpointCode.canStep(over: function.head) && code.contains { $0.contains(function.offset) }
    }
    byOffset = Dictionary(functions.map { ($0.offset, $0) }) { $0.package == nil ? $1 : $0 }
    own = byOffset.values.filter { $0.package != nil }.sorted { $0.offset < $1.offset }
    isSearched = isOpen && !isRuntime && (isProgram || !own.isEmpty)
  }

  /// The last function of a Go program that begins at or before an offset; Go lists its functions in that order.
  func goFunction(around offset: Int) -> CodeFunction? {
    var range: Range<Int> = functions.indices
    while !range.isEmpty {
      let middle: Int = range.lowerBound + range.count / 2
      range =
        functions[middle].offset <= offset
        ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    return functions[..<range.lowerBound].last
  }

  func sites(in file: Descriptor) -> SiteTable? {
    knownSites.withLock { known in
      known = known ?? CodeFile.reading(file) { SiteTable(of: self, in: $0, readFrom: file) }
      return known
    }
  }

  /// Reads a binary's functions from its symbols or its debug file.
  ///
  /// `name` is the binary's file name, or nil if it is part of a language runtime, whose functions are not the
  /// program's own. Nor are those of a stripped library. A stripped program's functions count as its own if it exports
  /// many, as PostgreSQL does.
  private static func symbols(of file: CodeFile, named name: String?, isProgram: Bool)
    -> [CodeFunction]
  {
    let debug: Descriptor? =
      name == nil ? nil : file.debugPath.flatMap { .open($0, flags: O_RDONLY) }
    let symbols: [CodeFile.Symbol] =
      debug.flatMap { CodeFile.reading($0) { $0.symbols(placedIn: file) } } ?? file.symbols
    let isOwn: Bool =
      debug != nil || file.sectionAddress(named: ".symtab") != nil
      || isProgram && symbols.count > mostSymbolsOfStripped
    return symbols.map { CodeFunction($0, in: file, library: isOwn ? name : nil) }
  }
}
#endif
