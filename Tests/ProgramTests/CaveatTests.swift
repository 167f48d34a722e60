import Foundation
import ProtocolKit
import TestKit
import Testing

/// Every kind of caveat reaches the exit code and every format of every command that judges something.
@Suite(.enabled(if: Workbench.canHost)) struct CaveatTests {
  /// Each of these passes without a caveat that rules that out.
  private static let commands = [
    "run s.json5 --allow-scenario", "replay s.json5@1 --allow-scenario",
    "fuzz s.json5 --allow-scenario --seed 1 --runs 1 --jobs 1",
    "test --seed 1 --runs 1 --jobs 1 OPTIONS -- true", "test --replay 1 OPTIONS -- true",
    "check history.edn --model register",
    "compare s.json5 --allow-scenario --vary phases.quiet=1s,2s --runs 1 --jobs 1",
    "budget s.json5 --allow-scenario --runs 1 --jobs 1",
    "review long.json5 --allow-scenario --faults crash-one-db-200ms --runs 1 --jobs 1",
    "maelstrom test -w echo --node-count 1 --time-limit 1 --seed 1 OPTIONS --bin \(Workbench.python) echo.py clocks",
  ]
  private static let remarks: [Caveat.Kind] = [.otherVersion, .refusedCall, .unexplored]
  private static let gaps = Caveat.Kind.allCases.filter { !remarks.contains($0) }

  private let bench: Workbench

  init() throws {
    bench = try Workbench.withNodes()
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { db: 1 },
          options: { programs: { db: { command: ["sleep", "99"] } } } },
        clients: { command: ["true"] }, phases: { chaos: "1s", quiet: "1s" },
        axes: { quiet: { means: "of quiet", origin: "1s", step: "1s", up_to: "2s", set: { "phases.quiet": "$" } } } }
      """, to: "s.json5")
    // A review needs a test that outlasts its fault.
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { db: 1 },
          options: { programs: { db: { command: ["sleep", "99"] } } } },
        clients: { command: ["sleep", "5"] }, phases: { chaos: "1s", quiet: "10s" } }
      """, to: "long.json5")
    try bench.write(
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 0, :type :invoke, :f :read, :value nil}
      {:process 0, :type :ok, :f :read, :value 1}
      """, to: "history.edn")
  }

  private func run(
    _ command: String, _ options: String, planting kinds: [Caveat.Kind],
    environment: [String: String] = [:]
  ) throws -> Workbench.Result {
    let line =
      command.contains("OPTIONS")
      ? command.replacing("OPTIONS", with: options) : "\(command) \(options)"
    let planted = ["ORRERY_PLANTED_CAVEATS": kinds.map(\.rawValue).joined(separator: ",")]
    return try bench.start(line, environment: environment.merging(planted) { $1 }).result()
  }

  private func expect(_ kinds: [Caveat.Kind], in text: String, of format: String) {
    let missing = kinds.filter { !text.contains("planted-\($0.rawValue)") }
    #expect(missing == [], "\(format): \(text.prefix(2_000))")
  }

  /// An audit tries every kind alone with every command; otherwise one command does, and the others try two.
  private static func kinds(for command: String) -> [Caveat.Kind] {
    isAuditing || command == commands[0] ? Caveat.Kind.allCases : [gaps[0], remarks[0]]
  }

  @Test(arguments: commands)
  func `each kind decides the exit code, and JSON says so`(command: String) throws {
    #expect(try run(command, "", planting: []).code == 0)
    for kind in Self.kinds(for: command) {
      let result = try run(command, "--json", planting: [kind])
      let isGap = Self.gaps.contains(kind)
      #expect(result.code == (isGap ? 2 : 0), "\(kind): \(result.errors)")
      let name = kind.rawValue
      let record = #"{"inconclusive":\#(isGap),"kind":"\#(name)","text":"planted-\#(name)"}"#
      #expect(result.output.contains(record), "\(result.output.suffix(2_000))")
      try JSONSchema.expectValid(result.lines, from: command)
    }
  }

  @Test(arguments: commands, [gaps, remarks])
  func `people and pipes see each kind`(command: String, kinds: [Caveat.Kind]) throws {
    let code: Int32 = kinds == Self.gaps ? 2 : 0
    let text = try run(command, "", planting: kinds)
    expect(kinds, in: text.output, of: "text")
    let plain = try run(command, "--plain", planting: kinds)
    expect(kinds, in: plain.errors, of: "plain")
    #expect(text.code == code && plain.code == code)
  }

  @Test(arguments: [commands[2], commands[3], "merge r.jsonl"], [gaps, remarks])
  func `the reports of a campaign have each kind`(command: String, kinds: [Caveat.Kind]) throws {
    let isMerge = command.hasPrefix("merge")
    if isMerge { _ = try run(Self.commands[2], "--results r.jsonl", planting: kinds) }
    let result = try run(
      command, "--junit j.xml --sarif s.sarif --output p.html", planting: isMerge ? [] : kinds,
      environment: ["GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": "job.md"])
    let isGap = kinds == Self.gaps
    #expect(result.code == (isGap ? 2 : 0), "\(result.errors)")
    for path in ["j.xml", "s.sarif", "p.html", "job.md"] {
      expect(kinds, in: try bench.read(path), of: path)
    }
    expect(kinds, in: result.errors, of: "annotations")
    #expect(try bench.read("j.xml").contains("<error") == isGap)
    #expect(try bench.read("s.sarif").contains(#""executionSuccessful":\#(!isGap)"#))
    #expect(result.errors.contains("::error") == isGap)
  }

  @Test(arguments: [
    "check history.edn --model register", "report s.json5@1 --allow-scenario", commands[8],
  ])
  func `the page of a history, a run or a review has each kind`(command: String) throws {
    _ = try run(command, "--output p.html", planting: Caveat.Kind.allCases)
    expect(Caveat.Kind.allCases, in: try bench.read("p.html"), of: "the page")
  }

  @Test func `the manual explains each kind`() throws {
    let page = try String(
      contentsOf: Workbench.repository.appending(path: "docs/reference/commands.md"),
      encoding: .utf8)
    #expect(Caveat.Kind.allCases.filter { !page.contains("| `\($0.rawValue)` |") } == [])
  }
}
