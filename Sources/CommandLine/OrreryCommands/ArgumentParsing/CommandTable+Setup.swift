import Terminal

/// The verbs that set up and test Orrery itself.
extension CommandSpecification {
  static let doctor = CommandSpecification(
    "doctor", summary: "Check the installation and run orrery's self-tests",
    positionals: [
      PositionalSpecification(
        "WHAT", isRequired: false, isRepeated: true,
        help:
          "A self-test; without one, doctor checks the installation. 'determinism [SCENARIO...]' checks "
          + "that runs repeat exactly. 'checkers [NAME...]' compares the checkers with brute force on "
          + "random histories. 'readers' gives damaged files to the history readers. 'coverage "
          + "[PROTOCOL...]' lists the workloads, options and faults that no scenario uses. 'stories "
          + "RUN...' checks that the story of a failure shows the known bug behind it.")
    ],
    options: [
      .value(
        .runs, "N", .integer(1 ... .max),
        help:
          "For determinism: the seeds per scenario (default: 20, or 1 if you give a seed). For checkers "
          + "and readers: the random inputs per test (default: 1000)."),
      .value(
        .seed, "N", .seed,
        help: "For determinism and stories: the seed of scenarios without @SEED."),
      .value(.with, "PROGRAM", .text, help: "Compare with another build of orrery."),
      .flag(.requireServers, help: "Exit with code 2 if real servers cannot run here."),
    ],
    example: "\(Program.name) doctor determinism raft/swarm --runs 100")

  static let bench = CommandSpecification(
    "bench", summary: "Run benchmarks and compare with the committed threshold",
    positionals: [
      PositionalSpecification(
        "WHAT", isRequired: false, isRepeated: true,
        help:
          "A benchmark to run instead of the default one. 'check [FOLDER]' times the history checkers; "
          + "FOLDER is the test_data folder of Porcupine, a linearizability checker. 'workers [SCENARIO]' "
          + "measures the overhead of a campaign: it times the same runs once as a campaign, which hands "
          + "seeds to worker processes and collects their results, and once in independent processes."
      )
    ],
    options: [
      .value(.jobs, "N", .integer(1...256), help: "For workers: measure only this worker count."),
      .value(
        .runs, "N", .integer(1 ... .max), help: "For workers: runs per sample (default: 200)."),
      .value(.seed, "N", .seed, help: "For workers: derive the seeds from N (default: 1)."),
      .flag(.check, help: "Fail if slower than the committed threshold."),
      .flag(
        .scale, help: "Measure scaling by size instead, and write docs/internals/performance.md."),
    ],
    example: "\(Program.name) bench --check")

  static let completions = CommandSpecification(
    "completions", summary: "Print a shell completion script",
    positionals: [
      PositionalSpecification(
        "SHELL", kind: .choice(CompletionsCommand.Kind.allCases.map(\.rawValue)), isRequired: false,
        help:
          "The shell (default: bash). With 'names', print the names of the scenarios instead of a "
          + "script.")
    ],
    example: "\(Program.name) completions zsh", isForPeople: true)

  static let manual = CommandSpecification(
    "manual", summary: "Write the man pages",
    positionals: [
      PositionalSpecification("FOLDER", help: "The output directory, such as man/man1.")
    ],
    example: "\(Program.name) manual man/man1", isForPeople: true)

  static let help = CommandSpecification(
    "help", summary: "Show help for a verb, or an overview",
    positionals: [
      PositionalSpecification("VERB", isRequired: false, help: "The verb to describe.")
    ],
    example: "\(Program.name) help run")
}
