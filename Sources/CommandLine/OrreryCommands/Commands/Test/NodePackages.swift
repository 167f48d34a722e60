import OrreryImport
import OrreryLinux
import OrreryPlatform
import Text

/// Reads the `package.json` files of the JavaScript project in the current folder.
enum NodePackages {
  /// Returns one of the project's scripts.
  static func script(named name: String) -> String? {
    nearest("package.json").flatMap(document)?[["scripts", name]]?.scalar
  }

  /// The version of the project's Jest, or else of the one on `PATH`.
  static func versionOfJest() -> String? {
    let manifest: String? =
      nearest("node_modules/jest/package.json")
      ?? MachinePath.path(ofProgram: "jest").map { program in
        // The program is `bin/jest.js` in its package.
        let folder: [Substring] = MachineLinks.resolved(program).split(separator: "/").dropLast(2)
        return "/" + (folder + ["package.json"]).joined(separator: "/")
      }
    guard let package = manifest.flatMap(document),
      ["jest", "jest-cli"].contains(package[["name"]]?.scalar)
    else { return nil }
    return package[["version"]]?.scalar
  }

  /// The path of a file below the current folder, or else below the nearest folder above it that has it.
  private static func nearest(_ file: String) -> String? {
    let parts: [Substring] = FileManager.default.currentDirectoryPath.split(separator: "/")
    return (0...parts.count).reversed().lazy.map { count in
      "/" + (parts[..<count] + [file[...]]).joined(separator: "/")
    }.first(where: MachinePath.isFile)
  }

  private static func document(at path: String) -> JSON5Value? {
    FileManager.default.contents(atPath: path).flatMap {
      try? JSON5Parser.parse(SourceText(bytes: Array($0), file: path))
    }
  }
}
