import Foundation
import Testing

/// `orrery study` from outside: by scripts and through pipes.
@Suite struct StudyCommandTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  private func study(_ run: String, _ commands: [String]) throws -> Workbench.Result {
    try workbench.orrery("study \(run)", input: commands.map { $0 + "\n" }.joined())
  }

  @Test func `a run goes on, back and to places, and shows what the last event changed`() throws {
    let result = try study(
      "raft/steady@1",
      [
        "until leader-elected", "state", "back 2", "goto 5", "until n2 leads", "undo",
        "why term@n1",
      ])
    #expect(result.code == 0)
    #expect(result.output.contains("[main 0.000 ms #0] > until leader-elected\n"))
    #expect(result.output.contains("mark: leader-elected"))
    #expect(result.output.contains("*leader"))
    #expect(result.output.contains("the run ended before the condition held"))
    #expect(result.output.contains("undone: until n2 leads"))
    #expect(result.output.contains("term@n1 is 0 since"))
  }

  @Test func `a run tells its violation once, and a state names each role`() throws {
    let result = try study(
      "raft/defects/raft-stale-vote-reply@0x146e44ff5125787f", ["run", "state", "state n4"])
    #expect(result.output.ranges(of: "n2 leads term 5 without entry 1").count == 1)
    let rows = result.lines.map { $0.split(separator: " ") }
    #expect(rows.contains(["server", "n1", "n2", "n3"]) && rows.contains(["client", "n4"]))
  }

  @Test(.needsAllFamilies) func `a large cluster is shown by a few nodes, and any other by name`()
    throws
  {
    let result = try study("membership/large@1", ["goto 300", "state", "timers", "state n70 n71"])
    #expect(
      result.output.contains("(4 of 250 nodes; ") && result.output.contains("(4 of 251 nodes; "))
    #expect(result.lines.contains { $0.split(separator: " ") == ["server", "n70", "n71"] })
    #expect(result.code == 0 && result.lines.count < 100)
  }

  @Test(.needsAllFamilies) func `the fields of a node leave out a shared configuration`() throws {
    let result = try study("sharding/steady@1", ["goto 100", "state n4"])
    #expect(result.output.contains("isTicking") && !result.output.contains("\n  _configuration"))
  }

  @Test func `what is done by hand is kept by a file that replays it`() throws {
    let result = try study(
      "raft/steady@1",
      [
        "until leader-elected", "crash n1 for 300ms", "until leader-elected", "save own.json5",
        "export own.txt", "run",
      ])
    #expect(result.output.contains("FAIL  never:"))
    let saved = try workbench.read("own.json5")
    #expect(saved.contains(#"do: "crash", for: "300ms", node: "n1""#))
    let replay = try workbench.orrery("replay own.json5")
    #expect(replay.code == 1 && replay.output.hasPrefix("STILL FAILING"))
    #expect(!replay.output.contains("in another run than recorded"))
    let again = try workbench.orrery("study raft/steady@1 --script own.txt")
    #expect(again.code == 0)
    let place = try #require(result.lines.last { $0.contains("> export") })
    #expect(again.output.contains("| n2 claims to lead") || again.output.contains("| n3 claims"))
    #expect(place.hasPrefix("[main "))
  }

  @Test func `the past stays as it was, and a change of it is a branch`() throws {
    let result = try study(
      "raft/steady@1",
      [
        "goto 200", "back 50", "drop m1", "cut n1 for 1s", "branches", "compare main",
        "switch main",
      ])
    #expect(result.output.contains("no message m1 is in flight; net shows all"))
    #expect(result.output.contains("this changes the past: new branch main-1"))
    #expect(result.output.contains("main-1  at #151  from main #150  1 intervention"))
    #expect(result.output.contains("the same until #150"))
    #expect(result.output.contains("[main-1 ") && result.lines.last?.hasPrefix("[main ") ?? false)
  }

  @Test func `diff shows the events at which branches part, and fault is not taken for faults`()
    throws
  {
    let result = try study(
      "raft/steady@1", ["goto 200", "fork other", "fault crash n1 for 1s", "step 9", "diff main"])
    let shown = try #require(
      result.output.split(separator: "the same until #200").dropFirst().first)
    #expect(shown.contains("other, at ") && shown.contains("#201") && shown.contains("crash"))
    #expect(!shown.contains("status"))
  }

  @Test func `branches are compared in the words of the state view`() throws {
    try workbench.write(
      "goto 200\nfork other\ncrash n1 for 1s\nstep 300\ncompare main\n", to: "script.txt")
    let result = try workbench.orrery("study raft/steady --script script.txt")
    let rows: [[Substring]] = result.lines.map { $0.split(separator: " ") }
    #expect(rows.contains(["n1", "status", "down", "up"]))
    #expect(rows.contains { $0.starts(with: ["n2", "commit", "index"]) })
    #expect(!result.output.contains("lastRead"))
  }

  @Test func `a script ends at the first command that makes no sense, and says where`() throws {
    try workbench.write("step\n\n# a comment\nstpe 3\nstep\n", to: "script.txt")
    let result = try workbench.orrery("study raft/steady --script script.txt")
    #expect(result.code == 65)
    #expect(
      result.errors
        == "script.txt:4:1: error: there is no command \"stpe\"; did you mean \"step\"?\n")
    #expect(result.lines.count == 4)
    #expect(try workbench.orrery("study raft/stedy").code == 65)
    #expect(try workbench.orrery("study").code == 64)
  }

  /// What a page shows of studies, command by command, is what happens to whoever types it.
  @Test func `the tutorial shows what the program says`() throws {
    let page = try String(
      contentsOf: Workbench.repository.appending(path: "docs/guides/study.md"), encoding: .utf8)
    let run = try #require(page.firstMatch(of: /orrery study (\S+@\d+)/)).1
    let shown = page.matches(of: /```text\n([^`]*)```/).map(\.1).filter { $0.hasPrefix("[") }
    let commands = shown.joined().matches(of: /(?m)^\[.*\] > (.+)$/).map { String($0.1) }
    #expect(commands.count >= 5)
    let said = try study(String(run), commands).output
    for part in shown {
      #expect(said.contains(part), "docs/guides/study.md shows otherwise:\n\(said)")
    }
  }

  @Test func `a client asks when somebody wants it to, and that is kept`() throws {
    let result = try study(
      "raft/steady@1", ["goto 800", "ask n6", "ask n1", "save own.json5"])
    #expect(result.output.contains("by hand: n6 asks now"))
    let asked = try #require(result.lines.firstIndex { $0.contains("n6 asks now") })
    #expect(result.lines[asked + 1].contains("think timer at n6"))
    #expect(result.output.contains("n1 waits for an answer, or has nothing to ask"))
    #expect(try workbench.read("own.json5").contains(#"do: "ask", node: "n6""#))
  }

  @Test func `the goal says what must hold, what to reach, and what is broken on purpose`() throws {
    let steady = try study("raft/steady@1", ["goal", "until leader-elected", "goal"]).output
    #expect(steady.contains("Raft on a good network"))
    #expect(steady.contains("leader-elected") && steady.contains("not yet"))
    #expect(steady.contains("reached"))
    let defect = try study("raft/defects/raft-stale-vote-reply@1", ["goal"]).output
    #expect(defect.contains("This scenario expects a violation of"))
  }

  @Test func `a read could find what is written, or what may have been`() throws {
    let result = try study(
      "raft/steady@1", ["answers", "goto 800", "answers 0", "history 1", "answers 9"])
    #expect(result.output.contains("no client has invoked an operation yet"))
    #expect(result.output.contains("  0    46 or 52           cas [46 52]\n"))
    #expect(result.output.contains("no operation so far is on key 9"))
  }

  @Test(.needsAllFamilies)
  func `state aligns the replicas of a log, and marks what the last event removed`() throws {
    let run = "log-broker/defects/kafka-truncate-to-hw@0xf332ebe51dc1fa33"
    let result = try study(run, ["until violation", "state"])
    func words(_ start: String) -> [String] {
      let line = result.lines.first { $0.hasPrefix("  \(start) ") } ?? ""
      let all: [String] = line.split(whereSeparator: \.isWhitespace).map { String($0) }
      return Array(all.suffix(5))
    }
    #expect(words("events-0") == ["28", "29", "30", "31", "32"])
    #expect(words("n1 leader,").dropFirst() == ["1", "1", "1", "1|"])
    #expect(words("n3 follower,").dropFirst() == ["1", "1", "1|", "*x"])
    // n3 is down from event 728 to event 926.
    let roles = try study(run, ["goto 800", "state"]).lines.first { $0.hasPrefix("  role ") }
    #expect(roles?.split(separator: " ") == ["role", "broker", "broker", "down"])
  }

  @Test(.needsAllFamilies) func `views are found inside facades and indirect roles`() throws {
    let run = "derived-data/defects/cache-stale-set@0xf332ebe51dc1fa33"
    let output = try study(run, ["until violation", "state", "why key-0@n6"]).output
    #expect(output.contains(/key 0 +1301 +\*1100 \(v33\)/))
    #expect(output.contains("key-0@n6 is 1100 (v33) since #1080"))
  }

  @Test(.needsAllFamilies) func `why folds the ticks of a periodic timer`() throws {
    let run = "log-broker/defects/kafka-truncate-to-hw@2"
    let output = try study(run, ["until violation", "why"]).output
    #expect(output.contains("balance timer at n4\n  ... 5 earlier ticks of this timer\n   #226"))
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      "log-broker/swarm", "fencing/swarm", "commit/swarm", "saga/swarm", "dynamo/swarm",
    ])
  func `every system can be looked at from all sides`(scenario: String) throws {
    let looks = [
      "goto 1500", "state", "state n1", "nodes", "net", "timers", "journal", "clocks", "faults",
      "history", "why", "events 3", "check", "pause n1 for 10ms", "step 20", "heal", "branches",
    ]
    let result = try study("\(scenario)@3", looks)
    #expect(result.code == 0 && result.errors.isEmpty)
    for look in looks { #expect(result.output.contains("> \(look)\n")) }
    for line in result.lines where line.hasPrefix("  ") { #expect(line.last != " ") }
  }
}
