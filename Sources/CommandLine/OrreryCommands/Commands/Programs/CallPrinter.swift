import Exploration
import Simulation
import Supervisor
import Terminal

/// `orrery replay --calls`: prints the trapped calls of one node while it makes them.
final class CallPrinter {
  private let node: String
  /// Lines wait until it is known when the run began, which for real servers is after they have started.
  private var waiting: [CallLog.Line] = []

  /// Nil unless the option is given.
  init?(_ context: CommandContext, for file: ScenarioFile) throws(CommandFailure) {
    guard let node: String = context.arguments[.calls] else { return nil }
    try context.requirePeople(for: "--calls")
    let names: [String] = file.experiment.programs?.nodes ?? []
    guard names.contains(node) else {
      let complaint: String =
        names.isEmpty
        ? "it is for external programs; --log prints the events of other runs"
        : "no node is named \(PrintableText(node)); the nodes are \(names.joined(separator: ", "))"
      throw CommandFailure("\(Program.name) replay --calls: \(complaint)\n", code: .usage)
    }
    self.node = node
  }

  /// `recording` is that of the same run if it is one of real servers.
  func log(beside recording: ServerRecording?) -> CallLog {
    CallLog(of: node) { [self, weak recording] line in
      // A log line is in the call that wrote it.
      if line.thread != nil { waiting.append(line) }
      guard waiting.count >= 100, let origin = recording.map(\.lead) ?? 0 else { return }
      flush(since: origin)
    }
  }

  /// Prints the rest, once the run is over.
  func end(after recording: ServerRecording?) {
    flush(since: recording?.lead ?? 0)
    StandardOutput.write("\n")
  }

  private func flush(since origin: Int64) {
    StandardOutput.write(waiting.map { $0.text(since: origin) + "\n" }.joined())
    waiting = []
  }
}
