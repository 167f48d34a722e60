/// The verbs for those who want to understand one run.
extension CommandSpecification {
  static let explain = CommandSpecification(
    "explain", summary: "Tell what went wrong, and why it is wrong",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .runReference,
        help: "SCENARIO@SEED or F-... as orrery prints them, or the file of a capsule or history.")
    ],
    options: [
      .value(
        .depth, "DEPTH", .choice(ExplainCommand.Depth.allCases.map(\.rawValue)),
        help: "How much to tell (default: story)."),
      .value(.model, "NAME", .text, help: "What a history should behave like."),
      .value(.checker, "NAME", .text, help: "The property to check a history for."),
      .flag(.noDiagram, help: "Tell it without a picture."),
      .value(.svg, "FILE", .text, help: "Draw the picture as SVG as well."),
      .value(.width, "N", .integer(40...400), help: "Lay the story out for N columns."),
      .flag(.inProcess, help: "Run without a child process; a trap then ends orrery itself."),
    ],
    example: "\(Program.name) explain raft/defects/raft-stale-vote-reply@0xce17718bdf394cef")

  static let study = CommandSpecification(
    "study", summary: "Step through a run, look around, and change what happens",
    positionals: [
      PositionalSpecification(
        "RUN", kind: .runReference,
        help: "SCENARIO@SEED or F-... as orrery prints them, a capsule, or a scenario (seed 1).")
    ],
    options: [
      .value(.script, "FILE", .text, help: "Carry out the commands in this file, and end."),
      .flag(.fullScreen, help: "Show events, messages and state in a picture, with keys."),
    ],
    example: "\(Program.name) study raft/steady@1", isForPeople: true)
}
