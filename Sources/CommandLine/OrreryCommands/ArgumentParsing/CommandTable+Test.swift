import Terminal

/// The verb that needs no scenario.
extension CommandSpecification {
  static let test: CommandSpecification = CommandSpecification(
    "test", summary: "Run any test command under many seeds, and find flaky tests",
    positionals: [
      PositionalSpecification(
        "COMMAND", kind: .argument, isRepeated: true,
        help: "The command that runs your tests, after --.")
    ],
    options: [
      .value(
        .with, "SERVERS", .text,
        help: "Start servers on localhost: a list such as postgres,redis, or a scenario, "
          + "a Compose file or a GitHub workflow."),
      .value(
        .runs, "N", .integer(1...1_000_000),
        help: "Stop after this many runs (default: 100, or after a minute once 8 have ended)."),
      .value(.budget, "DURATION", .duration, help: "Stop after this time, such as 90s or 10m."),
      .value(.seed, "N", .seed, help: "The first seed; the others follow it."),
      .value(
        .seedFrom, "TEXT", .text, help: "Derive the first seed from a text, such as a commit hash."),
      .value(.replay, "SEED", .seed, help: "Repeat one run, with its output and its story."),
      .value(.test, "NAME", .text, help: "With --replay, tell the story of this test."),
      .flag(.verbose, help: "With --replay, also print what the servers log while they start."),
      .value(
        .date, "DATE", .text,
        help: "Start the clock on this day (default: the day after the newest file here)."),
      .value(
        .pin, "NAMES", .text,
        help: "Keep these at their usual values: \(TestVariations.names)."),
      .value(.vary, "NAMES", .text, help: "Vary only these, or none."),
      .value(
        .tolerance, "DURATION", .duration,
        help:
          "List a test that fails only under a longer stall as sensitive to load, and not as flaky "
          + "(default: \(TestVariations.usualTolerance))."),
      .value(
        .stalls, "LIST", .text, help: "Inject only the stalls that a replay command lists, or none."
      ),
      .value(
        .select, "TEST", .text,
        help: "Run only this test, as a replay command names it; may be repeated."),
      .value(
        .changed, "REF", .text,
        help:
          "After one whole run, repeat only the tests that use a file which differs from this git commit."
      ),
      .value(
        .faults, "PRESET", .choice(["production", "adversarial"]),
        help: "Inject the faults of a preset into the servers."),
      .value(
        .faultsIn, "TEST", .text,
        help: "Inject only the fault of this test, as a replay command names it, or none."),
      .flag(
        .strict,
        help: "Under --faults, count a test's errors as failures, and not only its wrong answers."),
      .value(
        .jobs, "N", .integer(1...256), help: "Number of worker processes (default: one per core)."),
      .flag(
        .nativeCheck,
        help: "If tests always fail, run the command once on this machine; those that pass there "
          + "are undecided."),
    ] + optionsOfFuzz,
    example: "\(Program.name) test --runs 20 -- pytest tests/")

  /// The options that mean the same for `test` as for `fuzz`.
  static var optionsOfFuzz: [OptionSpecification] {
    let names: [String] = [
      "part", "max-failures", "results", "out", "resume", "baseline", "fail-on", "junit", "sarif",
      "output",
    ]
    return fuzz.options.filter { names.contains($0.name) }
  }
}
