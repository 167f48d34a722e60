import Foundation
import Testing

/// `clients.http`, on the service of `web.py`.
@Suite struct HTTPWorkloadTests {
  private static let set: String = #"""
    workload: "set", http: { port: 8080,
      add: { path: "/set", form: { "the element": "${element}" } },
      read: { path: "/set", value: "$.items[*].name|last-number", status: { "404": "not-found" } } }
    """#

  private static func registers(status: String = "") -> String {
    #"""
    workload: "lin-kv", http: { port: 8080, headers: { "X-Client": "${client}" },
      read: { path: "/k ${key}", value: "$.kvs[0].value|base64", status: { "404": "not-found" } },
      write: { method: "PUT", path: "/k ${key}?v=${value|base64}", status: { \#(status) },
        json: { to: "${value|base64}", note: "\"${key}\" $${key}" } },
      cas: { method: "PATCH", path: "/k ${key}", json: { from: "${from}", to: "${to|base64}" },
        value: "$.succeeded", if_missing: "precondition-failed" } }
    """#
  }

  private let bench: Workbench

  init() throws { bench = try Workbench.withNodes() }

  private func run(_ clients: String, flaw: String = "", script: String = "") throws
    -> Workbench.Result
  {
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { web: 1 }, options: { programs: {
          web: { command: \([Workbench.python, "-S", "web.py", flaw]), ready: { port: 8080 } } } } },
        faults: { script: [\(script)] }, phases: { chaos: "2s", quiet: "500ms" },
        clients: { count: 1, timeout: "200ms", \(clients) } }
      """, to: "s.json5")
    return try bench.host()
  }

  @Test(.enabled(if: Workbench.canHost))
  func `values are escaped for where they stand`() throws {
    let result = try run(Self.registers())
    #expect(result.code == 0, "\(result.output)\(result.errors)")
    let requests: [String] = try bench.logged("got", by: "n1")
    let write: String =
      #"PUT /k%200?v=MQ%3D%3D n2 application/json {"to":"MQ==","note":"\"0\" ${key}"}"#
    #expect(requests.contains(write), "\(requests)")
    #expect(requests.contains { $0.contains(/^PATCH .* \{"from":\d+,"to":".+"\}/) })
  }

  @Test(.enabled(if: Workbench.canHost))
  func `a compare-and-set can spell out the filler that was written`() throws {
    let clients = Self.registers().replacing("?v=${value|base64}", with: "?${value}${padding}")
      .replacing(
        #"}", json: { from"#, with: #"}?${to}${padding}&${from}${from_padding}", json: { from"#)
    #expect(try run(clients + ", value_bytes: [20, 60]").code == 0)
    let log = try bench.logged("got", by: "n1").joined(separator: " ")
    let written = log.matches(of: /\?(\d+_[A-Za-z]{19,59})[ &]/).map { $0.1 }
    let expected = log.matches(of: /&(\w+)/).map { $0.1 }
    #expect(!expected.isEmpty && expected.allSatisfy { written.contains($0) }, "\(log)")
  }

  @Test(.enabled(if: Workbench.canHost), arguments: ["500", "cuts", "hangs"])
  func `a write that takes effect without a proper response is no finding`(flaw: String) throws {
    let result = try run(Self.registers(), flaw: flaw)
    #expect(result.code == 0, "\(result.output)")
    #expect(result.output.contains("(code 13)"), "\(result.output)")
  }

  @Test(.enabled(if: Workbench.canHost))
  func `a status that is mapped to fail must have no effect`() throws {
    let result = try run(Self.registers(status: #""5xx": "fail""#), flaw: "500")
    #expect(try result.value("finding.property") == "linearizable", "\(result.output)")
  }

  @Test(.enabled(if: Workbench.canHost))
  func `a set that a crash empties has lost elements, and a refused connection is definite`() throws
  {
    #expect(try run(Self.set).code == 0)
    let result = try run(Self.set, script: #"{ at: "1s", for: "500ms", do: "crash", node: "n1" }"#)
    #expect(try result.value("finding.property") == "set-full", "\(result.output)")
    #expect(result.output.contains("Connection refused (code 11)"), "\(result.output)")
  }

  @Test(.enabled(if: Workbench.canHost), arguments: ["$.item[*].name", "$.items[*].id"])
  func `a path that finds nothing blames the mapping, and not the service`(path: String) throws {
    let result = try run(Self.set.replacing("$.items[*].name", with: path))
    #expect(try result.value("finding.property") == "driver-works", "\(result.output)")
    #expect(result.output.contains(path), "\(result.output)")
  }

  @Test(arguments: [
    ("${element}", "${elment}", #"no field "elment""#), ("${element}", "${element", "without a }"),
    ("${element}", "${element|hex}", #"unknown filter "hex""#),
    ("$.items[*]", "$.items[", "the path cannot be read"),
    ("$.items", "items", "must be a JSON path"),
    (#""404""#, #""4""#, "is no status"), ("not-found", "notfound", "unknown outcome"),
    ("add:", "put:", #"missing key "add""#), ("form:", #"body: "", form:"#, "one body"),
    (#"add: { path: "/"#, #"add: { path: ""#, "must begin with /"),
    ("port:", #"headers: { A: "x\ny" }, port:"#, "line break"),
    ("http:", #"command: ["x"], http:"#, "Orrery supplies the driver"),
    (#""set", h"#, #""http", h"#, "another workload"),
  ])
  func `a mistake in the mapping is refused with its place`(
    old: String, new: String, complaint: String
  ) throws {
    let result = try run(Self.set.replacing(old, with: new))
    let text: String = result.output + result.errors
    #expect(result.code == 65 && text.contains(/s\.json5:[5-7]:\d+/), "\(text)")
    #expect(text.replacing("\\", with: "").contains(complaint), "\(text)")
  }
}
