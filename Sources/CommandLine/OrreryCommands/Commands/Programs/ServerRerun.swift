import Terminal
import Exploration
import OrreryCapture
import OrreryWorkers
import Simulation
import Supervisor

/// A run of real servers with everything recorded.
///
/// Runs are expensive, so this one serves all at once: the check that a finding replays, its story, its files
/// and its page.
struct ServerRerun: Sendable {
  private(set) var record: RunRecord
  let capture: RunCapture
  let recording: ServerRecording
  /// The faults of the seed that this run leaves out.
  private(set) var omitted: [Int] = []

  init(of seed: UInt64, in file: ScenarioFile) {
    file.adoptNodeNames()
    capture = RunCapture.forStory()
    let recording: ServerRecording = ServerRecording(capturing: false, details: capture)
    self.recording = recording

    record = file.running { $0.recording = recording }.runForStory(seed: seed)
    TLSDecryption.offer(to: recording)
  }

  /// Wraps a run that has already been made; returns nil unless its recording has a capture.
  init?(_ record: RunRecord, in recording: ServerRecording?, without omitted: [Int] = []) {
    guard let recording, let capture = recording.details else { return nil }
    (self.record, self.capture, self.recording) = (record, capture, recording)
    self.omitted = omitted
  }

  /// Makes the run with a progress line, and within the limits of the command.
  init(of seed: UInt64, in file: ScenarioFile, for context: CommandContext, label: String)
    throws(CommandFailure)
  {
    self = try RunProgress.during(label, of: file, in: context) { () throws(CommandFailure) in
      try file.limits.watch("the rerun of \(RunReference(scenario: file.reference, seed: seed))") {
        .success(ServerRerun(of: seed, in: file))
      }
    }
  }

  /// The command that repeats this run, or one without further faults.
  func command(in file: ScenarioFile, without faults: [Int] = []) -> String {
    let list: FaultList = FaultList(omitted + faults)
    return CommandText.replay(file.reference, seed: record.outcome.seed)
      + (list.places.isEmpty ? "" : " --without \(list)")
  }

  /// This run, with the finding that has a signature as its first finding.
  func focused(on signature: String) -> ServerRerun {
    var focused: ServerRerun = self
    focused.record = record.focused { $0.signature == signature }
    return focused
  }
}
