import Testing

@testable import OrreryCommands

/// A time limit, an output file and a replay have one spelling on all verbs, and the older ones still work.
struct SpellingTests {
  private static let verbs = CommandTable.orrery.visibleCommands

  /// Returns the arguments as a command gets them.
  private func arguments(_ line: String) throws -> ParsedArguments {
    let invocation = try ArgumentParser.parse(line.split(separator: " ").map(String.init))
    guard case .command(let arguments, _) = invocation else { throw UsageError("no command") }
    return try arguments.withSeedsInPlace { _ in false }
  }

  private func verbs(showing option: String) -> [String] {
    Self.verbs.filter { $0.visibleOptions.contains { $0.name == option } }.map(\.name).sorted()
  }

  @Test func `the time limit of every verb is --for`() {
    // These limit a part of a campaign, and not the command.
    let others = ["run-timeout", "until-quiet", "shrink", "tolerance"]
    for verb in Self.verbs {
      for option in verb.options {
        guard case .duration = option.kind else { continue }
        #expect(option.name == "for" || others.contains(option.name), "\(verb.name)")
      }
    }
    #expect(
      verbs(showing: "for") == ["check", "exhaust", "fuzz", "review", "shrink", "test", "zoo"])
  }

  @Test func `the output file of every verb is --output, or is named after its format`() {
    let formats = ["results", "write-baseline", "junit", "sarif", "lcov", "svg", "pcap", "bundle"]
    let inputs = ["baseline", "bin", "script"]
    for verb in Self.verbs {
      for option in verb.visibleOptions where ["FILE", "DIR"].contains(option.placeholder) {
        let isOutput = option.name == "output" && option.letter == "o"
        #expect(isOutput || (formats + inputs).contains(option.name), "\(verb.name)")
      }
    }
  }

  @Test func `every verb that makes runs takes --replay, which means SCENARIO@SEED`() throws {
    let takingRuns = Self.verbs.filter { verb in
      verb.positionals.contains {
        switch $0.kind {
        case .scenario, .runReference: true
        default: false
        }
      }
    }.map(\.name)
    #expect(verbs(showing: "replay") == (takingRuns + ["maelstrom", "test"]).sorted())
    for verb in takingRuns {
      let (flagged, named) = (try arguments("\(verb) s --replay 7"), try arguments("\(verb) s@7"))
      #expect(flagged.positionals == named.positionals, "\(verb)")
      #expect(flagged.values["seeds"] == named.values["seeds"], "\(verb)")
      #expect(!named.runReferences.isEmpty || flagged[.seed] == named[.seed], "\(verb)")
    }
    #expect(try arguments("maelstrom test --replay 7")[.seed] == 7)
    #expect(try arguments("test --replay 7 -- true").givenOptions == ["replay"])
  }

  @Test func `only verbs that make many runs show --seed`() {
    #expect(
      verbs(showing: "seed") == [
        "bench", "budget", "compare", "doctor", "fuzz", "maelstrom", "review", "test", "zoo",
      ])
  }

  @Test(arguments: [
    ("run s --seed 7", "run s --replay 7"),
    ("replay s --seed 7", "replay s --replay 7"), ("logs s --seed 7", "logs s --replay 7"),
  ])
  func `--seed names one run, as --replay does`(old: String, new: String) throws {
    let (before, after) = (try arguments(old), try arguments(new))
    #expect(!before.values.isEmpty && before.positionals == after.positionals)
    #expect(before.values == after.values.filter { $0.key != "replay" })
  }

  @Test func `the help of a verb for one run shows only --replay`() {
    #expect(!HelpText().page(about: .run).contains("--seed"))
    #expect(CompletionScript.bash().contains("run--replay)"))
  }

  @Test(arguments: [
    ("fuzz s --part 1/2 --shard 1/2", "--part and --shard are the same option; give --part once"),
    ("report s@1 -o p.json", "--output writes an HTML page, not a .json file; name a .html file"),
    ("check h --for 0s", "--for must be longer than zero"),
    ("run s --replay 1 --seed 1", "--replay and --seed exclude each other; omit one of them"),
    ("fuzz s --replay 1 --runs 2", "--replay and --runs exclude each other; omit one of them"),
    ("why s@1 --replay 1", "SCENARIO@SEED and --replay exclude each other; omit one of them"),
    ("fuzz s@1 --replay 1", "SCENARIO@SEED and --replay exclude each other; omit one of them"),
    ("check h -o h.edn", "--output writes an HTML page, not a .edn file; name a .html file"),
    (
      "fuzz s --output r.jsonl",
      "--output writes an HTML page, not a .jsonl file; name a .html file, or use --results for JSON records"
    ),
  ])
  func `an error names the spelling that was typed`(line: String, complaint: String) {
    let error = #expect(throws: UsageError.self) { try arguments(line) }
    #expect(error.map { $0.message + ($0.hint.map { "; " + $0 } ?? "") } == complaint)
  }
}
