#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform
import Synchronization

/// Supplies the compiled bytecode (`.pyc`) of the Python modules that a supervised program imports.
///
/// Bytecode depends only on the interpreter, the path and the source. It comes from this process's memory, from the
/// `ResultCache`, or else from a `PythonCompiler`.
final class BytecodeStore {
  private static let mostKeptBytes: Int = 64 << 20
  private static let kept: Mutex<(code: [String: [UInt8]], size: Int)> = Mutex(([:], 0))
  private static let interpreters: Mutex<[FileIdentity: String]> = Mutex([:])
  private static let script: UInt64 = checksum(
    of: Array(String(cString: orrery_compiler_script()).utf8))

  /// The detector of Python import hooks in the program, which change how modules are compiled and so rule out prepared
  /// bytecode.
  var hooks: ImportHooks = ImportHooks()
  /// The folders from which the program has imported packages, in which a compiler finds pytest and its dependencies.
  private var packageFolders: [String] = []
  /// The compiler processes, by interpreter and `.pyc` suffix; the value is nil for a compiler that has failed.
  private var compilers: [String: PythonCompiler?] = [:]

  /// Ends the running compiler processes; call it before this process forks.
  func stopCompilers() { compilers = compilers.filter { $0.value == nil } }

  /// Remembers the package folder of an imported source file; call it for each module that the program imports.
  func noteImport(of source: String) {
    guard source.hasSuffix("/__init__.py"), case let package = FileTree.folder(of: source),
      case let folder = FileTree.folder(of: package),
      folder.hasSuffix("-packages") || package.hasSuffix("/_pytest"),
      !packageFolders.contains(folder)
    else { return }
    packageFolders.append(folder)
  }

  /// Returns the `.pyc` of a Python source, without timestamps; it is empty if the source has an error.
  ///
  /// The result's ninth byte is 1 if the compiler has warned. `suffix` is the end of the `.pyc` file's name, from
  /// `.cpython` on. The result is nil if no compiler works, or if the calling process is not a `python` that existed
  /// before the run.
  func bytecode(of source: [UInt8], at path: String, suffix: String, in call: CallContext)
    -> [UInt8]?
  {
    guard let kind = Self.interpreter(of: call).map({ $0 + suffix }) else { return nil }
    let key: String = "\(kind) \(Self.script) \(source.count) \(Self.checksum(of: source)) \(path)"
    if let known = Self.kept.withLock({ $0.code[key] }) { return known }
    let entry: CacheEntry? = CacheEntry("pyc", key: key)
    var found: [UInt8]? = entry?.open()?.next()
    if found == nil {
      let compiler: PythonCompiler? =
        compilers[kind]
        ?? PythonCompiler(
          like: call.process.identifier, on: call.host, arguments: [suffix] + packageFolders)
      found = compiler?.compile(source, at: path)
      compilers[kind] = .some(found == nil ? nil : compiler)
      if let found { entry?.write { $0.append(found) } }
    }
    guard let found else { return nil }
    Self.kept.withLock { kept in
      if kept.size > Self.mostKeptBytes { kept = ([:], 0) }
      kept.code[key] = found
      kept.size += found.count
    }
    return found
  }

  private static func checksum(of bytes: [UInt8]) -> UInt64 {
    orrery_checksum_of(bytes, UInt(bytes.count))
  }

  /// Identifies the calling Python interpreter by the checksums of its executable and its `libpython`.
  ///
  /// It is nil for any other program, and for an executable that the run has made, since a compiler runs unsupervised.
  private static func interpreter(of call: CallContext) -> String? {
    guard let path = FileTree.link(at: "/proc/\(call.thread.identifier)/exe"),
      path.dropFirst(FileTree.folder(of: path).count).hasPrefix("/python"),
      let file = Location(path, follows: true, in: call).file, !file.isMadeByRun
    else { return nil }
    let identity: FileIdentity = FileIdentity(file.status)
    if let known = interpreters.withLock({ $0[identity] }) { return known }
    let libraries: [String] = ProcessFile("maps", of: call.thread.identifier)
      .mappings(onlyShared: false)
      .filter { $0.isExecutable && $0.path.utf8.contains("/libpython".utf8) }.map(\.path)
    let sums: [UInt64] = ([path] + libraries).map {
      orrery_checksum(FileName.bytes(of: call.thread.real($0)))
    }
    interpreters.withLock { $0[identity] = "\(sums)" }
    return "\(sums)"
  }
}
#endif
