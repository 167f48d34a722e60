import Exploration
import Maelstrom
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Terminal

/// Keeps what a run of real servers leaves: the logs and directories of its nodes, and its traffic.
///
/// The run is repeated for that, so that the runs of a campaign pay nothing for it.
struct ServerFiles {
  private static let root: String = ".orrery/runs"

  let context: CommandContext
  let file: ScenarioFile
  /// The options `--keep` and `--pcap`, where the command has them.
  var keepsAlways: Bool = false
  var capture: String?

  /// Refuses the options that need real servers, and a capture that cannot be written.
  func prepare() throws(CommandFailure) {
    guard keepsAlways || capture != nil else { return }
    guard file.experiment.programs?.folder != nil, capture != "-" else {
      throw CommandFailure(
        "\(Program.name): --keep and --pcap FILE need a scenario of the protocol programs\n",
        code: .usage)
    }
    if let path = capture { try OutputFile.prepare(path) }
  }

  /// Writes the files of a failing run, and what the options ask for.
  func keep(seed: UInt64, hasFailed: Bool) throws(CommandFailure) {
    let (keeps, capture) = (hasFailed || keepsAlways, capture)
    guard file.experiment.programs?.folder != nil, keeps || capture != nil, !Interrupt.isRequested
    else { return }
    let name: String = String(file.scenario.name.prefix { $0 != "?" }).replacing("/", with: "-")
    let folder: String = "\(Self.root)/\(name)@\(SeedText.format(seed))"
    try file.limits.watch("the files of \(RunReference(scenario: file.reference, seed: seed))") {
      [file] in
      Result { () throws(CommandFailure) in
        let recording = ServerRecording(capturing: capture != nil) {
          _ = file.experiment.run(seed: seed)
        }
        if let capture { try OutputFile.write(bytes: recording.traffic, to: capture) }
        guard keeps else { return }
        do throws(CommandFailure) {
          try Self.write(recording, into: folder)
        } catch {
          // The verdict stands even in a folder that cannot be written.
          StandardError.write(error.text)
        }
      }
    }
    if let capture { context.hint("\n  traffic  \(capture)") }
    if keeps, ScenarioFile.isFolder(folder) { context.hint("\n  logs     \(folder)/") }
  }

  private static func write(_ recording: ServerRecording, into folder: String) throws(CommandFailure) {
    try? FileManager.default.removeItem(atPath: folder)
    for (place, node) in recording.nodes.enumerated() {
      try OutputFile.write(recording.log(of: place), to: "\(folder)/\(node).log")
      if let history = recording.history(of: place) {
        try OutputFile.write(bytes: history, to: "\(folder)/\(node).history")
      }
      guard recording.copyFiles(of: place, to: "\(folder)/\(node)") else {
        throw CommandFailure("\(Program.name): cannot write \(folder)/\(node)\n", code: .outputFailure)
      }
    }
  }
}
