import Checking
import Determinism
import Histories
import ProtocolKit
import Simulation

/// What was not judged, and what was lost although nothing is violated.
extension Judgement {
  /// The result of a property that the scenario's lists leave out.
  private static func unchecked(_ name: String, by list: String) -> Result {
    Result(
      kind: .always, name: name, status: .unknown, detail: "left out by check.\(list)", checked: 0)
  }

  private static func waived(_ name: String, by setting: String, checked: Int? = nil) -> Result {
    Result(
      kind: .always, name: name, status: .unknown, detail: "waived by \(setting)", checked: checked,
      waiver: setting)
  }

  /// The results of all rules but the one that broke.
  func results(of rules: [Rule], besides broken: String?, caveats: Caveats) -> [Result] {
    zip(rules.map(\.slug), world.exercisedRules).compactMap { name, count in
      guard name != broken, !caveats.absent.contains(name) else { return nil }
      guard world.configuration.checksInvariants else { return Self.unchecked(name, by: "always") }
      if let waiver = caveats.waivers.first(where: { $0.rule == name }) {
        return Self.waived(name, by: waiver.setting, checked: count)
      }
      let assumption: String? = caveats.assumptions.first { $0.rule == name }
        .map { Result.assumptionPrefix + $0.setting }
      return Result(
        kind: .always, name: name, status: .holds,
        detail: count == 0 ? "not exercised" : assumption ?? "",
        checked: count)
    }
  }

  /// Lists the judges that were not asked, each with the reason.
  mutating func list(unasked judges: [HistoryJudge]) {
    for judge in judges where !judge.isOptional {
      results.append(
        judge.isPromised
          ? Self.unchecked(judge.property, by: judge.needsWholeRun ? "eventually" : "always")
          : Self.waived(judge.property, by: judge.waiver ?? "this configuration"))
    }
  }

  /// Looks for acknowledged data that is gone, whether or not the configuration promises to keep it.
  mutating func judgeLosses(_ caveats: Caveats, judges: ScenarioJudges, wasCutShort: Bool) {
    var found = caveats.losses
    if found.isEmpty, !wasCutShort {
      found = judges.unasked.compactMap { $0.loss(in: world.history) }
    }
    guard judges.failsOnLoss else {
      losses = found.map { "\($0); check.data_loss=\"fail\" makes that a failure" }
      return
    }
    let name = ScenarioJudges.lossProperty
    if let loss = found.first {
      return violate(
        .always, property: name, how: "acknowledged data was lost", detail: loss,
        evidence: Evidence(
          detail: caveats.lossEvidence?.detail ?? Sentence(loss),
          instant: caveats.lossEvidence?.instant,
          rationale: "The settings allow this loss, and the scenario asks that none happens."))
    }
    let canTell = (caveats.watchesLosses || judges.watchesLosses) && !wasCutShort
    results.append(
      Result(
        kind: .always, name: name, status: canTell ? .holds : .unknown,
        detail: canTell
          ? ""
          : wasCutShort ? "the run did not reach its end" : "no check detects losses here"))
  }
}

extension HistoryJudge {
  /// The first loss of acknowledged data that it finds, in words.
  fileprivate func loss(in history: History) -> String? {
    guard !lossAnomalies.isEmpty, let assessment = try? examine(history),
      assessment.outcome == .invalid
    else { return nil }
    return assessment.anomalies.first { lossAnomalies.contains($0.name) }?.text
  }
}
