import Terminal
import OrreryExhaustion

extension CommandSpecification {
  static let exhaust: CommandSpecification = CommandSpecification(
    "exhaust", summary: "Visit every state of a small model",
    positionals: [
      PositionalSpecification(
        "MODEL", isRequired: false, help: "The model; without one, all are listed.")
    ],
    options: [
      .value(.servers, "N", .integer(1...32), help: "The number of servers."),
      .value(.clients, "N", .integer(1...32), help: "The number of clients."),
      .value(.defect, "NAME", .text, help: "Switch on a known bug of the model."),
      .value(
        .losses, "N", .bound, help: "Lose up to N messages in one execution; 'any' sets no limit."),
      .value(.duplicates, "N", .bound, help: "Duplicate up to N messages; 'any' sets no limit."),
      .value(.timeouts, "N", .bound, help: "Fire up to N timers; 'any' sets no limit."),
      .value(.crashes, "N", .integer(0...63), help: "Crash up to N processes."),
      .value(.powerLosses, "N", .integer(0...63), help: "Lose power up to N times."),
      .value(
        .network, "ORDER", .choice(ModelBounds.Network.allCases.map(\.rawValue)),
        help: "Whether each link keeps its messages in order."),
      .value(
        .ignored, "FATE", .choice(["consumed", "kept"]),
        help:
          "What happens in an unordered network to a message that its recipient ignores: it is removed "
          + "(consumed), or stays in the network (kept). With kept there are fewer states to search, since "
          + "ignoring a message does not lead to a new state. The model sets the default."),
      .value(
        .symmetry, "NODES", .several(["none", "servers", "clients"]),
        help: "The nodes that are interchangeable."),
      .value(
        .maxDepth, "N", .integer(0 ... .max), help: "Give up beyond N moves, with exit code 2."),
      .value(.budget, "DURATION", .duration, help: "Give up after this time."),
      .value(.memory, "SIZE", .size, help: "Give up at this much memory (default: 2GiB)."),
      .page(help: "Write a counterexample as an HTML page."),
    ] + storyOptions + [
      .flag(
        .inProcess,
        help:
          "Run without a worker process, so that a debugger can follow. A crash in the simulated Swift "
          + "code then ends orrery too.")
    ],
    example: "\(Program.name) exhaust paxos --defect ignores-accepted")
}
