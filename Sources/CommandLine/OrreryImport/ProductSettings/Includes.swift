import OrreryBase
import OrreryPlatform
package import Text

/// Finds and reads the files that configuration files include.
///
/// A path is relative to the file in which it stands. One that exists only on the user's servers, such as
/// `/etc/postgresql/extra.conf`, is served by the listed file of the same name.
package struct Includes {
  package typealias FileReader = ProductScenario.FileReader

  /// PostgreSQL's limit on the nesting of includes, which serves the other formats too.
  private static let mostLevels: Int = 10
  /// The most files that are included, since a few files that include each other many times multiply.
  private static let mostFiles: Int = 1_000

  private let listed: [SourceText]
  /// The normalized paths of the files that have been included.
  private var included: [String] = []
  /// The optional includes that name nothing on this machine, although they may on the user's servers.
  private(set) var skipped: [ProductValue] = []

  /// Prepares to follow includes; `listed` has the files that the user has named.
  package init(among listed: [SourceText]) { self.listed = listed }

  func hasIncluded(_ path: String) -> Bool { included.contains(Self.identity(of: path)) }

  /// Returns those of the files `names` that exist; it is an error if none does, unless the include is optional.
  ///
  /// `chain` has the paths of the files that have led to `directive`, its own last.
  mutating func files(
    _ names: [String], of directive: ProductValue, isOptional: Bool, below chain: [String],
    reading read: FileReader
  ) throws(ScenarioError) -> [SourceText] {
    let paths: [String] = try names.map { (name) throws(ScenarioError) in
      try Self.path(of: name, in: directive)
    }
    var files: [SourceText] = []
    for path in paths where FileManager.default.fileExists(atPath: path) {
      files.append(try read(path, directive))
    }
    if files.isEmpty {
      files = standIns(below: chain).filter { names.map(\.fileName).contains($0.file.fileName) }
    }
    if files.isEmpty { try miss(paths[0], of: directive, isOptional: isOptional) }
    return try admit(files, of: directive, below: chain)
  }

  /// Returns the files of a folder whose names match a shell pattern, in the order of their names' bytes.
  mutating func files(
    matching pattern: String, in folder: String, of directive: ProductValue, isOptional: Bool,
    below chain: [String], reading read: FileReader
  ) throws(ScenarioError) -> [SourceText] {
    let path: String = try Self.path(of: folder, in: directive)
    var files: [SourceText] = []
    if let paths = Self.paths(matching: pattern, in: path) {
      for path in paths { files.append(try read(path, directive)) }
    } else {
      files = standIns(below: chain).filter {
        $0.file.folderPrefix.fileName == folder.fileName && Self.matches($0.file.fileName, pattern)
      }
      .sorted { $0.file.fileName.utf8.lexicographicallyPrecedes($1.file.fileName.utf8) }
      if files.isEmpty { try miss(path, of: directive, isOptional: isOptional) }
    }
    return try admit(files, of: directive, below: chain)
  }

  /// Refuses an include that leads nowhere, or notes it if it is optional.
  mutating func miss(_ place: String, of directive: ProductValue, isOptional: Bool)
    throws(ScenarioError)
  {
    guard isOptional else {
      throw directive.failure(
        "names \(place), which is not found",
        hint: "put it there, or list your copy of it, under the same name, among the files")
    }
    skipped.append(directive.renamed(directive.name, meaning: place))
  }

  /// Returns the paths of a folder's files that match a pattern, in order; nil if the folder cannot be read.
  static func paths(matching pattern: String, in folder: String) -> [String]? {
    let prefix: String = folder.isEmpty || folder.hasSuffix("/") ? folder : folder + "/"
    return (try? FileManager.default.contentsOfDirectory(atPath: prefix + "."))?
      .filter { matches($0, pattern) }.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
      .map { prefix + $0 }.filter { !UserPath.isFolder($0) }
  }

  private static func matches(_ name: String, _ pattern: String) -> Bool {
    fnmatch(pattern, name, FNM_PERIOD) == 0
  }

  static func path(of name: String, in directive: ProductValue) throws(ScenarioError)
    -> String
  {
    guard !name.allSatisfy(\.isWhitespace) else { throw directive.failure("names nothing") }
    let folder: String = name.hasPrefix("/") ? "" : directive.span.origin?.file.folderPrefix ?? ""
    return folder + name.trimmingPrefix("./")
  }

  static func identity(of path: String) -> String {
    (path.hasPrefix("/") ? path : FileManager.default.currentDirectoryPath + "/" + path)
      .normalizedPath
  }

  private func standIns(below chain: [String]) -> [SourceText] {
    listed.filter { !chain.contains($0.file) }
  }

  private mutating func admit(
    _ files: [SourceText], of directive: ProductValue, below chain: [String]
  ) throws(ScenarioError) -> [SourceText] {
    for file in files {
      let own: String = Self.identity(of: file.file)
      if let start = chain.firstIndex(where: { Self.identity(of: $0) == own }) {
        throw directive.failure(
          "leads in a circle: \((chain[start...] + [file.file]).joined(separator: ", "))")
      }
      guard chain.count <= Self.mostLevels else {
        throw directive.failure("is nested in more than \(Self.mostLevels) includes")
      }
      guard included.count < Self.mostFiles else {
        throw directive.failure("brings the included files to more than \(Self.mostFiles)")
      }
      included.append(own)
    }
    return files
  }
}
