import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The `PATH` that real servers get: the same string on every machine, which still finds what the user's `PATH` finds.
///
/// A shell tries each folder in turn and every try takes virtual time, so the user's own string would change a run. The
/// standard folders come after `/orrery/bin`, which has the programs that the user's `PATH` finds elsewhere.
enum SearchPath {
  static let ownFolder: String = "/orrery/bin"
  static let standardFolders: [String] = [
    "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin",
  ]
  static let text: String = ([ownFolder] + standardFolders).joined(separator: ":")

  private static let resolvedStandard: [String?] = standardFolders.map(resolved)

  /// Returns the canonical name of a system folder of programs, such as `/usr/bin` for `/bin` where that is a link; any
  /// other folder is unchanged.
  static func spelling(ofFolder folder: String) -> String {
    resolved(folder).flatMap(resolvedStandard.firstIndex).map { standardFolders[$0] } ?? folder
  }

  /// Returns a program's path with a system folder such as `/bin` replaced by its canonical name, such as `/usr/bin`
  /// where `/bin` links there.
  static func spelling(ofProgram path: String) -> String {
    path.parentFolder.map { spelling(ofFolder: $0) + path.dropFirst($0.count) } ?? path
  }

  /// The programs for which the user's `PATH` finds another file than the system folders (`/usr/bin` and so on) do,
  /// each with all its paths in `PATH` order.
  static func programsElsewhere() -> [(name: String, paths: [String])] {
    let written: [Substring] = UserEnvironment.value(of: "PATH")?.split(separator: ":") ?? []
    // A node has another working directory, and a `/run` of its own.
    let visible: [Substring] = written.filter { $0.hasPrefix("/") && !$0.hasPrefix("/run/") }
    let (own, standard) = (
      folders(byNameIn: visible.map(String.init)), folders(byNameIn: standardFolders)
    )
    return own.filter { $0.value.first != standard[$0.key]?.first }.sorted { $0.key < $1.key }
      .compactMap { name, folders in
        let files: [String] = folders.map { "\($0)/\(name)" }.filter(MachinePath.isFile)
        let programs: [String] = files.filter(MachinePath.isProgram)
        // A script may read a file on `PATH` that it cannot execute.
        return files.isEmpty ? nil : (name, programs.isEmpty ? files : programs)
      }
  }

  private static func folders(byNameIn folders: [String]) -> [String: [String]] {
    var (found, seen): ([String: [String]], [String]) = ([:], [])
    for folder in folders.map(spelling(ofFolder:)) where !seen.contains(folder) {
      seen.append(folder)
      for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        found[name, default: []].append(folder)
      }
    }
    return found
  }

  private static func resolved(_ path: String) -> String? {
    guard let text = realpath(path, nil) else { return nil }
    defer { free(text) }
    return String(cString: text)
  }
}
