import Determinism
import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// Finds the fault that a failure needs, under `--faults`.
extension CauseSearch {
  /// Returns nil if the failure also comes without faults; the search then goes on without them.
  mutating func causeInFaults() -> FailureCause? {
    guard let preset = lab.context.arguments[.faults] else { return nil }
    guard preset == TestScenario.aimedPreset else {
      guard let signatures = lab.reruns.signaturesWithoutFaults(of: trial.seed) else {
        return unknown
      }
      return signatures.contains(finding.signature) ? nil : anyFault
    }
    let ownName: String? = finding.subject?.test?.verdict == .afterHeal ? nil : test?.name
    if attempt({ $0.choice.faultedTests = [] }) { return nil }
    if ownName.map({ name in attempt { $0.choice.faultedTests = [name] } }) != true {
      guard let faulted = lab.reruns[trial]?.faults.map(\.test) else { return unknown }
      // `fewest` has nothing to try for a single fault.
      if faulted.count == 1 { attempt { $0.choice.faultedTests = faulted } }
      var copy: CauseSearch = self
      _ = fewest(of: faulted, mayBeNone: false) { kept in
        copy.attempt { $0.choice.faultedTests = kept }
      }
      trial = copy.trial
    }
    guard trial.choice.faultedTests?.count == 1 else { return anyFault }
    if !attempt({ ($0.choice.stalls, $0.choice.varied) = ([], []) }) {
      attempt { $0.choice.stalls = [] }
    }
    guard let (name, fault) = lab.reruns[trial]?.faults.first else { return anyFault }
    var cause: FailureCause = described(
      fault + (name == ownName ? "" : ", during \(name)"), as: [Self.faultKind])
    cause.test = name == ownName ? nil : name
    return cause
  }

  private var anyFault: FailureCause {
    var whole: CauseSearch = self
    whole.trial = failing[0]
    return whole.described(
      "the injected faults; the replay names the deciding one", as: [Self.faultKind])
  }
}
