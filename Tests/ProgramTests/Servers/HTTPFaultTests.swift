import Foundation
import Testing

/// The faults of HTTP and of datagrams, and lost replies in TLS; the test programs check what they see.
@Suite(.enabled(if: Workbench.canHost)) struct HTTPFaultTests {
  private let bench: Workbench

  init() throws {
    bench = try Workbench.withNodes()
    try FileManager.default.copyItem(
      at: Workbench.nodes.appending(path: "../../python/orrery_sim/cluster.py"),
      to: bench.folder.appending(path: "cluster.py"))
  }

  private static func command(_ words: String..., in file: String = "http_faults.py") -> String {
    "command: \([Workbench.python, "-ISu", file] + words)"
  }

  private func write(
    clients: String, server: String = command("serve"), faults: String = "", options: String = ""
  ) throws {
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { api: 1 },
          options: { programs: { api: { \(server), ready: { port: 8080 } } }, \(options) } },
        clients: { \(clients) }, faults: { \(faults) }, phases: { chaos: "2s", quiet: "1s" } }
      """, to: "s.json5")
  }

  private func expectPass(counting evidence: String, in range: ClosedRange<Int>) throws {
    let result = try bench.host()
    let count: Int = try result.value("faults.\(evidence)") ?? 0
    #expect(result.code == 0 && range.contains(count), "\(result.output)\(result.errors)")
  }

  @Test func `a test sees the errors, delays and truncations that it injects`() throws {
    try write(clients: Self.command("plain"))
    try expectPass(counting: "http-errors", in: 7...7)
  }

  @Test func `the faults work behind the TLS of an outside service`() throws {
    let server = Self.command("serve") + #", stands_for: "https://api.example.com""#
    try write(clients: Self.command("outside"), server: server)
    try expectPass(counting: "replies-lost", in: 1...1)
  }

  @Test func `datagrams are lost, reordered and duplicated in both directions`() throws {
    try write(clients: Self.command("datagrams"), server: Self.command("echo"))
    try expectPass(counting: "datagrams-disturbed", in: 161...240)
  }

  @Test func `a random error finds an unsafe retry, and its capsule tells what it hit`() throws {
    try write(clients: Self.command("retries"), faults: #""http-error": { every: "200ms" }"#)
    let shrunk = try bench.orrery("shrink s.json5@1 --allow-scenario --for 1s")
    try bench.write(shrunk.output, to: "c.json5")
    let replay = try bench.orrery("replay c.json5 --allow-scenario --no-story --log")
    let told = #"answers "POST /pay" of n2, but the client gets a 50"#
    #expect(replay.code == 1 && replay.output.contains(told), "\(shrunk.errors)\(replay.output)")
  }

  @Test func `the built-in driver takes what is injected as unknown`() throws {
    try write(
      clients: #"""
        workload: "set", count: 1, http: { port: 8080,
          add: { path: "/set", form: { "the element": "${element}" }, status: { "5xx": "fail" } },
          read: { path: "/set", value: "$.items[*].name|last-number", status: { "404": "not-found" } } }
        """#, server: Self.command("", in: "web.py"),
      faults: """
        script: [{ at: "0s", for: "1s", do: "http-error", node: "n1", when: "after", share: 1 },
          { at: "1s", for: "1s", do: "http-truncation", node: "n1", share: 1 }]
        """)
    try expectPass(counting: "http-errors", in: 2...1_000)
  }

  @Test func `a lost reply spares handshakes, and the output says what TLS hides`() throws {
    let made = try bench.shell(
      "openssl req -x509 -newkey ed25519 -nodes -subj /CN=n1 -days 36500 -keyout k -out c && cat k c >a.pem"
    )
    try #require(made.code == 0, "\(made.errors)")
    try write(
      clients: Self.command("ask", "a.pem", in: "handshakes.py"),
      server: Self.command("serve", "a.pem", in: "handshakes.py"), options: #"date: "2090-01-01""#)
    let result = try bench.host()
    #expect(try result.value("faults.replies-lost") == 12)
    #expect(result.code == 0, "\(result.output)\(result.errors)")
    for text in ["cannot match at n1:8080, which speaks TLS", "HTTP faults cannot hit n1:8080"] {
      #expect(result.output.contains(text))
    }
  }
}
