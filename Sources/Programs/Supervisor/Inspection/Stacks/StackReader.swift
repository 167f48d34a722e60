#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Unwinds the stacks of one process's threads into function names and source lines, and names its global variables.
final class StackReader {
  private static let mostFrames: Int = 64
  /// The prefixes of the names of functions that standard libraries and sanitizers link into a program, which stacks
  /// leave out.
  private static let foreignNames: [String] = [
    "_", "std::", "core::", "alloc::", "pthread_", "sem_", "start_thread", "do_futex_wait",
  ]
  private static let foreignSources: [String] = [
    "/usr/include/", "/include/c++/", "/include/x86_64-", "/include/aarch64-", "/rustc/",
    "/compiler-rt/",
    "/libsanitizer/",
  ]

  private let code: MappedCode
  /// The frames already looked up, by return address, since the threads of a pool have the same stacks.
  private var known: [Int: [ThreadPlace.Frame]] = [:]

  init(of thread: TracedThread) { code = MappedCode(of: thread) }

  /// The stack frames in the program's own code of a thread that is blocked in a system call, the innermost first.
  func frames(of thread: TracedThread) -> [ThreadPlace.Frame] {
    var (next, found): (StackFrame?, [ThreadPlace.Frame]) = (StackFrame(thread.registers), [])
    for _ in 0..<Self.mostFrames {
      guard let frame = next.take(), let part = code.part(at: frame.address),
        let descriptor = code.open(part)
      else { break }
      let offset: Int = frame.address - part.addresses.lowerBound + part.offset
      CodeFile.reading(descriptor) { file in
        next = frame.caller(at: offset, in: file) { thread.read(Pointer($0)) }
        guard known[frame.address] == nil, Self.isOwn(descriptor, at: part.path) else { return }
        known[frame.address] = file.sourceFrames(at: offset).compactMap(Self.ownFrame)
      }
      found += known[frame.address] ?? []
    }
    return found
  }

  /// The name of the global variable that contains an address, and the address's offset in it.
  func variable(at address: Int) -> (name: String, distance: Int)? {
    // The data of a file follow its code, and the last of them are anonymous memory.
    guard let part = code.parts.last(where: { $0.addresses.lowerBound <= address }),
      let descriptor = code.open(part)
    else { return nil }
    let names: [(name: String, distance: Int)]? = CodeFile.reading(descriptor) { file in
      part.bias(of: file).map { file.names(around: address &- $0) } ?? []
    }
    return names?.first.map { (Self.readable($0.name, local: "static"), $0.distance) }
  }

  private static func isOwn(_ file: Descriptor, at path: String) -> Bool {
    let isLibrary: Bool = path.contains(".so")
    guard !isLibrary || !["/usr/lib", "/lib"].contains(where: path.hasPrefix),
      let table = FunctionTable.of(file, isProgram: !isLibrary)
    else { return false }
    return !table.isGo && !table.own.isEmpty
  }

  static func ownFrame(_ frame: CodeFile.SourceFrame) -> ThreadPlace.Frame? {
    let name: String = readable(frame.name, local: "lambda")
    guard !name.isEmpty, !foreignNames.contains(where: name.hasPrefix),
      !foreignSources.contains(where: { frame.source?.path.contains($0) == true })
    else { return nil }
    return ThreadPlace.Frame(function: name, source: frame.source.map { "\($0.file):\($0.line)" })
  }

  /// Demangles a symbol and drops a compiler's suffix such as `.part.0`.
  ///
  /// A C++ entity that is declared inside a function is shown as that function's name, `::` and the placeholder
  /// `local`, such as `lambda` or `static`.
  private static func readable(_ symbol: String, local: String) -> String {
    if symbol.hasPrefix("_ZZ") {
      return readable("_Z" + symbol.dropFirst(2).drop { $0 == "Z" }, local: local) + "::" + local
    }
    let path: [String] = CodeFunction.path(of: symbol).filter {
      !$0.hasPrefix("_GLOBAL__N") && $0 != "_"
    }
    return String(path.joined(separator: "::").prefix { $0 != "." })
  }
}
#endif
