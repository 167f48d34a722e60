import Foundation
import Testing

/// The frozen copies of what a released commit shipped and wrote.
struct Release: Sendable, CustomStringConvertible {
  /// A run whose digest and verdict must not change.
  struct Run {
    let scenario: String
    let seed: String
    let digest: String
    let verdict: String
  }

  static let folder = Workbench.repository.appending(path: "Tests/Released")
  /// The release whose scenarios count `system.servers`.
  static let dc912e9 = Release(description: "dc912e9")
  static let b8dfd47 = Release(description: "b8dfd47")
  static let e9be9229 = Release(description: "e9be9229")
  static let v9a96c779 = Release(description: "9a96c779")
  static let ae69bd2b = Release(description: "ae69bd2b")
  static let v4f44580c = Release(description: "4f44580c")
  /// It has stored files and scenarios, but no recorded runs.
  static let v3d23df12 = Release(description: "3d23df12")

  /// The commit.
  let description: String

  /// The recorded runs; one that was wrong is as `corrections.txt` says.
  func runs() throws -> [Run] {
    let corrections = try Self.rows(of: "corrections.txt").filter { $0[0] == description }
      .map { Array($0.dropFirst()) }
    return try Self.rows(of: "\(self).tsv").map { row in
      let fields = corrections.first { $0[..<2] == row[..<2] } ?? row
      return Run(scenario: fields[0], seed: fields[1], digest: fields[2], verdict: fields[3])
    }
  }

  private static func rows(of file: String) throws -> [[String]] {
    try String(contentsOf: folder.appending(path: file), encoding: .utf8).split(separator: "\n")
      .map { $0.split(separator: "\t").map(String.init) }
  }

  /// A workbench with the scenarios of this release in place of today's, and with its stored files.
  func workbench() throws -> Workbench {
    let (workbench, manager) = (try Workbench(), FileManager.default)
    for path in ["Scenarios", Workbench.trace] {
      try manager.removeItem(at: workbench.folder.appending(path: path))
    }
    let archive = Self.folder.appending(path: "\(self).tar.gz")
    try manager.copyItem(at: archive, to: workbench.folder.appending(path: "release.tar.gz"))
    let tar = try workbench.orrery("tar -xzf release.tar.gz", by: URL(filePath: "/usr/bin/env"))
    try #require(tar.code == 0, "\(tar.errors)")
    for name in storedFiles {
      try manager.copyItem(
        at: Self.folder.appending(path: "\(self)/\(name)"),
        to: workbench.folder.appending(path: name.hasSuffix(".trace") ? "traces/\(name)" : name))
    }
    return workbench
  }

  /// The names of the files that its program wrote or read.
  var storedFiles: [String] {
    let path = Self.folder.appending(path: description).path
    return ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).sorted()
  }
}
