import Determinism
import OrreryBase
import OrreryImport
import OrreryPlatform
import Scenarios
import SystemKit
import Text

extension ScenarioFile {
  /// The largest configuration file that is read; `postgresql.conf` with all its comments has 31 kB.
  private static let mostSettingsBytes: Int = 1 << 20

  /// Translates the product settings of a file, and adds the files that they name to its bytes.
  static func translate(_ bytes: inout [UInt8], at path: String) throws(ScenarioError)
    -> ProductScenario
  {
    let source: SourceText = try SourceText(bytes: bytes, file: path)
    return try translate(
      JSON5Parser.parse(source), of: source, overrides: [], resolving: { $0 }, ignoring: [],
      addingFilesTo: &bytes)
  }

  /// Translates the product settings of a parsed scenario; the lines at the `ignored` positions count as empty.
  ///
  /// A path in the scenario is relative to the scenario, and one in an override to the working directory.
  static func translate(
    _ document: JSON5Value, of source: SourceText, overrides: [ScenarioSetting],
    resolving resolve: ScenarioReader.Resolve, ignoring ignored: [SourceSpan],
    addingFilesTo bytes: inout [UInt8]
  ) throws(ScenarioError) -> ProductScenario {
    let path: String = source.file
    let folder: String = path.folderPrefix
    return try ProductScenario(document, of: source, overrides: overrides, resolving: resolve) {
      (name, value) throws(ScenarioError) in
      let isBeside: Bool = value.span.origin?.file == path && !name.hasPrefix("/")
      let file: String = isBeside ? folder + name : name
      let content: [UInt8] = try settingsFile(at: file, namedBy: value)
      bytes += content
      let whole: SourceText = try SourceText(settings: content, file: file)
      let numbers: [Int] = ignored.filter { $0.origin?.file == file }.map(\.start.line)
      return whole.blanking(lines: numbers)
    }
  }

  static let settingsFileHint: String = "it must be a regular file of at most 1 MiB"

  /// Reads a file that a configuration file includes.
  static func includedFile(at path: String, by directive: ProductValue) throws(ScenarioError)
    -> SourceText
  {
    try SourceText(settings: settingsFile(at: path, namedBy: directive), file: path)
  }

  private static func settingsFile(at path: String, namedBy value: ProductValue)
    throws(ScenarioError) -> [UInt8]
  {
    guard let content = settingsFile(at: path) else {
      throw value.failure("names \(path), which cannot be read", hint: settingsFileHint)
    }
    return content
  }

  /// The content of a configuration file; nil for a device, a pipe or a file past the limit.
  static func settingsFile(at path: String) -> [UInt8]? {
    var status: stat = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
      status.st_size <= mostSettingsBytes
    else { return nil }
    return try? read(path)
  }
}
