import Foundation
import Testing

/// The copies of what a released commit shipped and wrote.
///
/// A seed repeats its run only within one release, so no test compares a run of today with a stored digest.
struct Release: Sendable, CustomStringConvertible {
  static let folder = Workbench.repository.appending(path: "Tests/Released")
  /// The release whose scenarios count `system.servers`.
  static let dc912e9 = Release(description: "dc912e9")
  static let b8dfd47 = Release(description: "b8dfd47")
  static let e9be9229 = Release(description: "e9be9229")
  static let v9a96c779 = Release(description: "9a96c779")
  static let ae69bd2b = Release(description: "ae69bd2b")
  static let v4f44580c = Release(description: "4f44580c")
  static let v3d23df12 = Release(description: "3d23df12")

  /// The commit.
  let description: String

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

extension Workbench {
  /// Expects that a capsule still shows the violation that it keeps, with its own seed or another.
  func expectBug(_ property: String, in capsule: String) throws {
    let result = try orrery("replay \(capsule) --no-story --json")
    let report = try result.record(result.lines.last)
    let detail = try #require(report["detail"] as? String)
    #expect(result.code == 1, "\(capsule): \(result.errors)")
    #expect(report["state"] as? String == "STILL FAILING", "\(capsule): \(detail)")
    #expect(detail.prefix { !":,".contains($0) } == property, "\(capsule): \(detail)")
  }

  /// Expects that a campaign of today meets a finding of its baseline again.
  func expectOngoing(_ signature: String, in campaign: String, baseline: String) throws {
    let result = try orrery("fuzz \(campaign) --baseline \(baseline) --no-story --json")
    let record = try #require(
      try result.lines.map { try result.record($0) }.first {
        $0["kind"] as? String == "since" && $0["signature"] as? String == signature
      }, "\(result.errors)")
    #expect(record["state"] as? String == "ongoing")
  }

  /// Expects that stored results give a report of a finding.
  func expectReport(of results: String, showing property: String) throws {
    let result = try orrery("merge \(results) --output report.html")
    #expect(result.code == 1, "\(result.errors)")
    #expect(try read("report.html").contains(property), "\(results)")
  }
}
