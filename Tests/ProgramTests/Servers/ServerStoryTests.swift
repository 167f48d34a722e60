import Foundation
import Testing

/// The story, the ablation, the merged log and the reports of a finding in real servers.
@Suite(.enabled(if: Workbench.canHost)) struct ServerStoryTests {
  private static let cut =
    #"{ at: "300ms", for: "300ms", do: "partition", group: ["n1"], others: ["n2"] }"#

  private func bench(
    _ trait: String = "plain", reader: String = "n2", script: String = cut, workload: String = "set"
  ) throws -> Workbench {
    let bench = try Workbench.withNodes()
    let command = #"command: ["\#(Workbench.python)", "-S", "replicated.py""#
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 2 }, options: { programs: {
          store: { \(command), "serve", "\(trait)"], ready: { port: 7000 }, leader: "leads" } } } },
        clients: { workload: "\(workload)", count: 2, rate: 40, \(command), "drive", "\(reader)"] },
        faults: { script: [\(script)] }, phases: { chaos: "1s", quiet: "500ms" } }
      """, to: "s.json5")
    return bench
  }

  /// What a command prints, without its line breaks.
  private func text(_ command: String, on bench: Workbench) throws -> String {
    let result = try bench.orrery("\(command) --allow-scenario")
    return (result.output + result.errors).split(whereSeparator: \.isWhitespace).joined(
      separator: " "
    ).replacing(#/ in \S+ \(\w+\.py:\d+\)/#, with: "")
  }

  @Test(arguments: ["run s.json5", "replay s.json5@1", "fuzz s.json5 --seeds 1..1"])
  func `a lost value is followed to the partition, which is needed`(command: String) throws {
    let bench = try bench("syncs")
    let story = try text(command, on: bench)
    let value = try #require(story.firstMatch(of: /Element (\d+) was acknowledged/)?.1, "\(story)")
    let log = try bench.read(".orrery/runs/s@0x1/n1/wal").split(separator: "\n")
    let copies = try bench.read(".orrery/runs/s@0x1/n2/wal").split(separator: "\n")
    for part in [
      "n1 starts as the leader of store", "F1 partitions n1 from n2",
      "n1 reads `add \(value)`* from", "writes `\(value)`* to wal; syncs wal",
      "`\(value)`* [never read]",
      "In all, \(log.count - copies.count) of \(log.count) acknowledged",
      "n2 reads `read` from",
      " explain s.json5@0x1", "F1, the partition at 300.0 ms, is needed",
    ] {
      #expect(story.contains(part), "\(part): \(story)")
    }
    // The key steps stand twice.
    let timeline = story.split(separator: "WHAT HAPPENED").last ?? ""
    #expect(timeline.matches(of: /logs: routine/).count == 1, "\(story)")
    #expect(!story.contains(/NEEDED|list checkers|recognised|NOT REPLAYABLE/), "\(story)")
  }

  @Test(arguments: ["plain", "coded"])
  func `a power loss is told of the file that had the value`(trait: String) throws {
    let script = #"{ at: "800ms", for: "10ms", do: "power-loss", node: "n1" }"#
    let story = try text(
      "fuzz s.json5 --seeds 1..9 --max-failures 1 --jobs 1",
      on: bench(trait, reader: "n1", script: script))
    let record = trait == "coded" ? "[a-j]+" : #"\d+"#
    let steps = try Regex(#"writes `\#(record)`\* to wal \[lost at 800.0 ms\].*F1 cuts the power"#)
    #expect(story.contains(steps) && !story.contains("* to noise"), "\(story)")
  }

  @Test func `explain tells the needed fault from the other`() throws {
    let pause = #"{ at: "700ms", for: "10ms", do: "pause", node: "n2" }"#
    let story = try text("explain s.json5@1", on: bench(script: "\(Self.cut), \(pause)"))
    #expect(story.contains(/tested in 3 runs needed F1 .* Not needed: F2 pause n2/), "\(story)")
  }

  @Test func `the story of a lock has both holders, and needs no fault`() throws {
    let story = try text("explain s.json5@1", on: bench(workload: "lock"))
    for part in [
      "n3 acquires the lock", "n4 acquires the lock", "releases the lock", "No fault is needed",
    ] {
      #expect(story.contains(part), "\(part): \(story)")
    }
  }

  @Test func `the merged log is in order, and can be filtered`() throws {
    let bench = try bench()
    let all = try bench.orrery("logs s.json5@1 --allow-scenario")
    let times = all.output.split(separator: "\n").compactMap { Double($0.split(separator: " ")[0]) }
    #expect(all.code == 0 && times == times.sorted() && times.count > 10, "\(all.errors)")
    #expect(all.output.contains(/n2 +follows[\s\S]*\*\* .*partition[\s\S]*n1 +routine/))
    let some = try text("logs s.json5@1 --node client --value 1 --grep ADD", on: bench)
    #expect(some.matches(of: />> add \d+/).map(\.0) == [">> add 1"] && !some.contains("routine"))
    #expect(try bench.orrery("logs s.json5@1 --allow-scenario --node n9").code == 64)
    let page = try text("report s.json5@1 -o -", on: bench)
    #expect(page.contains(#""state":"ready""#) && !page.contains(#""state":"down""#))
    #expect(
      page.contains("`add 1` -> `ok`") && page.contains("routine") && !page.contains("<b>work"))
  }

  @Test func `a campaign says that a finding does not replay`() throws {
    let bench = try bench()
    try bench.edit(
      "replicated.py", "    while True:",
      "    print(os.readlink('/orrery/proc/self'))\n    while True:")
    let result = try bench.orrery("fuzz s.json5 --seeds 1..2 --allow-scenario")
    #expect(result.code == 3 && result.output.contains("NOT REPLAYABLE"), "\(result.output)")
    #expect(result.output.contains("seed 0x") && !result.output.contains("working directory"))
    #expect(result.output.contains("the two runs first differ in the output of n"))
  }

  @Test func `shrinking without time writes a capsule that replays`() throws {
    let bench = try bench()
    try bench.write(
      bench.orrery("shrink s.json5@1 --allow-scenario --for 1ms").output, to: "c.json5")
    #expect(try text("replay c.json5 --no-story", on: bench).contains("STILL FAILING"))
  }

  @Test func `a failed test heads its story, and its report joins that of the campaign`() throws {
    let bench = try bench()
    try bench.write(
      """
      import socket, unittest
      class Shop(unittest.TestCase):
          def test_once(self):
              for order in 17, 7:
                  server = socket.create_connection(("n1", 7000))
                  server.sendall(b"order %d\\n" % order)
                  server.recv(9)
              self.fail("order 7 was charged twice")
      open("report.xml", "w").write('''<testsuite><testcase classname="Shop" name="test_other"/>
        <testcase classname="Shop" name="test_once"><failure message="twice"/></testcase></testsuite>''')
      unittest.main()
      """, to: "shop.py")
    try bench.edit("s.json5", #"workload: "set", count: 2, rate: 40,"#, "")
    try bench.edit("s.json5", #""replicated.py", "drive", "n2""#, #""shop.py""#)
    let story = try text("fuzz s.json5 --seeds 1..2 --junit j.xml", on: bench)
    #expect(
      story.contains("failed: AssertionError: order 7 was charged twice (shop.py:8)"), "\(story)")
    #expect(story.contains("`order 7`") && !story.contains("`order 17`"), "\(story)")
    let report = try bench.read("j.xml")
    #expect(
      report.contains(
        /"Shop" name="test_once" file="shop.py" line="8">\s*<failure message="twice">failed in all 2 runs/
      ),
      "\(report)")
    #expect(report.contains(/name="test_other">\s*<system-out>passed in 2 of 2 runs/), "\(report)")
  }
}
