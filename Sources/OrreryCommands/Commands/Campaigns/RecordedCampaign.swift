import Exploration
import Foundation
import Reporting

/// The last campaign in a file of results, as far as it was written down.
///
/// A process that is killed may leave half a line at the end of the file, which counts as not written.
/// Anything else that is not understood is an error.
struct RecordedCampaign {
  let path: String
  let header: CampaignHeader
  /// How it stood in the end; nil if it was killed at once.
  let record: CampaignRecord?

  init(_ path: String) throws(CommandFailure) {
    self.path = path
    let lines = try ResultsFile.lines(at: path)
    guard let start = lines.lastIndex(where: Self.isHeader),
      let header = StableJSON.read(lines[start], as: CampaignHeader.self)
    else {
      throw CommandFailure(
        badInput:
          "\(path):1:1: error: no campaign begins here\n  fuzz --results of this version writes such files\n"
      )
    }
    self.header = header
    record =
      lines[start...].reversed().lazy
      .compactMap { StableJSON.read($0, as: CampaignRecord.self) }.first
  }

  static func isHeader(_ line: String) -> Bool { line.contains(#""kind":"header""#) }

  /// The limits that it was given last.
  var limits: CampaignLimits { record?.limits ?? header.limits }

  /// Whether it came to its end.
  var isOver: Bool { record?.is_over ?? false }

  /// Refuses to be gone on with by a campaign of other runs, or of runs that have changed since.
  func require(_ wanted: CampaignHeader, of files: [ScenarioFile]) throws(CommandFailure) {
    guard header.isOfSameCampaign(as: wanted), header.part == wanted.part else {
      throw CommandFailure(
        badInput: "\(path):1:1: error: this is another campaign\n  it goes on with: "
          + "\(header.resumption(from: path))\n")
    }
    guard let witness = record?.standing.witness else { return }
    var worker = try SoleWorker(in: ProcessWorkers(files))
    let (place, seed) = (witness.run.scenario, witness.run.seed)
    guard try worker.outcome(of: place, seed: seed).answer?.digest == witness.digest else {
      throw CommandFailure(
        badInput: "\(path):1:1: error: runs are not what they were when this was recorded\n"
          + "  the code or a scenario has changed: begin another file\n")
    }
  }
}
