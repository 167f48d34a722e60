import Foundation
import TestKit
import Testing

/// Whether the commands run that take a debug program many seconds, such as the reruns behind a story.
///
/// They do among the audits, and in the gate, where `ORRERY_PROGRAM` names the release program.
private let runsSlowCommands: Bool =
  isAuditing || ProcessInfo.processInfo.environment["ORRERY_PROGRAM"] != nil

extension Trait where Self == ConditionTrait {
  static var slowInDebug: Self {
    .enabled(if: runsSlowCommands, "slow in a debug program; set ORRERY_PROGRAM or ORRERY_AUDITS")
  }
}

/// Those cases of a test that run only where `.slowInDebug` tests do.
func ifSlowIsWanted<Case>(_ cases: [Case]) -> [Case] { runsSlowCommands ? cases : [] }
