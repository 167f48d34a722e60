import Foundation
import Testing

/// A function marked `@probe` in a file of `Tests/Nodes`.
struct Probe: CustomTestStringConvertible {
  static let filesOfNodes = ["probe.py", "calls.py"]
  static let filesOfServers = ["sockets.py", "files.py"]

  let file: String
  let name: String

  var testDescription: String { name }

  static func all(in files: [String] = filesOfNodes + filesOfServers) throws -> [Probe] {
    try files.flatMap { file in
      let text = try String(contentsOf: Workbench.nodes.appending(path: file), encoding: .utf8)
      let names = text.components(separatedBy: "@probe\ndef ").dropFirst()
      try #require(!names.isEmpty)
      return names.map { Probe(file: file, name: String($0.prefix { $0 != "(" })) }
    }
  }

  /// What it has reported in a log.
  func report(in log: String) -> String? {
    log.components(separatedBy: "probe \(name) ").dropFirst().first.map {
      String($0.prefix { $0 != "\n" })
    }
  }
}

/// Each probe sees under the supervisor what it sees on Linux.
struct ProbeTests {
  private typealias Logs = [String: Result<(native: String, simulated: String), any Error>]

  // A file runs once in each way, for all its probes.
  private static let ofNodes = logs(of: Probe.filesOfNodes) { bench, file in
    let result = try bench.test(file, "-w echo --node-count 1 --time-limit 1 --seed 1")
    // Where supervision fails, Orrery runs the node natively, which would agree with anything.
    try #require(!result.output.contains("real time"), "\(result.output)")
    let folder = try #require(result.output.firstMatch(of: /files +(\S+)/)?.1, "\(result.errors)")
    return (result, try bench.read("\(folder)/node-logs/n0.log"))
  }
  private static let ofServers = logs(of: Probe.filesOfServers) { bench, file in
    try bench.hosting("idle")
    try bench.edit("s.json5", #""hosted.py", "sleeps", "3""#, #""\#(file)""#)
    return (try bench.host(), try bench.read(".orrery/runs/s@0x1/n2.log"))
  }

  private static func logs(
    of files: [String], simulate: (Workbench, String) throws -> (Workbench.Result, log: String)
  ) -> Logs {
    var logs: Logs = [:]
    for file in files {
      logs[file] = Result {
        let bench = try Workbench.withNodes()
        let (result, log) = try simulate(bench, file)
        #expect(result.code == 0, "\(file): \(result.output)\(result.errors)")
        // Stderr is a pipe, as under the supervisor.
        return (try bench.shell("\(Workbench.python) \(file) 2>&1 | cat").output, log)
      }
    }
    return logs
  }

  private func expectAgreement(of probe: Probe, in logs: Logs) throws {
    let (native, simulated) = try #require(logs[probe.file]).get()
    let expected = try #require(probe.report(in: native), "\(native.suffix(1_000))")
    #expect(expected.hasPrefix("returned "))
    #expect(probe.report(in: simulated) == expected)
  }

  @Test(.enabled(if: Workbench.canSupervise), arguments: try Probe.all(in: Probe.filesOfNodes))
  func `a Maelstrom node sees what it sees on Linux`(probe: Probe) throws {
    try expectAgreement(of: probe, in: Self.ofNodes)
  }

  @Test(.enabled(if: Workbench.canHost), arguments: try Probe.all(in: Probe.filesOfServers))
  func `a real server sees what it sees on Linux`(probe: Probe) throws {
    try expectAgreement(of: probe, in: Self.ofServers)
  }

  @Test func `no two probes share a name`() throws {
    let names = try Probe.all().map(\.name)
    #expect(Set(names).count == names.count, "\(names.sorted())")
  }
}
