import Terminal
import Exploration

/// Reruns the first finding of each signature in a new process, before its replay command is printed.
///
/// A new process has another hash order and none of the global state that earlier runs have left.
struct FindingReruns {
  private var obstacles: [String: ReplayObstacle?] = [:]

  /// The same outcome; its finding says so if the rerun of its signature differed.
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

  /// Nil too for a rerun that a limit ended, which shows nothing about determinism.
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
