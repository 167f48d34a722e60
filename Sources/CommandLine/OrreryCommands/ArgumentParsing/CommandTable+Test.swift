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
        .host, "SERVICE", .text,
        help:
          "Give the tests the variables, folder and host names of this Compose service "
          + "(default: one named test, or with --faults the only one built from your files)."
      ),
      .value(
        .setup, "COMMAND", .text,
        help:
          "Run this shell command once before the tests, when the servers are ready, as for migrations."
      ),
      .value(
        .runs, "N", .integer(1...1_000_000),
        help:
          "Stop after this many runs. By default, stop within a minute, but not before 4 runs have "
          + "ended. With --faults, go on for up to 2 minutes while requests are untested."),
      .value(.budget, "DURATION", .duration, help: "Stop after this time, such as 90s or 10m."),
      .value(.seed, "N", .seed, help: "The first seed; the others follow it."),
      .value(
        .seedFrom, "TEXT", .text, help: "Derive the first seed from a text, such as a commit hash."),
      .value(.replay, "SEED", .seed, help: "Repeat one run, with its output and its story."),
      .value(
        .runName, "NAME", .text,
        help:
          "With --replay, expect the failure that a printed command names, and keep only what it needs. "
          + "If neither the seed nor a neighbour shows it, the result is undecided."),
      .value(.test, "NAME", .text, help: "With --replay, explain the failure of this test."),
      .flag(
        .verbose,
        help:
          "With --replay, also print what the servers log while they start, and commands that examine the run."
      ),
      .value(
        .date, "DATE", .text,
        help:
          "Start the simulated clock on this day (default: the day after the last change to a file in "
          + "this folder)."),
      .value(
        .pin, "NAMES", .text,
        help:
          "Do not vary these properties of the simulated machine between runs:  \(TestVariations.names)."
      ),
      .value(
        .vary, "NAMES", .text,
        help: "Vary only these properties, named as for --pin; 'none' varies nothing."),
      .value(
        .tolerance, "DURATION", .duration,
        help:
          "The longest injected delay (stall) that a test must survive. A test that fails only under "
          + "a longer one is listed as sensitive to load, not as flaky "
          + "(default: \(TestVariations.usualTolerance))."),
      .value(
        .stalls, "LIST", .text,
        help:
          "Inject only these stalls (delays of threads), each as KEY:LENGTH; 'none' injects no stall."
      ),
      .value(
        .select, "TEST", .text,
        help:
          "Run only this test, named as its runner prints it, after 'GROUP > ' if it has a package or file; "
          + "may be repeated."
      ),
      .value(
        .changed, "REF", .text,
        help:
          "Run all tests once, then repeat only those that use a file changed since this git commit."
      ),
      .value(
        .faults, "PRESET", .choice(["production", "adversarial"]),
        help:
          "Inject a ready-made set of faults into the servers: production to test an application, "
          + "adversarial to test a database."),
      .value(
        .faultsIn, "TEST", .text,
        help:
          "Inject only the fault of this test, named as its runner prints it; 'none' injects no fault."
      ),
      .flag(
        .strict,
        help: "Under --faults, count a test's errors as failures, and not only its wrong answers."),
      .value(
        .jobs, "N", .integer(1...256), help: "Number of worker processes (default: one per core)."),
      .value(
        .control, "TIME", .text,
        help:
          "The most real time for the control run, which runs the command once without the simulation; "
          + "'off' omits it (default: twice the time of the other runs, from 10s to 10m; off with --faults)."
      ),
    ] + optionsOfFuzz,
    example: "\(Program.name) test --runs 20 -- pytest tests/")

  /// The options that mean the same for `test` as for `fuzz`.
  static var optionsOfFuzz: [OptionSpecification] {
    let names: [String] = [
      "part", "max-failures", "results", "out", "resume", "baseline", "write-baseline", "fail-on",
      "junit", "sarif",
      "output",
    ]
    return fuzz.options.filter { names.contains($0.name) }
  }
}
