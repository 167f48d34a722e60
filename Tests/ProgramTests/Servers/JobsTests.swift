import Foundation
import Testing

/// The workload `jobs`, on the queue of `jobs.py`.
@Suite(.enabled(if: Workbench.canHost)) struct JobsTests {
  private static let crash: String = #"{ at: "1s", for: "100ms", do: "crash", node: "n1" }"#
  /// Each job takes long enough for the worker to be busy at the crash.
  private static let busy: String = #"rate: 5, work: "600ms", deadline: "20s""#

  private func run(
    _ flaw: String, clients: String = #"rate: 4, work: "100ms", deadline: "1s""#,
    script: String = crash, check: String = "", flags: String = "--json", chaos: Int = 2
  ) throws -> Workbench.Result {
    let bench = try Workbench.withNodes()
    let command = { (words: String...) in "command: \([Workbench.python, "-S", "jobs.py"] + words)"
    }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { queue: 1 }, options: { ready_within: "4s",
          programs: { queue: { \(command("server", flaw)), ready: { port: 7000 } } } } },
        clients: { workload: "jobs", count: 1, \(command("driver")), \(clients) },
        faults: { script: [\(script)] }, phases: { chaos: "\(chaos)s", quiet: "1s" }, check: { \(check) } }
      """, to: "s.json5")
    return try bench.orrery("run s.json5 \(flags) --allow-scenario --no-story --seed 1")
  }

  private func expect(
    _ result: Workbench.Result, finds kind: String, saying text: Regex<Substring>
  )
    throws
  {
    try #require(result.code == 1, "\(result.output)\(result.errors)")
    let detail: String = try result.value("finding.detail") ?? ""
    #expect(try result.value("finding.kind", as: String.self)?.contains(kind) == true, "\(detail)")
    #expect(detail.contains(text), "\(detail)")
  }

  @Test func `a job that a crash interrupts may start again, and delays are waited for`() throws {
    let result = try run(
      "", clients: Self.busy + #", delay: "40s""#, check: #"duplicates: "fail""#, flags: "--log")
    #expect(result.code == 0, "\(result.output.suffix(2_000))\(result.errors)")
    let crash = try #require(result.output.firstRange(of: "crash n1 for"))
    let report = /asks: (start|done) "n1" of key (\d+)/
    let last = try #require(result.output[..<crash.lowerBound].matches(of: report).last)
    let later = result.output[crash.upperBound...].matches(of: report).filter { $0.2 == last.2 }
    #expect(([last] + later).map { String($0.1) } == ["start", "start", "done"])
  }

  @Test func `a job that is acknowledged before it is done is lost`() throws {
    try expect(
      run("acks-early", clients: Self.busy), finds: "lost",
      saying: /job \d+ was accepted at \S+, started on n1 at \S+, and had not finished by/)
  }

  @Test func `a worker that never resumes has stalled`() throws {
    try expect(run("stalls"), finds: "stalled", saying: /neither it nor any later job was done/)
  }

  @Test func `a worker may back off only after a long outage`() throws {
    let clients: String = #"rate: 1, per: "2s", work: "10ms", deadline: "1s", max_wait: "1s""#
    let outage: String = #"{ at: "8s", for: "55s", do: "crash", node: "n1" }"#
    let patient = try run("backs-off", clients: clients, script: outage, chaos: 63)
    #expect(patient.code == 0, "\(patient.output)")
    try expect(run("backs-off"), finds: "late", saying: /it was due at/)
  }

  @Test func `a worker that only polls misses max_wait, and a prompt one does not`() throws {
    let clients: String = #"rate: 2, work: "50ms", deadline: "6s", max_wait: "1s""#
    try expect(run("polls", clients: clients), finds: "late", saying: /due at \S+ \(max_wait\)/)
    #expect(try run("", clients: clients).code == 0)
  }

  @Test func `a job that is done twice fails where the scenario says so`() throws {
    try expect(
      run("twice", script: "", check: #"duplicates: "fail""#), finds: "duplicated",
      saying: /job 2 .*finished on n1 at \S+, finished on n1/)
    let allowed = try run("twice", script: "", flags: "")
    #expect(allowed.code == 0 && allowed.output.contains(/duplicated +yes/), "\(allowed.output)")
  }

  @Test(arguments: [
    ("invents", "job 900 had not been submitted"), ("refuses", "job 2 was refused"),
  ])
  func `a job that was not accepted must not run`(flaw: String, text: String) throws {
    try expect(run(flaw, script: ""), finds: "unexpected", saying: Regex(text))
  }

  @Test(arguments: [
    ("silent", #"deadline: "1s""#, "no job was done"),
    ("garbles", #"rate: 4, deadline: "1s""#, "n1 wrote [finished 2]"),
    ("", #"rate: 5, work: "1s", deadline: "1s""#, "behind a backlog"),
    ("", #"rate: 20, work: "2s", deadline: "1s""#, "the workers were still busy"),
  ])
  func `a backlog, or a report that is missing or unreadable, leaves the run undecided`(
    flaw: String, clients: String, reason: String
  ) throws {
    let result = try run(flaw, clients: clients, script: "")
    #expect(result.code == 2 && result.output.contains(reason), "\(result.output)")
  }
}
