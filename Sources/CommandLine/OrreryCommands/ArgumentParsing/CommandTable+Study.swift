import Terminal

/// The verbs for those who want to understand one run.
extension CommandSpecification {
  static let explain = CommandSpecification(
    "explain", summary: "Tell how a run failed, and test which faults that needs",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .runReference,
        help: "SCENARIO@SEED, a finding (F-...), a capsule or a history file.")
    ],
    options: [
      .replay, .seedOfRun,
      .value(
        .depth, "DEPTH", .choice(ExplainCommand.Depth.allCases.map(\.rawValue)),
        help: "The level of detail (default: story)."),
      .value(.model, "NAME", .text, help: "The model to check a history against."),
      .value(.checker, "NAME", .text, help: "The property to check a history for."),
      .value(
        .consistency, "LEVEL", .several(IsolationChoice.values),
        help: "The isolation level to check a history for."),
      .flag(.noDiagram, help: "Omit the space-time diagram."),
      .output(.svg, .picture, help: "Also write the diagram as SVG."),
      .value(.width, "N", .integer(40...400), help: "Format the story for N columns."),
      .flag(
        .inProcess,
        help:
          "Run without a worker process, so that a debugger can follow. A crash in the simulated Swift "
          + "code then ends orrery too."),
    ],
    example: "\(Program.name) explain raft/defects/raft-stale-vote-reply@0xce17718bdf394cef")

  static let study = CommandSpecification(
    "study", summary: "Debug a run: step, inspect state and inject faults",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference,
        help: "SCENARIO@SEED, a finding (F-...), a capsule, or a scenario (seed 1).")
    ],
    options: [
      .replay, .seedOfRun,
      .value(.script, "FILE", .text, help: "Execute the commands in this file and exit."),
      .flag(.fullScreen, help: "Use the full-screen, keyboard-driven interface."),
    ],
    example: "\(Program.name) study raft/steady@1", isForPeople: true)
}
