import Foundation
import Testing

/// What the workloads of drivers see, and what they allow after a disk error, on the store of `damage.py`.
@Suite(.enabled(if: Workbench.canHost)) struct DamageTests {
  private static let failedSyncs: String =
    #"{ at: "300ms", for: "300ms", do: "fsync-error", node: "n1" }"#

  private let bench: Workbench

  init() throws { bench = try Workbench.withNodes() }

  private func run(
    _ workload: String, flaw: String = "", servers: Int = 1, clients: String = "count: 1",
    script: String = "", chaos: String = "1s", as verb: String = "run --keep"
  ) throws -> (code: Int32, text: String) {
    let command = { (role: String) in
      "command: \([Workbench.python, "-S", "damage.py", role, flaw])"
    }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: \(servers) }, options: { ready_within: "3s",
          programs: { store: { \(command("server")), ready: { port: 7000 } } } } },
        clients: { workload: "\(workload)", \(command("driver")), rate: 40, \(clients) }, disk: { sync: "1ms" },
        faults: { script: [\(script)] }, phases: { chaos: "\(chaos)", quiet: "200ms" } }
      """, to: "s.json5")
    let result = try bench.orrery("\(verb) s.json5 --allow-scenario --no-story --seed 1")
    let words = (result.output + result.errors).split(whereSeparator: \.isWhitespace)
    return (result.code, words.joined(separator: " "))
  }

  @Test(arguments: [
    ("stale", false, 0, "stale yes, allowed by clients.linearizable: false"),
    ("stale", true, 1, "stale yes, violating set-full"),
    ("", true, 0, "stale none (checked by set-full)"),
  ])
  func `a stale read of a set is counted, and fails on request`(
    flaw: String, isStrict: Bool, code: Int32, row: String
  ) throws {
    let result = try run("set", flaw: flaw, clients: "count: 1, linearizable: \(isStrict)")
    #expect(result.code == code && result.text.contains(row), "\(result.text)")
  }

  @Test(arguments: [
    ("set", "one final read does not return it"), ("lin-kv", "violates linearizable"),
    ("txn-list-append", "isolation"),
  ])
  func `a server without a client has diverged`(workload: String, words: String) throws {
    let result = try run(workload, flaw: "diverged", servers: 3)
    #expect(result.code == 1 && result.text.contains(words), "\(result.text)")
  }

  @Test func `a standby that cannot be read is named, and is no finding`() throws {
    let result = try run(
      "txn-list-append", flaw: "standby", servers: 3, as: "fuzz --runs 2 --jobs 1")
    #expect(result.code == 0, "\(result.text)")
    #expect(result.text.contains(/in 2 runs final reads are missing from a server: n2(?! and)/))
  }

  @Test func `writes have padding, and each server is asked for each key once`() throws {
    let result = try run("lin-kv", servers: 2, clients: "count: 3, value_bytes: [70, 70]")
    #expect(result.code == 0 && !result.text.contains("final reads are"), "\(result.text)")
    let requests = try bench.logged("got", by: "n1").map { $0.split(separator: " ") }
    #expect(requests.allSatisfy { $0[2] == ($0[0] == "read" ? "None" : "70") })
    let keys = Array(Set(requests.filter { $0[0] == "write" }.map { $0[1] }))
    let last = requests.suffix(2 * keys.count).filter { $0[0] == "read" }.map { $0[1] }
    #expect(keys.count > 3 && last.sorted() == (keys + keys).sorted())
  }

  @Test func `damage that a driver reports is a finding`() throws {
    let result = try run("set", flaw: "corrupt")
    #expect(
      result.code == 1 && result.text.contains(/values-intact.*a page of zeros/), "\(result.text)")
  }

  @Test(arguments: [("", 0), ("stuck", 0), ("alarm", 1)])
  func `a failed commit may take effect, and a server may refuse writes until its restart`(
    flaw: String, code: Int32
  ) throws {
    let result = try run("set", flaw: flaw, script: Self.failedSyncs)
    #expect(result.code == code, "\(result.text)")
    #expect(result.text.contains("had no add succeed") == (flaw == "alarm"), "\(result.text)")
  }

  @Test func `a server may stop when it sees a full disk`() throws {
    let script = Self.failedSyncs.replacing("fsync-error", with: "full-disk")
    let result = try run("set", flaw: "asks-for-room", script: script)
    #expect(try result.code == 0 && bench.logged("no", by: "n1") == ["room"], "\(result.text)")
  }

  @Test(arguments: [("dropped", 2), ("kept", 1)])
  func `a server may refuse files from which a failed sync dropped pages`(
    cache: String, code: Int32
  )
    throws
  {
    let script =
      Self.failedSyncs.replacing(" }", with: #", cache: "\#(cache)" }"#)
      + #", { at: "1800ms", for: "100ms", do: "power-loss", node: "n1" }"#
    let result = try run("set", flaw: "aborts", script: script, chaos: "2s")
    #expect(result.code == code && result.text.contains("server-recovers"), "\(result.text)")
  }

  @Test func `bounds in the wrong order are refused`() throws {
    let result = try run("set", clients: "count: 1, value_bytes: [9, 1]")
    #expect(result.code == 65 && result.text.contains("the least and the most"), "\(result.text)")
  }
}
