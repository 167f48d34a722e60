import Terminal
import Exploration
import OrreryCapture
import OrreryPlatform
import Reporting
import Simulation
import Supervisor

/// A run of real servers with everything recorded.
///
/// Runs are expensive, so this one serves all at once: the check that a finding replays, its story, its files
/// and its page.
struct ServerRerun: Sendable {
  let record: RunRecord
  let capture: RunCapture
  let recording: ServerRecording
  private let seconds: TimeInterval

  init(of seed: UInt64, in file: ScenarioFile) {
    file.adoptNodeNames()
    capture = RunCapture()
    let recording: ServerRecording = ServerRecording(capturing: false, details: capture)
    self.recording = recording
    let start: Date = Date()
    record = file.running { $0.recording = recording }.runForStory(seed: seed)
    seconds = Date().timeIntervalSince(start)
    TLSDecryption.offer(to: recording)
  }

  /// A run that has been made with everything recorded.
  init?(_ record: RunRecord, in recording: ServerRecording?, since start: Date) {
    guard let recording, let capture = recording.details else { return nil }
    (self.record, self.capture, self.recording) = (record, capture, recording)
    seconds = Date().timeIntervalSince(start)
  }

  /// Makes it with progress, and within the limits of the command.
  init(of seed: UInt64, in file: ScenarioFile, for context: CommandContext, label: String)
    throws(CommandFailure)
  {
    self = try RunProgress.during(label, of: file, in: context) { () throws(CommandFailure) in
      try file.limits.watch("the rerun of \(RunReference(scenario: file.reference, seed: seed))") {
        .success(ServerRerun(of: seed, in: file))
      }
    }
  }

  var story: Story? {
    record.outcome.finding?.hasStory == true ? Story(record, capture: capture) : nil
  }

  /// For the finding with a signature, or else the first.
  func checking(_ signature: String? = nil) -> FaultChecking {
    FaultChecking(
      record: record.focused { $0.signature == signature }, capture: capture, seconds: seconds)
  }

  /// The story of the first finding of each property, by signature.
  var stories: [String: Story] {
    var told: Set<String> = []
    var stories: [String: Story] = [:]
    for finding in record.outcome.findings
    where finding.hasStory && told.count < CampaignStories.most
      && told.insert(finding.property).inserted
    {
      let focused: RunRecord = record.focused { $0.signature == finding.signature }
      stories[finding.signature] = Story(focused, capture: capture)
    }
    return stories
  }
}
