import Foundation
import TestKit
import Testing

/// `ORRERY_FAMILIES` in the manifest; each case has SwiftPM compile it, which takes seconds.
@Suite(.enabled(if: isAuditing), .serialized) struct FamilySwitchAudits {
  private struct Manifest: Decodable {
    struct Target: Decodable { let name: String }
    let targets: [Target]
  }

  /// Evaluates the manifest with two more families: `Top` builds on `Middle`, and that on `Locks`.
  private func evaluate(families: String) throws -> (targets: Set<String>?, errors: String) {
    let folder = FileManager.default.temporaryDirectory.appending(path: "orrery-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let row = #"("Consensus", []),"#
    try Repository.text("Package.swift")
      .replacing(row, with: row + #"("Top", ["Middle"]), ("Middle", ["Locks"]),"#)
      .write(to: folder.appending(path: "Package.swift"), atomically: true, encoding: .utf8)
    let process = Process()
    process.executableURL = URL(filePath: "/bin/sh")
    process.arguments = [
      "-c", "ORRERY_FAMILIES=$0 swift package dump-package >out 2>err", families,
    ]
    process.currentDirectoryURL = folder
    try process.run()
    process.waitUntilExit()
    let output = try Data(contentsOf: folder.appending(path: "out"))
    let manifest = try? JSONDecoder().decode(Manifest.self, from: output)
    return (
      manifest.map { Set($0.targets.map(\.name)) },
      try String(contentsOf: folder.appending(path: "err"), encoding: .utf8)
    )
  }

  @Test func `a family brings all that it builds on, and no others`() throws {
    let targets = try #require(try evaluate(families: "Top").targets)
    #expect(targets.isSuperset(of: ["Top", "Middle", "Locks", "Consensus", "orrery-raft"]))
    #expect(targets.contains("OrreryCommandsTests"))
    #expect(targets.isDisjoint(with: ["Sagas", "Plans", "ConformanceTests"]))
  }

  @Test func `what needs Raft is omitted with it`() throws {
    let targets = try #require(try evaluate(families: "Sagas,Ledgers").targets)
    #expect(targets.isSuperset(of: ["Sagas", "Ledgers", "orrery", "SystemsTests", "TidyTests"]))
    #expect(targets.isDisjoint(with: ["Consensus", "orrery-raft", "WorkloadsTests"]))
    #expect(!targets.contains("OrreryCommandsTests"))
  }

  @Test func `none leaves the program without any family`() throws {
    let targets = try #require(try evaluate(families: "none").targets)
    #expect(targets.isSuperset(of: ["orrery", "Maelstrom", "OrreryTesting"]))
    #expect(targets.isDisjoint(with: ["Consensus", "Sagas", "orrery-raft"]))
  }

  @Test func `an empty value builds everything`() throws {
    let targets = try #require(try evaluate(families: "").targets)
    #expect(targets.isSuperset(of: ["Top", "Sagas", "orrery-raft", "ConformanceTests"]))
  }

  @Test func `an unknown name is refused with the known ones`() throws {
    let (targets, errors) = try evaluate(families: "Locks,Raft")
    #expect(targets == nil)
    #expect(errors.contains("unknown family \"Raft\""))
    #expect(errors.contains("the families are AtomicCommit, ") && errors.contains(", Consensus, "))
  }
}
