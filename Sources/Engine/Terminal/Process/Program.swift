import OrreryPlatform
import Synchronization

/// The name and folder of the running executable; hints, errors and help use the name, so that printed commands can be
/// typed.
package enum Program {
  private static let given = Mutex("orrery")

  /// The file name under which the program was started.
  package static var name: String { given.withLock { $0 } }

  /// The folder that contains the executable, with symbolic links resolved.
  package static var folder: String {
    guard let file = realpath(OwnProcess.executable, nil) else { return "." }
    defer { free(file) }
    return String(cString: dirname(file))
  }

  /// Sets `name` to the last path component of `argv[0]`; call once at start.
  package static func takeName(from word: String) {
    let name = word.withCString { path in
      String(cString: strrchr(path, Int32(UInt8(ascii: "/"))).map { UnsafePointer($0 + 1) } ?? path)
    }
    guard !name.isEmpty else { return }
    given.withLock { $0 = name }
  }
}
