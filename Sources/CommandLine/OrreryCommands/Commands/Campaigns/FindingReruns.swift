import Terminal
import Exploration
import OrreryWorkers

/// Reruns the first finding of each signature in a new process, before its replay command is printed.
///
/// A new process has another hash order and none of the global state that earlier runs have left.
struct FindingReruns {
  private var obstacles: [String: ReplayObstacle?] = [:]

  /// Returns the outcome, with a note on its finding if the rerun of that signature differed.
  mutating func verifying(_ outcome: Outcome, of file: ScenarioFile) -> Outcome {
    // A worker or `ServerFindings` reruns external programs, and a run that died has no digest.
    guard let finding = outcome.finding, !file.runsPrograms,
      finding.property != "no-trap", !Interrupt.isRequested
    else { return outcome }
    if let known = obstacles[finding.signature] { return outcome.noting(known) }
    let obstacle = Self.obstacle(to: outcome, of: file)
    obstacles[finding.signature] = .some(obstacle)
    return outcome.noting(obstacle)
  }

  /// Why a rerun in a new process differs from an outcome; nil if both agree, or a limit ended the rerun.
  private static func obstacle(to outcome: Outcome, of file: ScenarioFile) -> ReplayObstacle? {
    guard var worker = try? SoleWorker(in: ProcessWorkers([file])),
      let reply = try? worker.outcome(of: 0, seed: outcome.seed)
    else { return nil }
    if case .died(let death) = reply,
      Outcome(trapIn: outcome.scenario, seed: outcome.seed, death: death).finding?.isExhaustion
        == true
    {
      return nil
    }
    return ReplayObstacle(between: outcome, and: reply.answer)
  }
}
