import Foundation
import TestKit
import Testing

/// Campaigns that are killed, and gone on with from the file of their results.
@Suite struct ResumptionTests {
  private static let scenarios = "raft/defects/raft-ack-before-fsync raft/steady"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// The records of a kind in a file of results.
  private func records(_ kind: String, in path: String) throws -> [Substring] {
    try workbench.read(path).split(separator: "\n").filter { $0.contains("\"kind\":\"\(kind)\"") }
  }

  @Test func `a campaign that is killed again and again loses nothing`() throws {
    let (kills, runs) = isAuditing ? (50, 3_000) : (4, 60)
    let line = "fuzz \(Self.scenarios) --seed 9 --runs \(runs) --no-story --json -q"
    let whole = try workbench.orrery(line).lines.last
    var dice = SystemRandomNumberGenerator()
    var delays: [Int] = []
    for _ in 0..<kills {
      let command = try workbench.start("\(line) --results found.jsonl --resume")
      delays.append(Int.random(in: 0...300, using: &dice))
      usleep(UInt32(delays[delays.count - 1]) * 1_000)
      kill(command.process.processIdentifier, SIGKILL)
      let told = try command.result().output.matches(of: /F-\w{8}/).map(\.output)
      let kept = told.isEmpty ? "" : try workbench.orrery("merge found.jsonl --plain").output
      #expect(told.allSatisfy { kept.contains($0) }, "killed after \(delays) ms")
    }
    let last = try workbench.orrery("\(line) --results found.jsonl --resume --jobs 1")
    #expect(last.lines.last == whole, "killed after \(delays) ms")
    #expect(try records("header", in: "found.jsonl").count == 1)
    #expect(try !records("finding", in: "found.jsonl").isEmpty)
    #expect(try workbench.orrery("merge found.jsonl --json").lines.last == whole)
  }

  @Test(.slowInDebug)
  func `a balanced campaign is the same in shards, and when it is resumed`() throws {
    let line = "fuzz raft/steady raft/partitions --seed 9 --no-story --json -q"
    let whole = try workbench.orrery("\(line) --balance --runs 8")
    #expect(whole.lines.first?.contains(#""shares":[1,3]"#) == true)
    for part in 1...2 {
      _ = try workbench.orrery(
        "\(line) --balance --runs 8 --part \(part)/2 --results \(part).jsonl")
    }
    #expect(try workbench.orrery("merge 1.jsonl 2.jsonl --json").lines.last == whole.lines.last)
    _ = try workbench.orrery("\(line) --balance --runs 3 --results all.jsonl")
    let resumed = try workbench.orrery("\(line) --runs 8 --results all.jsonl --resume")
    #expect(resumed.lines.last == whole.lines.last)
    #expect(try workbench.orrery("fuzz raft/steady --balance --seeds 1..2").code == 64)
  }

  @Test func `half a line at the end of a file counts as not written`() throws {
    let line = "fuzz raft/steady --seed 9 --runs 4 --results found.jsonl --resume"
    #expect(try workbench.orrery(line).code == 0)
    let text = try workbench.read("found.jsonl")
    try workbench.write(text + "{\"kind\":\"campa", to: "found.jsonl")
    #expect(try workbench.orrery(line + " -q").output.hasPrefix("no failures in 4 runs"))
    #expect(try workbench.read("found.jsonl").hasPrefix(text))
    #expect(try records("campaign", in: "found.jsonl").allSatisfy { $0.hasSuffix("}") })
  }

  @Test func `a campaign goes on with its own seeds and as far as it is told`() throws {
    #expect(try workbench.orrery("fuzz raft/steady --runs 3 --results a.jsonl").code == 0)
    let more = try workbench.orrery("fuzz raft/steady --runs 5 --results a.jsonl --resume --json")
    #expect(try more.record(more.lines.last)["runs"] as? Int == 5)
    let headers = try records("header", in: "a.jsonl")
    try #require(headers.count == 1)
    let seeds = try [headers[0], more.lines[0]].map { try more.record($0)["seeds"] as? String }
    #expect(seeds[0] != nil && seeds[0] == seeds[1])
  }

  @Test func `what was another campaign, or another code, is not gone on with`() throws {
    #expect(try workbench.orrery("fuzz raft/steady --seed 1 --runs 3 --results a.jsonl").code == 0)
    let other = try workbench.orrery("fuzz raft/steady --seed 2 --results a.jsonl --resume")
    #expect(other.code == 65 && other.errors.contains("fuzz raft/steady --seed 0x1 --results"))
    try workbench.edit("Scenarios/raft/steady.json5", "count: ", "count: 1")
    let changed = try workbench.orrery("fuzz raft/steady --results a.jsonl --resume")
    #expect(changed.code == 65 && changed.errors.contains("steady.json5 has changed"))
  }

  @Test func `a campaign whose last run no longer repeats is not resumed`() throws {
    #expect(try workbench.orrery("fuzz raft/steady --seed 1 --runs 1 --results a.jsonl").code == 0)
    let text = try workbench.read("a.jsonl")
    let other = text.replacing(/("witness":."digest":\D*)\d+/) { "\($0.1)1" }
    try #require(other != text)
    try workbench.write(other, to: "a.jsonl")
    let result = try workbench.orrery("fuzz raft/steady --results a.jsonl --resume")
    #expect(result.code == 65 && result.errors.contains("the runs differ from those recorded"))
  }

  @Test(arguments: ["", #"{"dige"#])
  func `a campaign that was killed before its first line begins anew`(rest: String) throws {
    try workbench.write(rest, to: "a.jsonl")
    #expect(try workbench.orrery("fuzz raft/steady --runs 1 --results a.jsonl --resume").code == 0)
    #expect(try workbench.orrery("merge a.jsonl").code == 0)
  }

  @Test
  func `a torn file serves as a baseline, also for runs that stop early, and for more results`()
    throws
  {
    let line = "fuzz raft/defects/raft-ack-before-fsync --seeds 3..3 --no-story --results a.jsonl"
    #expect(try workbench.orrery(line).code == 1)
    try workbench.write(workbench.read("a.jsonl") + "{\"kind", to: "a.jsonl")
    let again = try workbench.orrery(line + " --early-stop --baseline a.jsonl --fail-on new")
    #expect(again.code == 0 && again.errors.contains("ONGOING"))
    #expect(try workbench.orrery("merge a.jsonl").code == 1)
  }

  @Test func `a campaign goes on to its own limit`() throws {
    #expect(try workbench.orrery("fuzz raft/steady --runs 2 --results a.jsonl").code == 0)
    try workbench.write(records("header", in: "a.jsonl")[0] + "\n", to: "a.jsonl")
    let rest = try workbench.orrery("fuzz raft/steady --results a.jsonl --resume")
    #expect(rest.output.hasPrefix("no failures in 2 runs"))
  }

  @Test func `sixteen parts in a folder report what one machine does, unless one has other runs`()
    throws
  {
    let line = "fuzz \(Self.scenarios) --seed 9 --no-story --json --jobs 1"
    for part in 1...16 {
      #expect(
        try workbench.orrery("\(line) --runs 16 --shard \(part)/16 --results parts/").code <= 1)
    }
    let whole = try workbench.orrery("\(line) --runs 16").lines.last
    #expect(try workbench.orrery("merge parts --json").lines.last == whole)
    _ = try workbench.orrery("\(line) --runs 17 --shard 3/16 --results parts/")
    #expect(try workbench.orrery("merge parts").code == 65)
    try workbench.edit("Scenarios/raft/steady.json5", "count: ", "count: 1")
    _ = try workbench.orrery("\(line) --runs 16 --shard 3/16 --results parts/")
    #expect(try workbench.orrery("merge parts").code == 65)
  }

  @Test func `a report that could not be written is refused before the first run`() throws {
    let result = try workbench.orrery("fuzz raft/steady --runs 1 --junit Scenarios")
    #expect(result.code == 74 && result.output.isEmpty)
  }

  @Test func `results that cannot be written end a campaign`() throws {
    let result = try workbench.orrery("fuzz raft/steady --runs 3 --results /dev/full")
    #expect(result.code == 74 && result.errors.contains("cannot write /dev/full: No space left"))
  }
}
