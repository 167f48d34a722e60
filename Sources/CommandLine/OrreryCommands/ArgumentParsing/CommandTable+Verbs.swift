import Terminal
import Histories
import Scenarios
import Supervisor

extension CommandSpecification {
  /// What verbs that end a finding with its story understand.
  static let storyOptions: [OptionSpecification] = [
    .flag(.noStory, help: "Omit the story of a violation."),
    .flag(.noDiagram, help: "Omit the space-time diagram."),
    .value(.width, "N", .integer(40...400), help: "Format the story for N columns."),
  ]

  static let list = CommandSpecification(
    "list", summary: "List scenarios, protocols, faults and checkers",
    positionals: [
      PositionalSpecification(
        "KIND", kind: .word(suggesting: ListCommand.Kind.allCases.map(\.rawValue)),
        isRequired: false,
        help: "scenarios (default), families, protocols, rules, faults, models, checkers, formats, "
          + "failures, settings (of real products), or schema: the JSON Schema of scenario files."),
      PositionalSpecification(
        "PATTERN", isRequired: false,
        help: "A family, a protocol, part of a name, or a pattern such as 'raft/*vote*'. "
          + "With protocols, shows options, workloads and properties. With settings, a product or a scenario. "
          + "With faults, a kind, or a scenario to show what its override fault= accepts."
      ),
    ],
    example: "\(Program.name) list protocols raft")

  static let run = CommandSpecification(
    "run", summary: "Try a scenario once, and see whether it passes",
    positionals: [
      PositionalSpecification(
        "SCENARIO", kind: .scenario,
        help: "A scenario's name or file (seed 1), SCENARIO@SEED, or a finding (F-...). "
          + "A seed is decimal or 0x hexadecimal.")
    ],
    options: [
      .replay, .seedOfRun,
      .flag(.earlyStop, help: "End the run soon after its history becomes invalid."),
      .flag(.log, help: "Print every event of the run."), .everyProperty,
      .flag(
        .inProcess,
        help:
          "Run without a worker process, so that a debugger can follow. A crash in the simulated Swift "
          + "code then ends orrery too."),
      .flag(.keep, help: "Keep the logs and files of real servers, even if the run passes."),
      .flag(.follow, help: "Print the logs of real servers while they run."),
      .value(
        .console, "WHEN", .choice(TestConsole.allCases.map(\.rawValue)),
        help:
          "Let a test's debugger, such as pdb, use the terminal at breakpoints or at failures. The run "
          + "then gets no verdict."),
      .forRunner,
    ] + storyOptions,
    example: "\(Program.name) run raft/steady@0x2a")

  static let replay = CommandSpecification(
    "replay", summary: "Repeat a run from its seed, to see its failure or to try a fix",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference, isRepeated: true,
        help:
          "SCENARIO@SEED, a finding (F-...), or capsule files and directories.")
    ],
    options: [
      .replay, .seedOfRun,
      .flag(.log, help: "Print every event of the run."), .everyProperty,
      .flag(
        .record,
        help:
          "Record this run in ./traces/ as a golden trace, which later replays of it must match."),
      .value(
        .expectDigest, "HEX", .hexadecimal,
        help: "Exit with code 3 unless the run's digest, the hash of all its events, is HEX."),
      .value(
        .debug, "EVENT", .integer(1 ... .max),
        help:
          "Stop an external program for gdb or delve before the event with this number; --log shows the "
          + "numbers."),
      .value(
        .gdb, "NODE", .text,
        help:
          "Let gdb attach to this node during the replay; NODE:PROGRAM chooses one of its programs."
      ),
      .value(.calls, "NODE", .text, help: "Print the system calls of an external program."),
      .flag(.keep, help: "Keep the logs and files of real servers, even if the run passes."),
      .flag(.follow, help: "Print the logs of real servers while they run."),
      .output(.pcap, .capture, help: "Write the traffic of real servers, for Wireshark."),
      .output(
        .bundle, .bundle,
        help: "Write the story of real servers and all their steps as JSON lines, for scripts."),
      .value(
        .without, "FAULTS", .text,
        help: "Leave these faults out of a run of real servers; its story gives such commands."),
    ] + storyOptions,
    example: "\(Program.name) replay raft/swarm@0x2a")

  static let shrink = CommandSpecification(
    "shrink", summary: "Reduce a failing run to a small file that replays it (a capsule)",
    positionals: [
      PositionalSpecification(
        "SCENARIO@SEED", kind: .runReference,
        help: "A failing run, a finding (F-...) or a capsule.")
    ],
    options: [
      .replay, .seedOfRun,
      .flag(.save, help: "Save the capsule in traces/ instead of printing it."),
      .value(
        .emit, "FORM", .choice(CapsuleForm.allCases.map(\.rawValue)),
        help: "Print a capsule (default), a scenario to fuzz, or a Swift test."),
      .value(.budget, "DURATION", .duration, help: "Stop after this time, such as 20s."),
      .value(
        .jobs, "N", .integer(1...256), help: "Number of worker processes (default: one per core)."),
    ],
    example: "\(Program.name) shrink raft/defects/raft-ack-before-fsync@0x3")

  static let why = CommandSpecification(
    "why", summary: "Find the events that caused a failure, if explain is not enough",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference,
        help: "SCENARIO@SEED, a finding (F-...) or a capsule.")
    ],
    options: [
      .replay, .seedOfRun,
      .value(
        .futures, "N", .integer(5...1_000),
        help:
          "Random continuations to try from each event (default: 20, or 8 for external programs)."),
      .output(.svg, .picture, help: "Also plot the violation's probability over time."),
      .value(
        .jobs, "N", .integer(1...256), help: "Number of worker processes (default: one per core)."),
    ],
    example: "\(Program.name) why raft/defects/raft-ack-before-fsync@0x3")

  static let diff = CommandSpecification(
    "diff", summary: "Show where two runs diverge",
    positionals: [
      PositionalSpecification(
        "SCENARIO@SEED", kind: .runReference, isRepeated: true,
        help: "Two runs; either may have overrides, as in 'raft/swarm?clients.count=8@1'.")
    ],
    options: [
      .replay, .seedOfRun,
      .flag(
        .inProcess,
        help:
          "Run without a worker process, so that a debugger can follow. A crash in the simulated Swift "
          + "code then ends orrery too."),
    ],
    example: "\(Program.name) diff raft/steady@1 raft/steady@2")

  static let report = CommandSpecification(
    "report", summary: "Write an HTML page, to share a run or a history",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .runReference,
        help: "SCENARIO@SEED, a finding (F-...), a capsule or a history file.")
    ],
    options: [
      .replay, .seedOfRun,
      .output(
        .output, letter: "o", .page,
        help: "The output file; - for stdout (default: report.html)."),
      .value(.model, "NAME", .text, help: "The model to check a history against."),
      .value(.checker, "NAME", .text, help: "The property to check a history for."),
      .value(
        .consistency, "LEVEL", .several(IsolationChoice.values),
        help: "The isolation level to check a history for."),
      .flag(.noStory, help: "Omit the story of a violation."),
      .flag(
        .inProcess,
        help:
          "Run without a worker process, so that a debugger can follow. A crash in the simulated Swift "
          + "code then ends orrery too."),
    ],
    example: "\(Program.name) report raft/defects/raft-ack-before-fsync@0x3 -o run.html",
    isForPeople: true)

  static let museum = CommandSpecification(
    "museum", summary: "Take a guided tour of classic failures and their fixes",
    positionals: [
      PositionalSpecification(
        "EXHIBIT", isRequired: false,
        help:
          "An exhibit's number or name. The name of a tour, such as weekend, lists the exhibits of that "
          + "tour.")
    ],
    example: "\(Program.name) museum 4")

  static let check = CommandSpecification(
    "check", summary: "Check a history recorded from another system",
    positionals: [
      PositionalSpecification(
        "FILE", isRepeated: true, help: "A history file or a directory of them; - reads stdin.")
    ],
    options: [
      .value(.model, "NAME", .text, help: "The model to check against; see list models."),
      .value(
        .checker, "NAME", .text,
        help: "The property (default: linearizable, or that of the Maelstrom workload)."),
      .value(
        .consistency, "LEVEL", .several(IsolationChoice.values),
        help:
          "The isolation levels to check, such as snapshot-isolation, or all (default: those that a "
          + "test.jepsen file stored with the history names, or else all)."),
      .value(
        .format, "FORMAT", .choice(["auto"] + HistoryFormat.allCases.map(\.rawValue)),
        help: "The input format; see list formats (default: auto)."),
      .value(
        .key, "MEANING", .choice(["none", "field", "independent"]),
        help:
          "Where an operation names its object: in its :key (field), in a value of the form [key value] "
          + "(independent), or nowhere (none). By default orrery detects this."),
      .value(
        .order, "ORDER", .choice(HistoryReadingOptions.Order.allCases.map(\.rawValue)),
        help:
          "What determines the order of events (default: the file, unless the times give another verdict)."
      ),
      .value(
        .rename, "OLD=NEW,...", .text, help: "Rename functions to those of the model."),
      .value(
        .loneCompletions, "MEANING", .choice(["instantaneous"]),
        help: "Treat a completion without an invocation as an instantaneous operation."),
      .value(
        .export, "FORMAT", .choice(HistoryWriter.Format.allCases.map(\.rawValue)),
        help: "Convert the history to another format instead of checking it."),
      .flag(.explain, help: "Explain the verdict, with a timeline."),
      .page(help: "Write an HTML page instead (- is stdout)."),
      .value(.budget, "DURATION", .duration, help: "Give up after this time, with exit code 2."),
      .value(
        .memory, "SIZE", .size,
        help:
          "The memory limit for each file (default: 1GiB or 8 times the file's size, whichever is "
          + "more)."),
    ],
    example: "\(Program.name) check history.edn --model cas-register")

  /// The child process of a campaign: reads seeds from stdin and answers on stdout.
  static let worker = CommandSpecification(
    "worker", summary: "Run the seeds given on stdin, one a line",
    positionals: [
      PositionalSpecification(
        "SCENARIO", kind: .scenario, isRepeated: true, help: "The scenarios to run.")
    ],
    options: [
      .flag(.snapshots, help: "Begin runs of real servers at snapshots."),
      .value(.ballast, "N", .integer(0...1_000_000), help: "Hold N blocks of memory meanwhile."),
      .value(
        .runs, "N", .integer(1 ... .max),
        help: "Make this many runs without reading stdin, and exit."),
      .value(.part, "K/N", .part, help: "Of those the Kth of N parts."),
      .value(.seed, "N", .seed, help: "Derive their seeds from N (default: 1)."),
    ],
    example: "\(Program.name) worker raft/swarm", isHidden: true)

  /// The child process of `check` with several files; it takes that whole command line for its options.
  static let checkWorker = CommandSpecification(
    "check-worker", summary: "Judge the files that the parent process names",
    positionals: check.positionals, options: check.options,
    example: "\(Program.name) check-worker check a.edn b.edn", isHidden: true)
}
