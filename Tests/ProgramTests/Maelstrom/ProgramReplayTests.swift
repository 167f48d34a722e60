import Foundation
import Testing

/// Who may start a program, and when a replay is promised.
@Suite(.enabled(if: Workbench.canSupervise)) struct ProgramReplayTests {
  private let node = "store.py unique-ids memory"
  private let flags = "-w unique-ids --node-count 2 --time-limit 1 --rate 10"

  @Test(arguments: [
    "run test.json5", "fuzz test.json5 --runs 1", "replay test.json5@1",
    "replay kept.capsule.json5",
    "explain test.json5@1", "shrink test.json5@1", "report test.json5@1",
    "worker test.json5 --runs 1",
    "compare test.json5 --vary clients.count=1,2", "doctor determinism test.json5",
    "run test.json5 --allow /usr/bin/touch",
  ])
  func `a file starts no program by itself`(line: String) throws {
    let bench = try Workbench(withScenarios: false)
    let mark = bench.folder.appending(path: "started").path
    try #require(
      try bench.orrery("maelstrom test --bin /usr/bin/touch \(mark) -o test.json5").code == 0)
    let capsule =
      #"capsule: { seed: "0x1", property: "a", kind: "a", digest: "0", events: 1, from: "a" },"#
    try bench.write(
      bench.read("test.json5").replacing("orrery: 1,", with: "orrery: 1, \(capsule)"),
      to: "kept.capsule.json5")
    let result = try bench.orrery(line)
    #expect(
      result.code == 64 && result.errors.contains("--allow '/usr/bin/touch \(mark)'"),
      "\(result.errors)")
    #expect(!FileManager.default.fileExists(atPath: mark))
  }

  @Test func `a variation cannot swap the allowed command, and listing needs no permission`() throws
  {
    let bench = try Workbench.withNodes()
    let mark = bench.folder.appending(path: "started").path
    try bench.saveEcho("exits")
    let varies = #"varies: { "system.options.command": [["/usr/bin/touch", "\#(mark)"]] },"#
    try bench.edit("test.json5", "orrery: 1,", "orrery: 1, \(varies)")
    let result = try bench.orrery("run test.json5", allowing: "echo.py exits")
    #expect(result.code == 65 && result.errors.contains("cannot vary"))
    try bench.edit("test.json5", varies, "")
    try FileManager.default.createDirectory(
      at: bench.folder.appending(path: "own"), withIntermediateDirectories: true)
    try bench.write(bench.read("test.json5"), to: "own/test.json5")
    #expect(try bench.orrery("list --scenarios own").output.contains("maelstrom/echo"))
    #expect(try bench.orrery("doctor --scenarios own").errors.contains("skipping 1 scenario"))
    #expect(!FileManager.default.fileExists(atPath: mark))
  }

  @Test func `a campaign's finding replays by the printed command, and other verbs take it`() throws
  {
    let bench = try Workbench.withNodes()
    let campaign = try bench.test(node, "\(flags) --runs 2 --seed 1 --no-story")
    #expect(campaign.code == 1)
    let match = try #require(
      campaign.output.firstMatch(of: /\nF-[\s\S]*?orrery replay (\S+) --allow '(.*)'\n/))
    #expect(match.2 == "\(Workbench.python) \(node)")
    let replay = try bench.orrery("replay \(match.1) --no-story", allowing: node)
    #expect(replay.code == 1 && replay.output.contains("reproduced: unique-ids"))
    let steps = try bench.orrery("explain \(match.1) --depth steps", allowing: node)
    #expect(steps.output.contains(/EVERY STEP\n[\s\S]*n0 -> client  generate_ok/))
    #expect(
      try bench.orrery("report \(match.1) --no-story -o -", allowing: node).output.contains(
        "\"n0\""))
    try bench.write("step 12\nback 3\n", to: "steps")
    let study = try bench.orrery("study \(match.1) --script steps", allowing: node)
    #expect(study.code == 0 && study.output.contains(/#12\] > back 3\n.*#9/), "\(study.output)")
  }

  @Test func `why tries the futures of a program`() throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho("exits")
    let why = try bench.orrery("why test.json5@1 --futures 5 --plain", allowing: "echo.py exits")
    #expect(
      why.code == 0 && why.lines.last?.contains("\t5\t") == true, "\(why.output)\(why.errors)")
  }

  @Test func `merged results replay with the permission of their campaign`() throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho("exits")
    _ = try bench.orrery(
      "fuzz test.json5 --runs 1 --results r.jsonl --json", allowing: "echo.py exits")
    #expect(
      try bench.orrery("merge r.jsonl").output.contains(/replay \S+ --allow '\S+ echo.py exits'/))
  }

  @Test func `a capsule is not fixed by a node that answers nothing`() throws {
    let bench = try Workbench.withNodes()
    let mute = """
      #!/bin/sh
      read line
      echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
      while read line; do :; done

      """
    try bench.write(mute, to: "mute.sh")
    let test = "maelstrom test -w unique-ids --node-count 1 --time-limit 1 --bin /bin/sh mute.sh"
    try #require(try bench.orrery("\(test) -o a.capsule").code == 0)
    let capsule =
      #"capsule: { seed: "0x1", property: "unique-ids", kind: "a", digest: "0", events: 1, from: "a" },"#
    try bench.edit("a.capsule", "orrery: 1,", "orrery: 1, \(capsule)")
    let result = try bench.start("replay a.capsule --allow", followedBy: ["/bin/sh mute.sh"])
      .result()
    #expect(
      result.code == 2 && result.output.contains("no run could be judged"), "\(result.output)")
  }

  @Test(arguments: ["", "--runs 2"])
  func `a finding that differs when it is run again promises no replay`(runs: String) throws {
    let result = try Workbench.withNodes()
      .test("echo.py leaks", "-w echo --node-count 1 --time-limit 1 \(runs)")
    let text = result.output.replacing(/\s+/, with: " ")
    #expect(result.code == 3)
    #expect(
      text.contains(/NOT REPLAYABLE.*\/proc.*first difference: #\d+.*extra \d+ in another run/))
    #expect(!text.contains("orrery replay"))
  }

  @Test func `without ptrace the nodes run in real time, are checked, and do not replay`() throws {
    let bench = try Workbench.withNodes()
    let confined = { (line: String) in
      try bench.start(
        "no_ptrace.py \(Workbench.program.path) \(line)", by: URL(fileURLWithPath: Workbench.python)
      ).result()
    }
    let result = try confined(
      "maelstrom test -w unique-ids --node-count 2 --time-limit 8 --bin \(Workbench.python) \(node)"
    )
    #expect(
      result.code == 1 && result.output.contains("unique-ids: duplicated"), "\(result.output)")
    #expect(result.output.contains("NOT REPLAYABLE: the nodes run in real time (ptrace failed"))
    #expect(!result.output.contains("orrery replay"))
    #expect(result.output.contains("node-within-limits (waived by real time)"))
    let folder = try #require(result.output.firstMatch(of: /files +(\S+)\/0x/)?.1)
    let doctor = try confined("doctor --scenarios nowhere")
    #expect(doctor.output.contains("warn  external programs run in real time"))
    let override = "\(folder).json5?system.options.mode=real-time@1"
    let refusal = try bench.orrery("replay \(override)", allowing: node)
    #expect(refusal.code == 2 && refusal.errors.contains("NOT REPLAYABLE"))
  }
}
