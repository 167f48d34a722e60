import Foundation
import Testing

/// The program cannot call itself by the number of an earlier release; docs/internals/releasing.md has the steps.
@Suite struct VersionTests {
  private let version: String
  /// The table of versions in the manual, the latest first.
  private let releases: [(version: String, commit: String)]

  private var number: String { version.replacing("-dev", with: "") }
  private var isRelease: Bool { version == number }

  init() throws {
    let source = try Self.text("Sources/CommandLine/OrreryCommands/OrreryMain.swift")
    let match = source.firstMatch(of: /let version = "(\d+\.\d+\.\d+(?:-dev)?)"/)
    version = String(try #require(match).1)
    releases = try Self.text("docs/reference/versions.md")
      .matches(of: /\| \[([\d.]+)\]\S+ \| `(\w+)` \|/).map { (String($0.1), String($0.2)) }
    try #require(!releases.isEmpty)
  }

  private static func text(_ path: String) throws -> String {
    try String(contentsOf: Repository.root.appending(path: path), encoding: .utf8)
  }

  private func stems(in folder: String, ending suffix: String) throws -> Set<String> {
    let path = Repository.root.appending(path: folder).path
    let names = try FileManager.default.contentsOfDirectory(atPath: path)
    return Set(names.filter { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) })
  }

  @Test func `the version is later than every stored release`() throws {
    let preview = "dc912e9"
    let stored = try stems(in: "Tests/Released", ending: ".tar.gz")
    #expect(stored == Set(releases.map(\.commit) + [preview]))
    let numbers = ([number] + releases.map(\.version)).map { text in
      text.split(separator: ".").compactMap { Int($0) }
    }
    for (later, earlier) in zip(numbers, numbers.dropFirst()) {
      #expect(earlier.lexicographicallyPrecedes(later))
    }
  }

  @Test func `the latest release has notes, and a later version has a section of the changelog`()
    throws
  {
    let notes = try stems(in: "docs/releases", ending: ".md")
    #expect(notes == Set([isRelease ? version : releases[0].version]))
    let changelog = try Self.text("CHANGELOG.md")
    let headings = changelog.split(separator: "\n").map(String.init).filter { $0.hasPrefix("## ") }
    #expect(headings == (isRelease ? [] : ["## \(version)"]))
    #expect(notes.filter { !changelog.contains("(docs/releases/\($0).md)") }.isEmpty)
  }

  @Test func `the examples name the latest release`() throws {
    let latest = isRelease ? version : releases[0].version
    let files =
      ["examples/ci", "examples/cluster", "docs/guides"].flatMap {
        Repository.files(below: $0, ending: "")
      } + ["README.md"].compactMap { Repository.file($0) }
    let uses = files.flatMap { file in
      file.text.matches(of: /OWNER\/orrery(?:@v?|:)(\w[\w.-]*)/).map { (file.path, String($0.1)) }
    }
    #expect(!uses.isEmpty)
    for (path, named) in uses { #expect(named == latest, "\(path)") }
  }

  @Test func `the check of the last release runs the latest one`() throws {
    let plan = try Self.text("Tests/Released/last-release.toml")
    #expect(plan.contains("\nrelease = \"\(releases[0].commit)\"\n"))
  }

  @Test func `the latest stored release has the action that the examples use`() throws {
    let archive = Repository.root.appending(path: "Tests/Released/\(releases[0].commit).tar.gz")
    let tar = try Process.run(
      URL(filePath: "/usr/bin/env"), arguments: ["tar", "-tzf", archive.path, "action.yml"])
    tar.waitUntilExit()
    #expect(tar.terminationStatus == 0)
  }
}
