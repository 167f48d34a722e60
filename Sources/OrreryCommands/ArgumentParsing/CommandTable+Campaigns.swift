/// The verbs that make many runs.
extension CommandSpecification {
  static let fuzz = CommandSpecification(
    "fuzz", summary: "Run many seeds and collect distinct failures",
    positionals: [
      PositionalSpecification(
        "SCENARIO", kind: .scenario, isRequired: false, isRepeated: true,
        help: "One or more scenarios.")
    ],
    options: [
      .flag(.all, help: "Run all scenarios that promise to be clean."),
      .value(.runs, "N", .integer(1 ... .max), help: "Stop after this many runs."),
      .value(.budget, "DURATION", .duration, help: "Stop after this time, such as 90s or 10m."),
      .value(
        .untilQuiet, "DURATION", .duration,
        help: "Stop when no run has shown a new behaviour for this time."),
      .value(.seed, "N", .seed, help: "Derive all seeds from this one."),
      .value(
        .seedFrom, "TEXT", .text, help: "Derive all seeds from a text, such as a commit's hash."),
      .value(.seeds, "A..B", .seedRange, help: "Run exactly the seeds from A to B inclusive."),
      .value(.jobs, "N", .integer(1...256), help: "Run this many at once (default: one a core)."),
      .value(
        .part, "K/N", .part, help: "Do the Kth of N parts; merge puts their --results together."),
      .value(
        .maxFailures, "N", .integer(1 ... .max), help: "Stop after this many distinct failures."),
      .flag(.earlyStop, help: "End runs once clients have seen something impossible."),
      .value(
        .runTimeout, "DURATION", .duration,
        help: "Take a run that lasts longer for hung: a finding (default: 120s)."),
      .value(
        .runMemory, "SIZE", .size,
        help: "End a run for which a worker needs more memory: a finding (default: 4GiB)."),
      .value(
        .results, "FILE", .text, help: "Append findings to this file as soon as they are made."),
      .value(.out, "DIR", .text, help: "The same, to a file for this part in a folder for all."),
      .flag(.resume, help: "Go on with the campaign at the end of that file, if there is one."),
      .value(
        .baseline, "FILE", .text,
        help: "Tell what is new since an earlier campaign, whose --results this is."),
      .value(
        .failOn, "WHAT", .choice(FindingsPolicy.allCases.map(\.rawValue)),
        help: "Which findings end it with exit code 1 (default: any)."),
      .value(.junit, "FILE", .text, help: "Write a report in JUnit's XML as well."),
      .value(.sarif, "FILE", .text, help: "Write one in SARIF, for code scanning, as well."),
      .value(.page, "FILE", .text, help: "Write one as a page for a browser as well."),
      .value(
        .verifyEvery, "N", .integer(0...1_000_000),
        help:
          "Run every Nth run again in another process and compare (default: 100 where CI is set)."
      ),
      .value(
        .shrink, "DURATION", .duration,
        help: "Make findings small, each within this time, and tell their stories."),
      .flag(.canary, help: "First plant every known bug, and give up if one is not found."),
    ] + storyOptions,
    example: "\(Program.name) fuzz raft/swarm --runs 200 --seed 7")

  static let merge = CommandSpecification(
    "merge", summary: "Put the parts of a campaign together",
    positionals: [
      PositionalSpecification(
        "FILE", isRepeated: true,
        help: "What fuzz --part K/N --results FILE wrote, or a folder of --out.")
    ],
    options: [
      .value(.junit, "FILE", .text, help: "Write a report in JUnit's XML as well."),
      .value(.sarif, "FILE", .text, help: "Write one in SARIF, for code scanning, as well."),
      .value(.page, "FILE", .text, help: "Write one as a page for a browser as well."),
    ],
    example: "\(Program.name) merge part-1.jsonl part-2.jsonl")

  static let budget = CommandSpecification(
    "budget", summary: "Find the smallest trouble that breaks a property",
    positionals: [
      PositionalSpecification("SCENARIO", kind: .scenario, help: "A scenario that declares axes.")
    ],
    options: [
      .value(.axis, "NAME", .text, help: "What to turn up (default: the only axis)."),
      .value(.runs, "N", .integer(1...1_000_000), help: "Seeds for each value (default: 200)."),
      .value(.seed, "N", .seed, help: "Derive all seeds from this one (default: 1)."),
      .value(.jobs, "N", .integer(1...256), help: "Run this many at once (default: one a core)."),
    ],
    example: "\(Program.name) budget fencing/redlock-gc-pause --axis pause")

  static let compare = CommandSpecification(
    "compare", summary: "Measure what other values of a setting cost",
    positionals: [
      PositionalSpecification("SCENARIO", kind: .scenario, help: "A scenario's name, or its file.")
    ],
    options: [
      .value(.vary, "NAME=A,B,...", .text, help: "The setting, and the values to compare."),
      .value(
        .between, "MARK,MARK", .text, help: "Measure the time between two marks at a node, too."),
      .value(.runs, "N", .integer(1...10_000), help: "Seeds for each value (default: 20)."),
      .value(.seed, "N", .seed, help: "Derive all seeds from this one (default: 1)."),
      .flag(.inProcess, help: "Run without a child process; a trap then ends orrery itself."),
    ],
    example: "\(Program.name) compare raft/steady --vary clients.count=2,4,8")

  static let zoo = CommandSpecification(
    "zoo", summary: "See how soon campaigns find each known bug",
    positionals: [
      PositionalSpecification(
        "FOLDER", isRequired: false, isRepeated: true,
        help: "Only bugs of scenarios below these, such as raft or fencing/defects/lease.")
    ],
    options: [
      .value(.family, "NAME", .text, help: "The same as a FOLDER; several with commas between."),
      .value(.starts, "N", .integer(1...100), help: "Campaigns for each bug (default: 3)."),
      .value(.budget, "DURATION", .duration, help: "How long each may take (default: 60s)."),
      .value(.seed, "N", .seed, help: "Derive all seeds from this one (default: 1)."),
      .value(.jobs, "N", .integer(1...256), help: "Run this many at once (default: one a core)."),
      .value(
        .shrink, "DURATION", .duration,
        help: "Make what each finds small within this time, and replay it without the bug."),
      .flag(.markdown, help: "Print a table for a page."),
    ],
    example: "\(Program.name) zoo raft --starts 1")
}
