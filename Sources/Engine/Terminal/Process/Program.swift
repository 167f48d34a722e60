import OrreryPlatform
import Synchronization

/// What the program is called in hints, errors and help: commands that are printed can be typed.
package enum Program {
  private static let given = Mutex("orrery")

  /// The name of the program, which is that of its file.
  package static var name: String { given.withLock { $0 } }

  /// The folder in which the program lies, links followed.
  package static var folder: String {
    guard let file = realpath(OwnProcess.executable, nil) else { return "." }
    defer { free(file) }
    return String(cString: dirname(file))
  }

  /// Takes the name from the word by which the process was started; call once at start.
  package static func takeName(from word: String) {
    let name = word.withCString { path in
      String(cString: strrchr(path, Int32(UInt8(ascii: "/"))).map { UnsafePointer($0 + 1) } ?? path)
    }
    guard !name.isEmpty else { return }
    given.withLock { $0 = name }
  }
}
