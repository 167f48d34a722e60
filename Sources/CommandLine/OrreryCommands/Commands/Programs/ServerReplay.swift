import Simulation
import Exploration
import OrreryServerStories
import Reporting
import Terminal

/// What `orrery replay` can do only for real servers: leave faults out, and write a bundle.
struct ServerReplay {
  /// The first line of a bundle.
  private struct Head: Encodable {
    let kind: String = "story"
    /// The command that repeats the run whose steps follow.
    let replay: String
    let story: Story
  }

  let context: CommandContext
  let file: ScenarioFile

  /// Refuses the options that cannot take effect.
  func prepare() throws(CommandFailure) {
    let (bundle, without): (String?, String?) = (
      context.arguments[.bundle], context.arguments[.without]
    )
    guard bundle != nil || without != nil else { return }
    guard file.runsServers else {
      throw Self.failure("--bundle and --without need a scenario of the protocol programs")
    }
    let isCompared: Bool = context.arguments.has(.record) || context.arguments[.expectDigest] != nil
    guard without == nil || !isCompared else {
      throw Self.failure("--record and --expect-digest need an unchanged run: drop --without")
    }
    if let bundle { try OutputFile.prepare(bundle) }
  }

  /// The unchanged run, which this makes to learn its faults, and those to leave out; nil without `--without`.
  func change(of seed: UInt64) throws(CommandFailure) -> ServerFiles.Change? {
    guard let text = context.arguments[.without] else { return nil }
    let base: RunRecord = try RunProgress.during("with all faults", of: file, in: context) {
      file.experiment.run(seed: seed)
    }
    let count: Int = base.plan.entries.count
    guard let list = FaultList(text, among: count) else {
      throw Self.failure(
        "--without needs numbers of faults as a story gives them, such as 0-2,5\n"
          + "  this run has \(TextLayout.counted(count, noun: "fault")), counted from 0")
    }
    return (base, list)
  }

  /// Writes the bundle if it is asked for; a run without a story has none.
  func writeBundle(of told: ToldRun?) throws(CommandFailure) {
    guard let path = context.arguments[.bundle] else { return }
    guard let told else { return context.hint("no bundle is written, since the run has no story") }
    let head: Head = Head(replay: told.run.command(in: file), story: told.story)
    let lines: [String] = [StableJSON.line(head)] + told.bundle.map { StableJSON.line($0) }
    try OutputFile.write(lines.map { $0 + "\n" }.joined(), to: path)
    context.hint("\n  bundle   \(path)")
  }

  private static func failure(_ text: String) -> CommandFailure {
    CommandFailure("\(Program.name) replay: \(text)\n", code: .usage)
  }
}
