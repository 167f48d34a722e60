import Foundation
import TestKit
import Testing

/// Every file in `Tests/Stories` is a test: the story of its run must be told in the same words.
///
/// The first line of a file names the run. After a change that is meant, record them all again with
/// `ORRERY_RECORD_STORIES=1 swift test --filter GoldenStoryAudits` and read the difference.
enum GoldenStories {
  static let folder = Workbench.repository.appending(path: "Tests/Stories")
  static let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? [])
    .sorted()
  static let isRecording = ProcessInfo.processInfo.environment["ORRERY_RECORD_STORIES"] != nil

  static func text(of name: String) throws -> String {
    try String(contentsOf: folder.appending(path: name), encoding: .utf8)
  }

  static func expectToldAlike(_ name: String) throws {
    let golden = try text(of: name)
    let run = golden.prefix { $0 != "\n" }
    let told = try Workbench().orrery("explain \(run) --width 80")
    let text = "\(run)\n\(told.output)"
    if isRecording { try Data(text.utf8).write(to: folder.appending(path: name)) }
    #expect(text == golden)
    for line in told.lines where !line.contains("@0x") {
      #expect(line.count <= 80 && line.last != " ", "\(line)")
    }
  }
}

/// All of them: each is told after dozens of runs that test its blame.
@Suite(.enabled(if: isAuditing || GoldenStories.isRecording)) struct GoldenStoryAudits {
  @Test(arguments: GoldenStories.names)
  func `a story is told in the same words`(name: String) throws {
    try GoldenStories.expectToldAlike(name)
  }
}

/// The one that the guide to findings follows, and what holds for all.
@Suite struct GoldenStoryTests {
  @Test(.slowInDebug)
  func `the story of the stale vote is told in the same words`() throws {
    try GoldenStories.expectToldAlike("raft-stale-vote-reply.txt")
  }

  @Test func `there are stories about clients and about rules`() throws {
    let texts = try GoldenStories.names.map(GoldenStories.text)
    #expect(texts.contains { $0.contains("WHAT CLIENTS SAW") })
    #expect(texts.count { !$0.contains("WHAT CLIENTS SAW") } >= 2)
  }
}
