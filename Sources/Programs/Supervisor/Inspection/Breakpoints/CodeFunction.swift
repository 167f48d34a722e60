#if os(Linux)
import OrreryLinux

/// A function of a program or library, at whose entry a breakpoint can be set.
///
/// `SiteTable` also uses it for an instruction inside a function.
struct CodeFunction: Hashable {
  /// The namespaces and names of functions that are not the program's own: the standard libraries of C++ and Rust, and
  /// what the linker adds.
  private static let standard: Set<String> = [
    "std", "core", "alloc", "frame_dummy", "register_tm_clones", "deregister_tm_clones",
  ]

  let name: String
  /// The function's package: Go's import path, the outermost namespace, or the file's name; nil for a language's
  /// runtime.
  let package: String?
  let offset: Int
  /// The first eight bytes of the function's code, from which the code is restored when a breakpoint is removed.
  let head: Int
  /// The path of the function's source file; empty except in Go programs.
  var source: String = ""
  var line: Int = 0

  /// Whether a name in a scenario refers to this function; the name may leave out packages and namespaces.
  func answers(to wanted: String) -> Bool {
    guard name.hasSuffix(wanted) else { return false }
    return name.dropLast(wanted.count).last.map("./:".contains) ?? true
  }
}

extension CodeFunction {
  /// Creates the function for an ELF symbol; `library` is the file's name, or nil for a part of a language's runtime.
  init(_ symbol: CodeFile.Symbol, in file: CodeFile, library: String?) {
    let path: [String] = Self.path(of: symbol.name)
    let isOwn: Bool = library != nil && !path[0].hasPrefix("_") && !Self.standard.contains(path[0])
    self.init(
      name: path.joined(separator: "::"),
      package: !isOwn ? nil : path.count > 1 ? path[0] : library,
      offset: symbol.offset, head: file.number(Int.self, at: symbol.offset))
  }

  /// The identifiers of a mangled name of C++ or Rust, up to its template arguments or its hash.
  static func path(of symbol: String) -> [String] {
    if symbol.hasPrefix("_R") { return rustPath(of: symbol) }
    guard symbol.hasPrefix("_Z") else { return [symbol] }
    var (rest, path): (Substring, [String]) = (symbol.dropFirst(2).drop(while: "NKL".contains), [])
    while case let digits = rest.prefix(while: \.isNumber), let count = Int(digits),
      path.isEmpty || symbol.hasPrefix("_ZN")
    {
      let word: Substring = rest.dropFirst(digits.count).prefix(count)
      rest = rest[word.endIndex...].without("L")
      if count == 17, word.hasPrefix("h"), word.dropFirst().allSatisfy(\.isHexDigit) { break }
      // Rust writes `<a::B as c::D>` as `_$LT$a..B$u20$as$u20$c..D$GT$`.
      path += word.without("_$LT$").prefix { $0 != "$" }.split(separator: ".").map(
        String.init)
    }
    return path.isEmpty ? [symbol] : path
  }

  /// The identifiers of a name in Rust's mangling scheme v0, including those of traits and type arguments.
  private static func rustPath(of symbol: String) -> [String] {
    var (rest, path): (Substring, [String]) = (symbol.dropFirst(2).prefix { $0 != "." }, [])
    while let tag = rest.first {
      let digits: Substring = tag == "0" ? rest.prefix(1) : rest.prefix(while: \.isNumber)
      guard let count = Int(digits) else {
        // A disambiguator and a back reference end with an underscore, and a namespace has one letter.
        rest = "sB".contains(tag) ? rest.drop { $0 != "_" } : rest.dropFirst(tag == "N" ? 2 : 1)
        continue
      }
      let word: Substring = rest.dropFirst(digits.count).without("_").prefix(count)
      rest = rest[word.endIndex...]
      if count > 0 { path.append(String(word)) }
    }
    return path.isEmpty ? [symbol] : path
  }
}

extension Substring {
  /// Drops a prefix of ASCII; `trimmingPrefix` would take most of the time of reading a large program's symbols.
  fileprivate func without(_ prefix: String) -> Substring {
    utf8.starts(with: prefix.utf8) ? Substring(utf8.dropFirst(prefix.utf8.count)) : self
  }
}
#endif
