import Text
import Histories
import Scenarios

/// All verbs of the program, in the order in which help lists them.
struct CommandTable: Sendable {
  let commands: [CommandSpecification]

  /// The verbs of orrery; a new verb is one more entry here.
  static let orrery = CommandTable(commands: [
    .list, .run, .fuzz, .merge, .shrink, .replay, .explain, .study, .why, .diff, .report, .budget,
    .compare, .zoo, .museum, .check, .doctor, .bench, .new, .completions, .manual, .help, .worker,
    .checkWorker,
  ])

  /// The verbs that people use.
  var visibleCommands: [CommandSpecification] { commands.filter { !$0.isHidden } }

  /// The verb of exactly that name; abbreviations are not understood, only suggested upon.
  func command(named name: String) throws(UsageError) -> CommandSpecification {
    if let command = commands.first(where: { $0.name == name }) { return command }
    throw UsageError(
      "unknown command \"\(name)\"",
      hint: Suggestion.hint(for: name, among: visibleCommands.map(\.name)))
  }
}

extension CommandSpecification {
  /// What verbs that end a finding with its story understand.
  static let storyOptions: [OptionSpecification] = [
    .flag(.noStory, help: "Do not tell how a violation came about."),
    .flag(.noDiagram, help: "Tell it without a picture."),
    .value(.width, "N", .integer(40...400), help: "Lay the story out for N columns."),
  ]

  static let list = CommandSpecification(
    "list", summary: "List what orrery can simulate and check",
    positionals: [
      PositionalSpecification(
        "KIND",
        kind: .choice([
          "scenarios", "faults", "rules", "models", "checkers", "formats", "protocols", "failures",
        ]),
        isRequired: false, help: "What to list (default: scenarios).")
    ],
    example: "\(Program.name) list scenarios")

  static let new = CommandSpecification(
    "new", summary: "Write a package with a system of your own, to start from",
    positionals: [
      PositionalSpecification("WHAT", kind: .choice(["system"]), help: "What to write."),
      PositionalSpecification("NAME", help: "The package's name, and its folder's."),
    ],
    options: [
      .value(
        .orrery, "WHERE", .text,
        help: "Where orrery's package is: a folder (default: that of this build), or URL@VERSION.")
    ],
    example: "\(Program.name) new system my-queue", isForPeople: true)

  static let run = CommandSpecification(
    "run", summary: "Run one simulation and judge it",
    positionals: [
      PositionalSpecification("SCENARIO", kind: .scenario, help: "A scenario's name, or its file.")
    ],
    options: [
      .value(.seed, "N", .seed, help: "The seed, decimal or 0x hexadecimal (default: 1)."),
      .flag(.earlyStop, help: "End once clients have seen something impossible."),
      .flag(.log, help: "Print every event of the run."),
      .flag(.inProcess, help: "Run without a child process; a trap then ends orrery itself."),
    ] + storyOptions,
    example: "\(Program.name) run raft/steady --seed 0x2a")

  static let replay = CommandSpecification(
    "replay", summary: "Repeat one run exactly and compare",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference, isRepeated: true,
        help:
          "SCENARIO@SEED or F-... as orrery prints them, or capsules: files, or a folder of some.")
    ],
    options: [
      .flag(.log, help: "Print every event of the run."),
      .flag(.record, help: "Keep this run in traces/ as the golden one."),
      .value(
        .expectDigest, "HEX", .hexadecimal, help: "Fail with exit code 3 on any other digest."),
    ] + storyOptions,
    example: "\(Program.name) replay raft/swarm@0x2a")

  static let shrink = CommandSpecification(
    "shrink", summary: "Make a failing run small, and keep it",
    positionals: [
      PositionalSpecification(
        "SCENARIO@SEED", kind: .runReference,
        help: "A run or a finding as orrery prints it, such as raft/swarm@0x2a.")
    ],
    options: [
      .flag(.save, help: "Keep the capsule in traces/ in place of printing it."),
      .value(
        .emit, "FORM", .choice(CapsuleForm.allCases.map(\.rawValue)),
        help: "Print a capsule (default), a scenario to search, or a test for your package."),
      .value(.budget, "DURATION", .duration, help: "Stop after this time, such as 20s."),
      .value(.jobs, "N", .integer(1...256), help: "Run this many at once (default: one a core)."),
    ],
    example: "\(Program.name) shrink raft/defects/raft-ack-before-fsync@0x2a")

  static let why = CommandSpecification(
    "why", summary: "See what a violation turned on, and when it was inevitable",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference,
        help: "SCENARIO@SEED or F-... as orrery prints them, or the file of a capsule.")
    ],
    options: [
      .value(
        .futures, "N", .integer(5...1_000),
        help: "Futures to try from each moment on (default: 20)."),
      .value(.svg, "FILE", .text, help: "Draw how likely it was over time as well."),
      .value(.jobs, "N", .integer(1...256), help: "Run this many at once (default: one a core)."),
    ],
    example: "\(Program.name) why raft/defects/raft-ack-before-fsync@0x3")

  static let diff = CommandSpecification(
    "diff", summary: "Show where two runs part",
    positionals: [
      PositionalSpecification(
        "SCENARIO@SEED", kind: .runReference, isRepeated: true,
        help: "Two runs; the second may have other settings, as in 'raft/swarm?clients.count=8@1'.")
    ],
    options: [
      .flag(.inProcess, help: "Run without a child process; a trap then ends orrery itself.")
    ],
    example: "\(Program.name) diff raft/steady@1 raft/steady@2")

  static let report = CommandSpecification(
    "report", summary: "Make a page of a run or a history, to look at in a browser",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .runReference,
        help: "SCENARIO@SEED or F-... as orrery prints them, or the file of a capsule or history.")
    ],
    options: [
      .value(
        .output, letter: "o", "FILE", .text,
        help: "Where to write it; - for stdout (default: report.html)."),
      .value(.model, "NAME", .text, help: "What a history should behave like."),
      .value(.checker, "NAME", .text, help: "The property to check a history for."),
      .flag(.noStory, help: "Do not tell how a violation came about."),
      .flag(.inProcess, help: "Run without a child process; a trap then ends orrery itself."),
    ],
    example: "\(Program.name) report raft/defects/raft-ack-before-fsync@0x3 -o run.html",
    isForPeople: true)

  static let museum = CommandSpecification(
    "museum", summary: "Guess what goes wrong, watch it, and see what helps",
    positionals: [
      PositionalSpecification(
        "EXHIBIT", isRequired: false,
        help: "Its number or name; a path such as weekend lists what lies on it.")
    ],
    example: "\(Program.name) museum 4")

  static let check = CommandSpecification(
    "check", summary: "Judge a history recorded elsewhere",
    positionals: [
      PositionalSpecification(
        "FILE", isRepeated: true, help: "The history, or a folder of some; - reads stdin.")
    ],
    options: [
      .value(.model, "NAME", .text, help: "What the history should behave like."),
      .value(
        .checker, "NAME", .text, help: "The property (default: linearizable, or Maelstrom's)."),
      .value(
        .format, "FORMAT", .choice(["auto"] + HistoryFormat.allCases.map(\.rawValue)),
        help: "How it is written; list formats shows all (default: auto)."),
      .value(
        .key, "MEANING", .choice(["none", "independent"]),
        help: "Whether values are pairs [key value] (default: where a read says so)."),
      .value(
        .order, "ORDER", .choice(HistoryReadingOptions.Order.allCases.map(\.rawValue)),
        help: "What puts events in order (default: file)."),
      .value(
        .rename, "OLD=NEW,...", .text, help: "Give functions names that models know."),
      .value(
        .loneCompletions, "MEANING", .choice(["instantaneous"]),
        help: "Take a completion that nobody invoked for a whole operation."),
      .value(
        .export, "FORMAT", .choice(HistoryWriter.Format.allCases.map(\.rawValue)),
        help: "Print the history in another format instead of judging it."),
      .flag(.explain, help: "Say in words and with a timeline why."),
      .value(.page, "FILE", .text, help: "Write it as a page for a browser instead (- is stdout)."),
      .value(.timeout, "DURATION", .duration, help: "Give up after this time, with exit code 2."),
      .value(
        .memory, "SIZE", .size, help: "Use at most this much (default: 1GiB, or 8 times the file)."),
    ],
    example: "\(Program.name) check history.edn --model cas-register")

  static let doctor = CommandSpecification(
    "doctor", summary: "Check this machine, and orrery's own promises",
    positionals: [
      PositionalSpecification(
        "WHAT", isRequired: false, isRepeated: true,
        help: "determinism [SCENARIO...], checkers [NAME...], readers or stories RUN....")
    ],
    options: [
      .value(.runs, "N", .integer(1 ... .max), help: "Seeds for each (default: 20 or 1000)."),
      .value(.with, "PROGRAM", .text, help: "Compare with another build of orrery."),
    ],
    example: "\(Program.name) doctor determinism raft/swarm --runs 100")

  static let bench = CommandSpecification(
    "bench", summary: "Measure speed and compare with the committed threshold",
    positionals: [
      PositionalSpecification(
        "WHAT", isRequired: false, isRepeated: true,
        help: "check [FOLDER]: checkers, and Porcupine's test_data in FOLDER; "
          + "workers [SCENARIO]: campaigns beside bare runs.")
    ],
    options: [
      .value(.jobs, "N", .integer(1...256), help: "For workers: measure only this many."),
      .value(.runs, "N", .integer(1 ... .max), help: "Runs a sample of workers (default: 200)."),
      .flag(.check, help: "Fail if slower than the committed threshold."),
      .flag(.scale, help: "Measure by size instead, and write docs/performance.md."),
    ],
    example: "\(Program.name) bench --check")

  static let completions = CommandSpecification(
    "completions", summary: "Print a script with which a shell completes commands",
    positionals: [
      PositionalSpecification(
        "SHELL", kind: .choice(CompletionsCommand.Kind.allCases.map(\.rawValue)), isRequired: false,
        help: "The shell (default: bash); names prints the scenarios, for scripts.")
    ],
    example: "\(Program.name) completions zsh", isForPeople: true)

  static let manual = CommandSpecification(
    "manual", summary: "Write the manual pages",
    positionals: [PositionalSpecification("FOLDER", help: "Where they go, such as man/man1.")],
    example: "\(Program.name) manual man/man1", isForPeople: true)

  static let help = CommandSpecification(
    "help", summary: "Explain a verb, or orrery as a whole",
    positionals: [PositionalSpecification("VERB", isRequired: false, help: "The verb to explain.")],
    example: "\(Program.name) help run")

  /// The child process of a campaign: reads seeds from stdin and answers on stdout.
  static let worker = CommandSpecification(
    "worker", summary: "Run the seeds given on stdin, one a line",
    positionals: [
      PositionalSpecification(
        "SCENARIO", kind: .scenario, isRepeated: true, help: "The scenarios to run.")
    ],
    options: [
      .value(.ballast, "N", .integer(0...1_000_000), help: "Hold N blocks of memory meanwhile."),
      .value(.runs, "N", .integer(1 ... .max), help: "Ask nobody: make so many runs, and end."),
      .value(.part, "K/N", .part, help: "Of those the Kth of N parts."),
    ],
    example: "\(Program.name) worker raft/swarm", isHidden: true)

  /// The child process of `check` with several files; it takes that whole command line for its options.
  static let checkWorker = CommandSpecification(
    "check-worker", summary: "Judge the files that the parent process names",
    positionals: check.positionals, options: check.options,
    example: "\(Program.name) check-worker check a.edn b.edn", isHidden: true)
}
