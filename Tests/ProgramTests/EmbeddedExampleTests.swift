import Foundation
import Testing

/// What `orrery new` writes is what lies in `examples`, also for a copy of the program with nothing beside it.
@Suite struct EmbeddedExampleTests {
  private static let examples = Workbench.repository.appending(path: "examples").path
  private static let advice: Comment =
    "each file needs an entry in Sources/CommandLine/OrreryExamples"

  private let bench: Workbench
  private let program: URL

  init() throws {
    bench = try Workbench(withScenarios: false)
    program = bench.folder.appending(path: "lone")
    try FileManager.default.copyItem(at: Workbench.program.resolvingSymlinksInPath(), to: program)
  }

  private func names(in folder: String) throws -> [String] {
    let names = try FileManager.default.contentsOfDirectory(atPath: "\(Self.examples)/\(folder)")
      .filter { !$0.hasPrefix(".") }
    try #require(!names.isEmpty)
    return names
  }

  /// Leaves out what running or building an example puts beside it, and the date, which is renewed.
  private func expectSame(_ written: String, as example: String) throws {
    let difference = try bench.shell(
      "diff -r -x '.*' -x __pycache__ -x Package.resolved -I '^ *date: ' \(written) '\(Self.examples)/\(example)'"
    )
    #expect(difference.output + difference.errors == "", Self.advice)
  }

  @Test func `a new cluster is the example of its name`() throws {
    for name in try names(in: "servers") {
      #expect(try bench.orrery("new cluster \(name)", by: program).code == 0, Self.advice)
      try expectSame(name, as: "servers/\(name)")
    }
    #expect(try bench.shell("test -x etcd/start-etcd.sh").code == 0)
    let unknown = try bench.orrery("new cluster mongo", by: program)
    #expect(unknown.code == 64 && unknown.errors.contains("new cluster mongodb"))
    #expect(unknown.errors.split(separator: "\n").allSatisfy { $0.count <= 80 })
  }

  @Test func `a new cluster suggests a scenario that finds something`() throws {
    for name in try names(in: "servers") {
      let hint = try bench.orrery("new cluster \(name)", by: program).output
      let words: [Substring] = hint.split(separator: " ")
      let path: Substring = words.first(where: { $0.hasSuffix(".json5") }) ?? "nothing"
      #expect(hint.contains("cd \(name)\n"), "\(hint)")
      let scenario = try bench.read("\(name)/\(path)")
      // Their guides mend the bug and run the scenario again, so it cannot expect a finding.
      let isMended = ["app", "tutorial"].contains(name)
      #expect(isMended || scenario.contains("expect: { finding:"), "\(hint)")
    }
  }

  @Test func `every scenario of a cluster is read, and its README names it`() throws {
    for name in try names(in: "servers") {
      let readme = try String(
        contentsOfFile: "\(Self.examples)/servers/\(name)/README.md", encoding: .utf8)
      for file in try names(in: "servers/\(name)") where file.hasSuffix(".json5") {
        #expect(readme.contains("`\(file.replacing(".json5", with: ""))`"), "\(name)/\(file)")
        // Without permission nothing starts, so the servers need not be installed.
        let errors = try bench.orrery("run \(Self.examples)/servers/\(name)/\(file)").errors
        #expect(errors.contains("--allow") && !errors.contains(/\.json5:\d/), "\(errors)")
      }
    }
  }

  @Test func `a new scenario is the example of its name`() throws {
    for file in try names(in: "settings") {
      let name = file.replacing(".json5", with: "")
      #expect(try bench.orrery("new scenario \(name)", by: program).code == 0, Self.advice)
      try expectSame(file, as: "settings/\(file)")
    }
  }

  @Test func `a new system is the example, but for its dependency and the quotes of its module`()
    throws
  {
    let url = "file:///orrery"
    #expect(try bench.orrery("new system own-system --orrery \(url)@1.0.0", by: program).code == 0)
    try bench.edit(
      "own-system/Package.swift", #"url: "\#(url)", from: "1.0.0""#,
      #"name: "orrery", path: "../..""#)
    try bench.edit(
      "own-system/Tests/RegisterTests/RegisterTests.swift", "`own_system`", "own_system")
    try expectSame("own-system", as: "own-system")
  }

  @Test func `no source has a copy of an example`() throws {
    let sources = Workbench.repository.appending(path: "Sources").path
    // The longest line of each file stands for it; a short one could be anywhere by chance.
    let longest = "length > length(line) { line = $0 } END { if (length(line) > 40) print line }"
    let search = try bench.shell(
      """
      cd '\(Self.examples)' && for file in servers/*/*.* settings/*.json5; do awk '\(longest)' $file; done \
      | grep -rlFf - --include='*.swift' --include='*.[ch]' '\(sources)'
      """)
    #expect(search.code == 1 && search.output + search.errors == "")
  }
}
