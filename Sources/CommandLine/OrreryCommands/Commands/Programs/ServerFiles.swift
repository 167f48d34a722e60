import OrreryServerStories
import Exploration
import Maelstrom
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Supervisor
import Synchronization
import Terminal

/// Keeps what a run of real servers leaves: the logs and directories of its nodes, and its traffic.
struct ServerFiles {
  /// The unchanged run of a seed, and the faults that its rerun leaves out.
  typealias Change = (base: RunRecord, omitted: FaultList)

  private static var root: String { StateFolder.path(of: "runs") }
  /// Keeps an interrupt from writing into the folder at the same time; true once all files are there.
  private static let folderLock: Mutex<Bool> = Mutex(false)

  let context: CommandContext
  let file: ScenarioFile
  /// The options `--keep` and `--pcap`, where the command has them.
  var keepsAlways: Bool = false
  var capture: String?
  /// What a story needs of the run, if one is to be told of it.
  var details: RunCapture?
  var recording: ServerRecording?
  var change: Change?

  /// Refuses the options that need real servers, and a capture that cannot be written.
  func prepare() throws(CommandFailure) {
    guard file.runsServers || !context.presentation.followsLogs else {
      throw CommandFailure(
        "\(Program.name): --follow needs a scenario of the protocol programs\n", code: .usage)
    }
    guard keepsAlways || capture != nil else { return }
    guard file.runsServers, capture != "-" else {
      throw CommandFailure(
        "\(Program.name): --keep and --pcap FILE need a scenario of the protocol programs\n",
        code: .usage)
    }
    if let path = capture { try OutputFile.prepare(path) }
  }

  /// Makes a run, prints what the options ask for, and notes what it leaves if it is one of real servers.
  mutating func run(
    seed: UInt64, level: RecordingLevel, calls: CallPrinter? = nil, gdb: DebugSession? = nil
  ) throws(CommandFailure) -> RunRecord {
    let wantsLog: Bool = context.presentation.printsEvents
    let recording: ServerRecording? = file.runsServers ? followedRecording(of: seed) : nil
    self.recording = recording
    let observed: ScenarioFile = file.running {
      $0.recording = recording
      $0.instruments.callLog = calls?.log(beside: recording)
      $0.instruments.debugger = gdb?.debugger
    }
    let simulation: SimulationExperiment? = observed.experiment.simulation?(seed)
    func run() -> RunRecord {
      change.flatMap { simulation?.record(of: $0.base, without: $0.omitted.places) }
        ?? observed.experiment.run(seed: seed, recording: level)
    }
    let mayEndEarly: Bool = change == nil && simulation?.endsFaultsOnCue == true
    var written: Int = 0
    func printed() -> RunRecord {
      // The calls of a node would be mixed with the events.
      let prints: Bool = wantsLog && recording != nil && calls == nil
      guard prints || gdb?.countsEvents == true else { return run() }
      return Experiment.observingEvents(
        by: { event in
          gdb?.observe(event)
          guard prints else { return }
          StandardOutput.write(EventLog.text(ofCurrent: event, mayEndEarly: mayEndEarly))
          written += 1
        }, during: run)
    }
    let record: RunRecord = try RunProgress.during(of: file, in: context) { printed() }
    calls?.end(after: recording)
    try gdb?.end(after: record.outcome.events)
    if let recording { TLSDecryption.offer(to: recording) }
    if wantsLog { EventLog(context).write(record, after: written) }
    return record
  }

  /// A recording whose lines are shown as they come, if that is asked for, and outlast Ctrl-C.
  private func followedRecording(of seed: UInt64) -> ServerRecording {
    // A pcap file needs the details for its TLS keys.
    let recording: ServerRecording = ServerRecording(
      capturing: capture != nil, details: details ?? capture.map { _ in RunCapture() })
    let presentation: Presentation = context.presentation
    let hiddenInBoot: [String] =
      presentation.followsServerBoot ? [] : file.scenario.cluster.servers.map { "\($0)" }
    let isAlone: Bool = file.scenario.cluster.nodeCount == 1
    recording.follower = { [unowned recording] line in
      let isInBoot: Bool = recording.lead == nil
      let follows: Bool =
        presentation.followsLogs && !(isInBoot && hiddenInBoot.contains(line.node))
      // What is logged after the boot is among the events.
      let isPrinted: Bool = presentation.printsEvents && isInBoot
      guard follows || isPrinted else { return }
      let text: String =
        "\(isAlone ? "" : line.node + " ")\(recording.stamp(of: line)) \(line.text)"
      if follows { RunProgress.write(text) }
      if isPrinted { StandardOutput.write(text + "\n") }
    }
    InterruptedRun.ends { [weak recording, folder = folder(of: seed)] in
      guard let recording, !recording.nodes.isEmpty else { return }
      Self.folderLock.withLock { isWhole in
        do throws(CommandFailure) {
          if !isWhole { try Self.write(recording, into: folder, withFiles: false) }
          StandardError.write("the logs of the nodes are in \(folder)/\n")
        } catch {
          StandardError.write(error.text)
        }
      }
    }
    return recording
  }

  /// Writes the logs, by node, of a campaign's run that Ctrl-C has ended.
  static func keep(logs: [String: String], ofSeed seed: UInt64, in file: ScenarioFile) {
    let folder: String = folder(of: seed, in: file) + "-interrupted"
    guard !logs.isEmpty else { return }
    do throws(CommandFailure) {
      try? FileManager.default.removeItem(atPath: folder)
      for (node, text) in logs { try OutputFile.write(text, to: "\(folder)/\(node).log") }
      StandardError.write("the logs of the interrupted run are in \(folder)/\n")
    } catch {
      StandardError.write(error.text)
    }
  }

  private func folder(of seed: UInt64) -> String { Self.folder(of: seed, in: file) }

  private static func folder(of seed: UInt64, in file: ScenarioFile) -> String {
    let name: String = String(file.scenario.name.prefix { $0 != "?" }).replacing("/", with: "-")
    return "\(Self.root)/\(name.fitForFileName)@\(SeedText.format(seed))"
  }

  /// Writes the files of the observed run if it has failed, and what the options ask for.
  func keep(seed: UInt64, hasFailed: Bool) throws(CommandFailure) {
    guard let recording else { return }
    if let capture { try OutputFile.write(bytes: recording.traffic, to: capture) }
    guard hasFailed || keepsAlways else { return }
    Self.folderLock.withLock { isWhole in
      do throws(CommandFailure) {
        try Self.write(recording, into: folder(of: seed), withFiles: true)
        isWhole = true
      } catch {
        // The verdict stands even in a folder that cannot be written.
        StandardError.write(error.text)
      }
    }
  }

  /// Adds the page of a failed run to its kept files, for a test runner, whose users have no `report`.
  func keepPage(of told: @autoclosure () -> ToldRun?, seed: UInt64) {
    guard let replay = context.runnerReplay(of: seed), let page = told()?.page(replay: replay)
    else { return }
    try? OutputFile.write(page.html, to: "\(folder(of: seed))/report.html")
  }

  /// Says where `keep` has put them.
  func tellWhere(seed: UInt64, hasFailed: Bool) {
    guard file.runsServers else { return }
    if let capture { context.hint("\n  traffic  \(capture)") }
    guard hasFailed || keepsAlways, let folder = keptFolder(of: seed) else { return }
    context.hint("\n  logs     \(folder)/")
  }

  /// The folder with the files of a run; nil if none have been written.
  func keptFolder(of seed: UInt64) -> String? {
    UserPath.isFolder(folder(of: seed)) ? folder(of: seed) : nil
  }

  /// Only the logs can be read while the run goes on.
  private static func write(_ recording: ServerRecording, into folder: String, withFiles: Bool)
    throws(CommandFailure)
  {
    try? FileManager.default.removeItem(atPath: folder)
    if withFiles, !recording.refused.isEmpty {
      try OutputFile.write(recording.refused, to: "\(folder)/refused.txt")
    }
    if withFiles, !recording.operations.isEmpty {
      try OutputFile.write(bytes: recording.operations, to: "\(folder)/operations.history")
    }
    for (place, node) in recording.nodes.enumerated() {
      try OutputFile.write(recording.log(of: place), to: "\(folder)/\(node).log")
      guard withFiles else { continue }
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
