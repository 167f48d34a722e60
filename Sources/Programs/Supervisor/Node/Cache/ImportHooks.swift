#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// Notices Python code that changes how modules are compiled, since prepared bytecode would bypass that code.
///
/// No system call shows which loader asks for a `.pyc`. So this searches the sources that a node's programs load, and
/// errs towards finding a hook, which only costs the time to compile.
struct ImportHooks {
  /// Whether the node's Python code seems to define an import loader that compiles modules in its own way, yet uses the
  /// standard `.pyc` file names.
  private(set) var hasLoader: Bool = false
  /// Whether a plugin of pytest wants to hear of passed assertions, for which pytest compiles tests differently.
  private(set) var hasAssertionHook: Bool = false
  /// The command lines that have been searched.
  private var commands: Set<[UInt8]> = []

  /// Whether a source's path is that of a package which pip or the system has installed.
  static func isOfPackage(_ path: String) -> Bool { path.hasBytes(of: "-packages/") }

  static func isOfStandardLibrary(_ path: String) -> Bool {
    !isOfPackage(path)
      && ["/lib/python3.", "/lib64/python3."].contains(where: path.hasBytes)
  }

  /// Searches the source at a resolved path of the node, unless it is part of Python or pytest.
  mutating func search(fileAt path: String, in view: FileView) {
    guard !Self.isOfStandardLibrary(path), !path.hasBytes(of: "/_pytest/"),
      let file = view.reading(path), file.status.st_size <= BytecodeCalls.largestSource
    else { return }
    search(file.bytes(at: 0, count: file.status.st_size), isOfPackage: Self.isOfPackage(path))
  }

  /// Searches the calling process's command line, for the code after `-c`, and the script that it names.
  mutating func searchCommand(of call: CallContext) {
    let line: [UInt8] = ProcessFile("cmdline", of: call.thread.identifier).bytes
    guard commands.insert(line).inserted else { return }
    search(line, isOfPackage: false)
    guard
      let script = line.split(separator: 0).dropFirst().first(where: { !$0.starts(with: "-".utf8) })
    else { return }
    let path: String = call.kernel.view.whole(FileName.text(of: script), for: call.thread)
    search(fileAt: path, in: call.kernel.view)
  }

  private mutating func search(_ source: [UInt8], isOfPackage: Bool) {
    let has = { (text: String) -> Bool in source.hasBytes(of: text) }
    if has("def pytest_assertion_pass") { hasAssertionHook = true }
    let compiles: Bool =
      has("source_to_code")
      && [
        "def source_to_code", "source_to_code =", "source_to_code=", "source_to_code\"",
        "source_to_code'",
      ]
      .contains(where: has)
    let rewritesSource: Bool =
      has("def get_data") && ["SourceFileLoader):", "SourceLoader):"].contains(where: has)
    // Packages such as typeguard give their bytecode other names, and are imported by many suites that never use them.
    if compiles || rewritesSource, !(isOfPackage && has("cache_from_source")) { hasLoader = true }
  }
}

extension String {
  /// Whether a text occurs in this one; the standard library's generic search takes microseconds for a path.
  func hasBytes(of text: String) -> Bool { Array(utf8).hasBytes(of: text) }
}

extension [UInt8] {
  fileprivate func hasBytes(of text: String) -> Bool {
    !isEmpty && orrery_find(self, UInt(count), text, UInt(text.utf8.count)) != nil
  }
}
#endif
