#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Makes Python's imports deterministic by serving a valid `.pyc` for each module, whatever the real `__pycache__`
/// holds.
///
/// Compiling a module leaves Python's heap in another state than loading it does, and so do two valid files for one
/// source. A run is therefore the same everywhere only if Python always loads, and always the same bytes. The
/// exceptions are modules whose compilation has effects: a warning, or the work of an import hook.
struct BytecodeCalls: ServerCallHandler {
  /// The names of the cache folders that Python and pytest leave in a project when they run outside Orrery.
  ///
  /// Simulated nodes get no copy of them, and do not see them in directory listings.
  static let leftovers: [String] = ["__pycache__", ".pytest_cache"]
  static let largestSource: Int = 64 << 20

  /// The parts of a path such as `app/__pycache__/shop.cpython-311.opt-1.pyc`.
  private struct Name {
    let source: String
    /// The end of a `.pyc` file's name, such as `.cpython-311.opt-1.pyc`.
    let suffix: String
    /// What follows the Python version in a `.pyc` file's name, such as `.opt-1.pyc`.
    let variant: Substring

    var isOfPytest: Bool { variant.hasPrefix("-pytest-") }
    /// Whether this is the name of a `.pyc` that Python or pytest writes; other import hooks use other endings.
    var isKnown: Bool { isOfPytest || [".pyc", ".opt-1.pyc", ".opt-2.pyc"].contains(variant) }

    /// Parses the path of a `.pyc` in `__pycache__`; nil for any other path, and before Python 3.7.
    init?(_ path: String) {
      let (cache, tag): (String, String) = ("__pycache__", ".cpython-3")
      guard path.hasSuffix(".pyc"), case let folder = FileTree.folder(of: path),
        folder == cache || folder.hasSuffix("/" + cache),
        case let name = path.dropFirst(folder.count + 1),
        let start = name.indices.last(where: { name[$0] == "." && name[$0...].hasPrefix(tag) }),
        case let version = name[start...].dropFirst(tag.count).prefix(while: \.isNumber),
        Int(version) ?? 0 >= 7
      else { return nil }
      source = "\(folder.dropLast(cache.count))\(name[..<start]).py"
      (suffix, variant) = (String(name[start...]), name[version.endIndex...])
    }
  }

  let call: CallContext

  /// Handles an `open` of a `.pyc` for reading by substituting bytecode that Orrery has compiled; nil if the real file
  /// will do.
  ///
  /// `address` is where the path string lies in the program's memory.
  func open(_ path: Location, at address: Int, flags: Int32) -> Treatment? {
    guard let text = path.text else { return nil }
    if text.hasSuffix(".py"),
      let real = path.follows
        ? path.resolved : kernel.view.resolve(path.whole, follows: true, in: call)
    {
      kernel.bytecode.hooks.search(fileAt: real, in: kernel.view)
    }
    guard let name = Name(text) else { return nil }
    kernel.bytecode.noteImport(of: name.source)
    let location: Location = Location(name.source, from: path.descriptor, follows: true, in: call)
    guard let source = location.file, let real = location.resolved, source.status.isRegular,
      source.status.st_size <= Self.largestSource
    else { return nil }
    let time: timespec = FileAttributes.parts(
      of: AttributeCalls(call).attributes(of: source).modified)
    let stamp: [UInt8] = [time.tv_sec, source.status.st_size]
      .map { UInt32(truncatingIfNeeded: $0) }.withUnsafeBytes { Array($0) }
    kernel.bytecode.hooks.search(fileAt: real, in: kernel.view)
    if !name.isOfPytest, path.file.map(isLeftover) == false, isValid(path, for: stamp) {
      return nil
    }
    // A module that a test has just written is used once, and the test may look for what Python does with it.
    if NodeLayout.temporaryFolders.contains(where: real.isPath), source.isMadeByRun { return nil }
    guard name.isKnown, !isHooked(name) || isPrecompiled(path, from: real, with: stamp) else {
      return withholding(path)
    }
    guard let bytes = kernel.view.reading(real)?.bytes(at: 0, count: source.status.st_size),
      var code = kernel.bytecode.bytecode(of: bytes, at: name.source, suffix: name.suffix, in: call)
    else { return nil }
    guard !code.isEmpty else { return .failure(ENOENT) }
    let hasWarned: Bool = code[8] != 0
    if hasWarned, !isPrecompiled(path, from: real, with: stamp) { return withholding(path) }
    code.replaceSubrange(8..<16, with: stamp)
    // The end of the path serves as an empty name, and 1 is `MFD_CLOEXEC`.
    let arguments: [Int: Int] = [
      0: address + FileName.bytes(of: text).count - 1, 1: flags & O_CLOEXEC == 0 ? 0 : 1,
    ]
    return Treatment.rewrite(call: .createMemoryFile, arguments: arguments).onSuccess { [code] in
      _ = (try? process.copy(of: Int32($0)))?.put(code, at: 0)
    }
  }

  /// Fails the `open` of a `.pyc` left over from outside Orrery with `ENOENT`, so that Python compiles as in a fresh
  /// checkout.
  ///
  /// It is for modules for which Orrery supplies no bytecode. The result is nil for any other file.
  private func withholding(_ path: Location) -> Treatment? {
    path.file.map(isLeftover) == true ? .failure(ENOENT) : nil
  }

  /// Whether the program may have an import hook that would compile a module differently.
  private func isHooked(_ name: Name) -> Bool {
    guard !name.isOfPytest else { return kernel.bytecode.hooks.hasAssertionHook }
    kernel.bytecode.hooks.searchCommand(of: call)
    return kernel.bytecode.hooks.hasLoader
  }

  /// Whether a Python module was compiled when it was installed, so that no import compiles it outside Orrery either.
  ///
  /// `stamp` is the source's modification time and size, encoded as in the header of a `.pyc`.
  private func isPrecompiled(_ path: Location, from source: String, with stamp: [UInt8]) -> Bool {
    ImportHooks.isOfStandardLibrary(source)
      || ImportHooks.isOfPackage(source) && isValid(path, for: stamp)
  }

  /// Whether a `.pyc` exists, and is hash-based or matches its source.
  ///
  /// `stamp` is the source's modification time and size, encoded as in the header of a `.pyc`.
  private func isValid(_ path: Location, for stamp: [UInt8]) -> Bool {
    guard let head = path.resolved.flatMap(kernel.view.reading)?.bytes(at: 0, count: 16),
      head.count == 16
    else { return false }
    return head[4] != 0 || Array(head[8...]) == stamp
  }

  /// Whether a Python cache file may be left over from a run outside Orrery.
  ///
  /// Files made in this run are not, nor are those that came with a package in a container image or in `/usr`.
  private func isLeftover(_ file: Location.File) -> Bool {
    guard let path = file.location.resolved else { return false }
    let isOfPackage: Bool =
      (host.container != nil || path.isPath(within: "/usr"))
      && !path.isPath(within: NodePaths.scenario) && !host.layout.isInWorkspace(path)
    return !isOfPackage && !file.isMadeByRun
  }

  /// Whether a directory listing leaves out an entry, as it does Python's caches from runs outside Orrery.
  func hides(_ name: String, in folder: @autoclosure () -> String) -> Bool {
    Self.leftovers.contains(name)
      && Location("\(folder())/\(name)", follows: false, in: call).file.map(isLeftover) == true
  }

  /// Empties a folder of the node's writable overlay if it holds only Python caches that directory listings hide.
  ///
  /// The program sees such a folder as empty, and so expects to be able to remove it.
  func clearIfOnlyHidden(_ path: Location) {
    guard let folder = path.layerPath, path.file?.status.isDirectory == true,
      case let names = FileTree.names(in: thread.real(folder)),
      names.allSatisfy({ hides($0, in: folder) })
    else { return }
    for name in names { FileTree.remove(thread.real("\(folder)/\(name)")) }
  }
}
#endif
