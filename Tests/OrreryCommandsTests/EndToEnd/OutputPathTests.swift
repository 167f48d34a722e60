import Foundation
import Testing

/// An output that is a link or a pipe is written through, and what inputs say stays text in it.
@Suite struct OutputPathTests {
  private static let fuzz = "fuzz raft/steady?phases.chaos=50ms&check={} --runs 1 --seed 1 --junit"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  private func path(_ name: String) -> String { workbench.folder.appending(path: name).path }

  private func kind(of name: String) -> mode_t {
    var status = stat()
    return lstat(path(name), &status) == 0 ? status.st_mode & S_IFMT : 0
  }

  @Test(arguments: [true, false])
  func `a chain of links leads to its target`(targetExists: Bool) throws {
    if targetExists { try workbench.write("<testsuites/>", to: "target.xml") }
    try #require(symlink("../target.xml", path("traces/inner")) == 0)
    try #require(symlink("traces/inner", path("outer")) == 0)
    #expect(try workbench.orrery("\(Self.fuzz) outer").code == 0)
    #expect(kind(of: "outer") == S_IFLNK && kind(of: "traces/inner") == S_IFLNK)
    #expect(try workbench.read("target.xml").contains("<testcase"))
  }

  @Test func `every name of a file gets the new text`() throws {
    try workbench.write(String(repeating: "<testsuites/>", count: 30_000), to: "one")
    try #require(link(path("one"), path("two")) == 0)
    #expect(try workbench.orrery("\(Self.fuzz) one").code == 0)
    #expect(try workbench.read("two").hasSuffix("</testsuites>\n"))
  }

  @Test func `a pipe stays a pipe, and its reader gets the report`() throws {
    try #require(mkfifo(path("pipe"), 0o600) == 0)
    let reader = FileHandle(
      fileDescriptor: open(path("pipe"), O_RDONLY | O_NONBLOCK | O_CLOEXEC), closeOnDealloc: true)
    #expect(try workbench.orrery("\(Self.fuzz) pipe").code == 0)
    #expect(kind(of: "pipe") == S_IFIFO)
    #expect(String(decoding: reader.availableData, as: UTF8.self).contains("<testsuite"))
  }

  @Test func `a descriptor is written where it stands`() throws {
    let result = try workbench.orrery("\(Self.fuzz) /proc/self/fd/1")
    #expect(result.code == 0 && result.output.hasPrefix("no failures"))
    #expect(result.output.hasSuffix("</testsuites>\n"))
  }

  @Test func `a loop of links is refused before the campaign`() throws {
    try #require(symlink("loop", path("loop")) == 0)
    let result = try workbench.orrery("\(Self.fuzz) loop")
    #expect(result.code == 74 && result.output.isEmpty && kind(of: "loop") == S_IFLNK)
  }

  private static let controls = "\u{9B}\u{61C}\u{200F}\u{202E}\u{2066}"

  private func expectEscaped(_ text: String, _ name: String) {
    let raw = text.unicodeScalars.filter(Self.controls.unicodeScalars.contains)
    #expect(raw.isEmpty && text.contains("u202e"), "\(name)")
  }

  @Test func `controls in a history are escaped in every output`() throws {
    try workbench.write(
      """
      {:process 0, :type :invoke, :f :read, :value nil}
      {:process 0, :type :ok, :f :read, :value "a\(Self.controls)b"}
      """, to: "h.edn")
    for options in ["--explain", "--json", "--export edn"] {
      expectEscaped(try workbench.orrery("check h.edn --model register \(options)").output, options)
    }
    _ = try workbench.orrery("check h.edn --model register --output p.html")
    expectEscaped(try workbench.read("p.html"), "page")
  }

  @Test func `controls in a file name are escaped in the reports of a campaign`() throws {
    let name = "a\(Self.controls).json5"
    try workbench.write(
      workbench.read("Scenarios/raft/defects/raft-ack-before-fsync.json5"), to: name)
    let result = try workbench.orrery(
      "fuzz \(name) --seeds 3..3 --no-story --junit j --sarif s --output p --results r")
    #expect(result.code == 1)
    expectEscaped(try workbench.read("r"), "results")
    for text in try ["j", "s", "p"].map(workbench.read) + [result.output, result.errors] {
      #expect(!text.unicodeScalars.contains(where: Self.controls.unicodeScalars.contains))
    }
  }
}
