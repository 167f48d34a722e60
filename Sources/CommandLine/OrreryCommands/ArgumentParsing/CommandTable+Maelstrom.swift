import Terminal
import Maelstrom

/// The verb that takes Maelstrom's flags.
extension CommandSpecification {
  static let maelstrom: CommandSpecification = CommandSpecification(
    "maelstrom", summary: "Test a Maelstrom node, in any language, on virtual time",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .choice(["test"]), help: "The word test, which is the only subcommand."),
      PositionalSpecification(
        "ARGUMENT", isRequired: false, isRepeated: true,
        help: "Arguments for the program; put -- before any that begins with a dash."),
    ],
    options: clusterOptions + workloadOptions + [
      .value(
        .seed, "N", .seed,
        help: "Derive the run or the campaign from N (default: random, and printed)."),
      .value(.replay, "SEED", .seed, help: "Repeat the run with this seed."),
      .value(.runs, "N", .integer(1 ... .max), help: "Run a campaign of this many seeds."),
      .value(
        .jobs, "N", .integer(1...256), help: "Number of worker processes (default: one per core)."),
      .output(
        .output, letter: "o", .scenario,
        help: "Only write the test as a scenario; - for stdout."),
      .flag(.realTime, help: "Run the nodes in real time, without supervision or replay."),
      .everyProperty, .everyRow,
      .flag(.logStderr, help: "Print what the nodes write to stderr."),
      .flag(.logNetSend, help: "Print each message as it is sent."),
      .flag(.logNetRecv, help: "Print each message as it is received."),
    ] + storyOptions,
    example: "\(Program.name) maelstrom test -w broadcast --bin ./node --nemesis partition")

  private static let clusterOptions: [OptionSpecification] = [
    .value(.bin, "FILE", .text, help: "The program that runs a node (required)."),
    .value(.nodeCount, "N", .integer(1...31), help: "Number of nodes (default: 5)."),
    .value(
      .timeLimit, "SECONDS", .integer(1...86_400),
      help: "Virtual seconds in which operations begin (default: 60)."),
    .value(
      .latency, "MS", .integer(0...600_000), help: "Mean latency between nodes (default: 0)."),
    .value(
      .latencyDist, "KIND", .word(suggesting: MaelstromScenario.distributions),
      help: "The distribution of that latency: constant (default), uniform or exponential."),
    .value(
      .nemesis, "FAULTS", .text,
      help:
        "The faults to inject, with commas: \(MaelstromScenario.nemeses.joined(separator: ", ")). "
        + "Adding adaptive times partition, kill and pause by what the nodes do, not at random."),
    .value(
      .nemesisInterval, "SECONDS", .text,
      help: "The mean length of a fault, and of the gap before the next (default: 10)."),
  ]

  private static let workloadOptions: [OptionSpecification] = [
    .value(
      .workload, letter: "w", "NAME", .choice(MaelstromNames.workloads),
      help: "\(MaelstromNames.workloads.joined(separator: ", ")) (default: lin-kv)."),
    .value(.rate, "RATE", .text, help: "Operations a second, of all clients (default: 5)."),
    .value(
      .concurrency, "N", .text,
      help:
        "The number of clients: 10 means ten in all, and 2n means two for each node (default: 1n)."),
    .value(
      .availability, "SHARE", .text,
      help:
        "The share of operations that must succeed, from 0 to 1; the word total means 1 (default: not "
        + "checked)."),
    .value(
      .topology, "KIND", .word(suggesting: MaelstromNames.topologies),
      help: "For broadcast: \(MaelstromNames.topologies.joined(separator: ", ")) (default: grid)."),
    .value(
      .consistencyModels, "LEVELS", .text,
      help: "Comma-separated isolation levels (default: strict-serializable)."),
    .value(.keyCount, "N", .integer(1...10_000), help: "Keys in use at once (default: 10)."),
    .value(
      .maxTxnLength, "N", .integer(1...1_000), help: "Most steps in a transaction (default: 4)."),
    .value(
      .maxWritesPerKey, "N", .integer(1...1_000_000_000),
      help: "Writes before a key is retired (default: 16)."),
  ]
}
