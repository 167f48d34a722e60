import Foundation
import Testing

/// The verdicts about real servers, and the ways into a finding.
@Suite(.enabled(if: Workbench.canHost)) struct ServerFindingTests {
  @Test(arguments: [
    (
      "exits 1", "sleeps 3", "", "server-keeps-running",
      "exited with code 3; its log ends with [last words]"
    ),
    ("exits 0", "sleeps 3", "ready: { port: 1 }", "cluster-starts", "exited with code 3"),
    (
      "idle", "sleeps 3", "ready: { port: 1 }", "cluster-starts",
      "did not listen on port 1 within 30s"
    ),
    (
      "idle", "sleeps 3", #"setup: ["false"]"#, "cluster-starts",
      "ran its setup, which exited with code 1"
    ),
    (
      "exits 0", "sleeps 3", "restart: true, ready: { port: 1 }", "cluster-starts",
      "exited with code 3; it ended in the same way at 3 starts"
    ),
    ("idle", "sleeps 3", #"files: ["absent"]"#, "cluster-starts", "cannot read absent"),
    ("fills", "sleeps 3", "", "server-keeps-running", "after its files had reached disk_mib"),
    ("idle", "exits 1", "", "test-passes", "n2 exited with code 3"),
    ("idle", "asserts 0 1", "", "it adds up", #"with {"sum":7}"#),
  ])
  func `a finding says what went wrong`(
    server: String, client: String, role: String, property: String, detail: String
  ) throws {
    let bench = try Workbench.withNodes()
    try bench.hosting(server, client: client, role: role, options: "disk_mib: 4")
    let result = try bench.host()
    #expect(result.code == (property == "cluster-starts" ? 2 : 1), "\(result.output)")
    #expect(try result.value("finding.property") == property, "\(result.output)")
    #expect(
      try result.value("finding.detail", as: String.self)?.contains(detail) == true,
      "\(result.output)")
  }

  @Test(arguments: [("records 1", 0), ("records 2", 1), ("sleeps 1", 2), ("idle", 2)])
  func `a test program passes only if it ends with a valid history`(client: String, code: Int32)
    throws
  {
    let bench = try Workbench.withNodes()
    try bench.hosting("idle", client: client, clients: #"checker: "register""#)
    let result = try bench.host()
    #expect(result.code == code, "\(result.output)\(result.errors)")
  }

  @Test(arguments: [(1, 0), (0, 2)])
  func `a campaign owes every sometimes assertion`(condition: Int, code: Int32) throws {
    let bench = try Workbench.withNodes()
    try bench.hosting("idle", client: "asserts 1 \(condition)")
    let result = try bench.orrery("fuzz s.json5 --allow-scenario --runs 2 --seed 1")
    #expect(result.code == code && result.output.contains("5 held"), "\(result.output)")
    #expect(result.output.contains("never reached: it retries") == (condition == 0))
  }

  @Test(arguments: [(0, 1), (1, 2)])
  func `assertions beyond the limit are never a pass`(condition: Int, code: Int32) throws {
    let bench = try Workbench.withNodes()
    try bench.hosting("idle", client: "floods \(condition)")
    #expect(try bench.host().code == code)
  }

  @Test(arguments: [false, true])
  func `a role that restarts does not show that servers keep running`(restarts: Bool) throws {
    let bench = try Workbench.withNodes()
    try bench.hosting("idle", role: "restart: \(restarts)")
    let result = try bench.orrery("run s.json5 --allow-scenario --properties")
    #expect(result.output.contains(/server-keeps-running +ok/) != restarts, "\(result.output)")
  }

  @Test func `a role has its variables, its setup, its restarts and its upgrade`() throws {
    let bench = try Workbench.withNodes()
    let role = """
      env: { PEERS: "${ORRERY_NODES_STORE}:1" }, setup: ["sh", "-c", "echo $USER >made"], user: "store",
      upgrade: ["sh", "-c", "echo said $(cat made) $PEERS; sleep 1"], restart: true
      """
    let script = #"{ at: "100ms", for: "10ms", do: "rolling-upgrade", nodes: ["n1"] }"#
    try bench.hosting("says said $ORRERY_NODE $PEERS", role: role, script: script)
    #expect(try bench.host().code == 0)
    #expect(try bench.logged("said", by: "n1") == ["n1 n1:1", "store n1:1", "store n1:1"])
  }

  @Test func `a driver that hangs is a finding, however fast it starts`() throws {
    let bench = try Workbench.withNodes()
    try bench.write(
      #"""
      while read -r line; do
        case $line in *'"init"'*) type=init ;; *) type=generate; test -e hung || { : >hung; read -r line; } ;; esac
        id=${line##*:}
        echo "{\"body\":{\"type\":\"${type}_ok\",\"id\":${id%??},\"in_reply_to\":${id%??}}}"
      done
      """#, to: "driver.sh")
    try bench.hosting("idle", clients: #"workload: "unique-ids", count: 1, rate: 2"#)
    try bench.edit(
      "s.json5", #""\#(Workbench.python)", "hosted.py", "sleeps", "3""#, #""sh", "driver.sh""#)
    let result = try bench.host()
    #expect(try result.code == 1 && result.value("operations.info") == 1, "\(result.output)")
  }

  @Test func `a queue that cannot be drained does not serve again`() throws {
    let bench = try Workbench.withNodes()
    try bench.write(
      #"""
      import json, sys
      held = []
      for line in sys.stdin:
          body = json.loads(line)["body"]
          reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
          if body["type"] == "enqueue":
              held.append(body["element"])
          elif body["type"] == "dequeue" and held:
              reply["element"] = held.pop(0)
          elif body["type"] != "init":
              reply.update(type="error", code=20 if body["type"] == "dequeue" else 11)
          print(json.dumps({"body": reply}))
      """#, to: "driver.py")
    try bench.hosting("idle", clients: #"workload: "queue", count: 1"#)
    try bench.edit("s.json5", #""hosted.py", "sleeps", "3""#, #""driver.py""#)
    let result = try bench.host()
    #expect(result.code == 1 && result.output.contains("had no drain succeed"), "\(result.output)")
  }

  /// The driver refuses writes for longer than both phases last.
  @Test func `a run goes on until every kind of operation has succeeded`() throws {
    let bench = try Workbench.withNodes()
    try bench.write(
      #"""
      import json, sys, time
      value, opens = None, time.monotonic() + 14
      for line in sys.stdin:
          body = json.loads(line)["body"]
          reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": value}
          if body["type"] == "read" and value is None:
              reply.update(type="error", code=20)
          elif body["type"] == "write" and time.monotonic() < opens:
              reply.update(type="error", code=11)
          else:
              value = body.get("to", body.get("value", value))
          print(json.dumps({"body": reply}))
      """#, to: "driver.py")
    try bench.hosting("idle", clients: #"workload: "lin-kv", count: 1, rate: 5"#)
    try bench.edit("s.json5", #""hosted.py", "sleeps", "3""#, #""driver.py""#)
    let result = try bench.host()
    #expect(result.code == 0, "\(result.output)")
  }

  /// An element shows 900 ms after its add, so the final read must still wait for a whole quiet phase.
  @Test(arguments: [(14, 0), (1_000, 1)])
  func `the final reads wait until an add has succeeded`(opens: Int, code: Int32) throws {
    let bench = try Workbench.withNodes()
    try bench.write(
      #"""
      import json, sys, time
      added, opens = {}, time.monotonic() + \#(opens)
      for line in sys.stdin:
          body, now = json.loads(line)["body"], time.monotonic()
          reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
          if body["type"] == "read":
              reply["value"] = [element for element in added if added[element] + 0.9 < now]
          elif body["type"] == "add" and now < opens:
              reply.update(type="error", code=11)
          elif body["type"] == "add":
              added[body["element"]] = now
          print(json.dumps({"body": reply}))
      """#, to: "driver.py")
    try bench.hosting("idle", clients: #"workload: "set", count: 1, rate: 5"#)
    try bench.edit("s.json5", #""hosted.py", "sleeps", "3""#, #""driver.py""#)
    let result = try bench.host()
    #expect(result.code == code, "\(result.output)")
    #expect(result.output.contains("no add succeeded") == (code == 1))
  }

  /// The store opens after the quiet phase, and one commit alone would leave isolation undecided.
  @Test func `transactions go on until there are enough commits to judge`() throws {
    let bench = try Workbench.withNodes()
    try bench.write(
      #"""
      import json, sys, time
      lists, opens = {}, time.monotonic() + 14
      for line in sys.stdin:
          body = json.loads(line)["body"]
          reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
          if body["type"] == "txn" and time.monotonic() < opens:
              reply.update(type="error", code=11)
          elif body["type"] == "txn":
              reply["txn"] = body["txn"]
              for step in reply["txn"]:
                  if step[0] == "r":
                      step[2] = list(lists.get(step[1], []))
                  else:
                      lists.setdefault(step[1], []).append(step[2])
          print(json.dumps({"body": reply}))
      """#, to: "driver.py")
    try bench.hosting("idle", clients: #"workload: "txn-list-append", count: 1, rate: 5"#)
    try bench.edit("s.json5", #""hosted.py", "sleeps", "3""#, #""driver.py""#)
    let result = try bench.host()
    #expect(result.code == 0, "\(result.output)")
    #expect(result.output.contains(#/"ok":2[01]}/#), "\(result.output)")
  }

  @Test func `no command starts unless it is allowed`() throws {
    let bench = try Workbench.withNodes()
    try bench.hosting("idle", role: #"setup: ["true"]"#)
    let refused = try bench.orrery("run s.json5", allowing: "hosted.py idle")
    #expect(refused.code == 64 && refused.errors.contains("--allow true\n"), "\(refused.errors)")
    #expect(
      !refused.errors.contains("hosted.py idle") && refused.errors.contains("--allow-scenario"))
  }

  @Test func `a shrunk run finds the files of its scenario from another folder`() throws {
    let bench = try Workbench.withNodes()
    try bench.hosting("exits 1")
    try #require(try bench.shell("mkdir suite kept && mv s.json5 hosted.py suite").code == 0)
    let shrunk = try bench.orrery("shrink suite/s.json5@1 --allow-scenario --for 10s")
    try bench.write(shrunk.output, to: "kept/c.json5")
    let replay = try bench.orrery("replay kept/c.json5 --allow-scenario --no-story")
    #expect(replay.code == 1 && replay.output.contains("STILL FAILING"), "\(shrunk.errors)")
  }

  @Test func `the tutorial's bug is found, told and mended`() throws {
    let bench = try Workbench.withNodes()
    let example = Workbench.repository.appending(path: "examples/servers/tutorial").path
    try #require(try bench.shell("cp -RL \(example) tutorial").code == 0)
    for _ in 0..<2 {
      try bench.edit("tutorial/power-loss.json5", #"["python3""#, #"["\#(Workbench.python)""#)
    }
    #expect(try bench.orrery("run tutorial/power-loss.json5 --allow-scenario --no-story").code == 1)
    let script = "faults={script:[{at:'200ms',for:'10ms',do:'power-loss',node:'n1'}]}"
    let short = "\(script)&phases.chaos=220ms&phases.quiet=200ms&clients.rate=100 --seed 2"
    let found = try bench.orrery("run tutorial/power-loss.json5?\(short) --allow-scenario")
    #expect(
      found.code == 1 && found.output.contains(/unsynced\s+write|creation\s+of\s+wal/),
      "\(found.output)")
    #expect(found.output.contains(/logs:\s+recovered/))
    #expect(
      try bench.read(".orrery/runs/tutorial-power-loss@0x1/n1.log").contains("recovered 0 records"))
    try bench.edit("tutorial/power-loss.json5", #""server.py""#, #""server.py", "--fsync""#)
    #expect(try bench.orrery("run tutorial/power-loss.json5 --allow-scenario").code == 0)
  }
}
