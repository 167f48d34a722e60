import Exploration
import OrreryPlatform
import Scenarios
import Simulation
import Supervisor
import Terminal

/// `orrery replay --debug` of Maelstrom nodes: runs up to an event, and leaves its node to a debugger.
struct DebuggerHandOver {
  let context: CommandContext

  func run(_ seed: UInt64, of file: ScenarioFile, before event: UInt64) throws(CommandFailure)
    -> ExitCode
  {
    let handOver: HandOver = HandOver()
    let experiment: Experiment = file.running { $0.instruments.handOver = handOver }.experiment
    guard file.runsPrograms, let simulation = experiment.simulation?(seed) else {
      throw failure("it is for external programs; \(Program.name) study steps through other runs")
    }
    var world: Simulator = simulation.world(seed: seed, recording: .none)
    try? world.run(before: EventID(event))
    guard world.eventCount == event - 1 else {
      throw failure("the run ends after \(TextLayout.counted(world.eventCount, noun: "event"))")
    }
    world.record(.events)
    handOver.isDue = true
    _ = try? world.step()
    guard let released = handOver.released, let stop = world.recorder.events.last else {
      throw failure("no program runs in event \(event); replay --log shows those that reach a node")
    }
    Interrupt.install()
    context.print("\(stop.node) is stopped before event \(event): \(PrintableText(stop.text))")
    context.print("attach to it in another terminal, set breakpoints, and continue:")
    context.print("  gdb -p \(released.process)\n  dlv attach \(released.process)")
    context.hint("its output appears here, and reaches no other node; Ctrl-C kills it")
    withExtendedLifetime(world) { relay(released) }
    return Interrupt.exitCode ?? .clean
  }

  private func relay(_ program: HandOver.Released) {
    var rest: [UInt8] = []
    while !Interrupt.isRequested, let bytes = program.output() {
      var lines: [ArraySlice<UInt8>] = (rest + bytes).split(
        separator: 10, omittingEmptySubsequences: false)
      rest = Array(lines.removeLast())
      for line in lines {
        context.print(PrintableText(String(decoding: line, as: UTF8.self)).description)
      }
    }
  }

  private func failure(_ text: String) -> CommandFailure {
    CommandFailure("\(Program.name) replay --debug: \(text)\n", code: .usage)
  }
}
