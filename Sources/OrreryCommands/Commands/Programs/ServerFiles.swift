import Exploration
import Maelstrom
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Supervisor
import Terminal

/// Keeps what a run of real servers leaves: the logs and directories of its nodes, and its traffic.
struct ServerFiles {
  private static let root: String = ".orrery/runs"

  let context: CommandContext
  let file: ScenarioFile
  /// The options `--keep` and `--pcap`, where the command has them.
  var keepsAlways: Bool = false
  var capture: String?
  var recording: ServerRecording?

  /// Refuses the options that need real servers, and a capture that cannot be written.
  func prepare() throws(CommandFailure) {
    guard keepsAlways || capture != nil else { return }
    guard file.runsServers, capture != "-" else {
      throw CommandFailure(
        "\(Program.name): --keep and --pcap FILE need a scenario of the protocol programs\n",
        code: .usage)
    }
    if let path = capture { try OutputFile.prepare(path) }
  }

  /// Makes a run, and notes what it leaves if it is one of real servers.
  mutating func observing(calls: CallPrinter? = nil, run: () -> RunRecord) -> RunRecord {
    recording = file.runsServers ? ServerRecording(capturing: capture != nil) : nil
    func recorded() -> RunRecord { recording?.observing(run) ?? run() }
    return calls?.observing(recording, run: recorded) ?? recorded()
  }

  /// Repeats a failing run of a campaign, whose workers keep nothing, and keeps its files.
  func keepFinding(of seed: UInt64) throws(CommandFailure) {
    guard file.runsServers, !Interrupt.isRequested else { return }
    var files: ServerFiles = self
    files.recording = try file.limits.watch(
      "the files of \(RunReference(scenario: file.reference, seed: seed))"
    ) { [file] () -> Result<ServerRecording, CommandFailure> in
      let recording = ServerRecording(capturing: false)
      _ = recording.observing { file.experiment.run(seed: seed) }
      return .success(recording)
    }
    try files.keep(seed: seed, hasFailed: true)
  }

  /// Writes the files of the observed run if it has failed, and what the options ask for.
  func keep(seed: UInt64, hasFailed: Bool) throws(CommandFailure) {
    guard let recording else { return }
    let keeps: Bool = hasFailed || keepsAlways
    let name: String = String(file.scenario.name.prefix { $0 != "?" }).replacing("/", with: "-")
    let folder: String = "\(Self.root)/\(name)@\(SeedText.format(seed))"
    if let capture { try OutputFile.write(bytes: recording.traffic, to: capture) }
    do throws(CommandFailure) {
      if keeps { try Self.write(recording, into: folder) }
    } catch {
      // The verdict stands even in a folder that cannot be written.
      StandardError.write(error.text)
    }
    if let capture { context.hint("\n  traffic  \(capture)") }
    if keeps, ScenarioFile.isFolder(folder) { context.hint("\n  logs     \(folder)/") }
  }

  private static func write(_ recording: ServerRecording, into folder: String)
    throws(CommandFailure)
  {
    try? FileManager.default.removeItem(atPath: folder)
    for (place, node) in recording.nodes.enumerated() {
      try OutputFile.write(recording.log(of: place), to: "\(folder)/\(node).log")
      if let history = recording.history(of: place) {
        try OutputFile.write(bytes: history, to: "\(folder)/\(node).history")
      }
      guard recording.copyFiles(of: place, to: "\(folder)/\(node)") else {
        throw CommandFailure(
          "\(Program.name): cannot write \(folder)/\(node)\n", code: .outputFailure)
      }
    }
  }
}
