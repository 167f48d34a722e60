package import Exploration
import OrreryBase
package import ProtocolKit
import Simulation
import Terminal

/// What a campaign has found and what limits that, as the one value that its exit code and all its reports come from.
extension CampaignReview {
  /// A caveat names so many of the tests that it has touched.
  private static let mostTouchedTests: Int = 5

  package var verdict: CommandVerdict {
    CommandVerdict(
      failures: result.groups.map {
        .finding($0.example, isAccepted: !failsOnNew || isTolerated($0))
      }
    ).limited(by: caveats + caveatsOfRuns + failedStarts + (isPart ? [] : debts) + unexplored)
      .joined(with: checks.map(\.verdict))
  }

  /// What single runs have met, with the command that repeats the first.
  package var caveatsOfRuns: [Caveat] { countedCaveats + openFailures + openLaps }

  private var openLaps: [Caveat] {
    let names: [String] = (result.laps ?? []).filter { $0.isUndecided == true }.map(\.test.name)
    guard !names.isEmpty else { return [] }
    let text: String =
      TextLayout.first(Self.mostTouchedTests, of: names).joined(separator: ", ")
      + " failed in a lap, and it is open whether that needs the earlier laps"
    return [Caveat(.undecided, about: "laps", text)]
  }

  /// The failures that may only be load or leftover data, since no rerun has told.
  private var openFailures: [Caveat] {
    result.groups.filter { $0.cause?.isUndecided == true || $0.mayBeOfLeftovers }.map { group in
      let test: FailedTest? = group.example.subject?.test
      let (subject, words): (String, String) =
        test?.followsInterruption == true
        ? (
          "leftover data",
          "after an interrupted test, and it is open whether it needs that test's data"
        )
        : (
          "tolerance",
          "under stalls beyond --tolerance, and it is open whether it fails without them"
        )
      return Caveat(
        .undecided, about: subject, "\(test?.fullName ?? "the command") has failed \(words)",
        touching: [group.example.signature])
    }
  }

  private var countedCaveats: [Caveat] {
    let covered: [String] = result.control?.coveredRefusals ?? []
    let counted: [Caveat] = result.judged.flatMap { judged in
      (judged.tally?.caveats ?? []).filter { !covered.contains($0.first.subject) }.map { tally in
        var caveat: Caveat = tally.first
        let runs: String = TextLayout.counted(tally.runs, noun: "run")
        let lead: String = caveat.kind == .undecided ? "\(runs) could not be judged" : "in \(runs)"
        let findings: [Finding] = findings(touchedBy: tally, of: judged)
        caveat.touches = findings.map(\.signature)
        let names: [String] = findings.compactMap { $0.subject?.test?.fullName }.withoutRepeats
        let blame: String =
          names.isEmpty
          ? ""
          : "; this may have failed "
            + TextLayout.first(Self.mostTouchedTests, of: names).joined(separator: ", ")
        caveat.text = result.words("\(lead): \(caveat.text)\(blame)", about: judged)
        return caveat
      }
    }
    // Stored results of earlier releases have only the number of undecided runs, and the first reason.
    let (count, reason): (Int, String) = result.unknown
    guard count > 0, !counted.contains(where: { $0.kind.weight == .inconclusive }) else {
      return counted
    }
    let runs: String = TextLayout.counted(count, noun: "run")
    return [Caveat(.undecided, "\(runs) could not be judged: \(reason)")] + counted
  }

  /// A finding stands if some run has shown it untouched, or if a run has met the same refusal without that failure.
  private func findings(touchedBy tally: CaveatTally, of judged: CampaignResult.Judged) -> [Finding]
  {
    guard let touched = tally.touched else { return [] }
    let all: [Outcome.NamedCount] = (judged.tally?.caveats ?? []).flatMap { $0.touched ?? [] }
    return result.groups.filter { group in
      let signature: String = group.example.signature
      guard touched.contains(where: { $0.name == signature }),
        group.count <= all.filter({ $0.name == signature }).reduce(0, { $0 + $1.count })
      else { return false }
      // One test can fail with several errors, each of which has its own signature.
      let test: TestTally? = judged.tally?.tests?.first { $0.isSubject(of: group.example) }
      let failures: Int = max(group.count, test.map { $0.failed + ($0.leftOut ?? 0) } ?? 0)
      return tally.first.kind != .refusedCall || failures >= tally.runs
    }.map(\.example)
  }

  private var failedStarts: [Caveat] {
    result.neverStarted.map { judged in
      let starts: [Finding] = result.groups.filter { $0.scenario == judged.scenario }.map(\.example)
      var caveat: Caveat = .neverStarted(touching: starts)
      caveat.text = result.words(caveat.text, about: judged)
      return caveat
    }
  }

  /// What some run had to show, and none did.
  private var debts: [Caveat] {
    let texts: [(Caveat.Kind, [String])] = [
      (.missingWork, result.unrunScenarios.map { "no run of \($0) has ended" }),
      (.missedGoal, result.missedGoals.map { "never reached: \($0)" }),
      (.idleFault, result.idleFaults.map { "configured but never hit: \($0)" }),
      (.idleFault, result.shieldedData), (.faultsBypassed, result.bypassedFaults),
      (.notReproduced, result.absentFindings.filter(\.isOverdue).map(\.text)),
      (.testNotReached, testsLeftOut),
    ]
    return texts.flatMap { kind, texts in texts.map { Caveat(kind, $0) } }
  }

  private var unexplored: [Caveat] {
    let texts: [String] = (isPart ? [] : result.unconnectedServers) + ReachReport(self).sentences
    let ofPass: [String] = result.groups.isEmpty ? untriedModels + bootShortages : []
    return (texts + ofPass).map { Caveat(.unexplored, $0) }
  }

  /// What a harsher disk or scheduler might still find.
  private var untriedModels: [String] {
    let hasLostPower: Bool = result.judged.contains { judged in
      judged.tally?.faultsByRole?.contains { $0.fault == FaultKind.powerLoss.rawValue } == true
    }
    let hasLostWrites: Bool = result.faults.contains {
      $0.name == FaultEvidence.Effect.recordsLost.name && $0.count > 0
    }
    let all: [(applies: Bool, text: String)] = [
      (hasLostPower && !hasLostWrites && !isPart, "no power loss has met an unsynced write"),
      (
        hasLostPower && reliesOnExt4,
        "ext4 often hides a missing fsync of a directory; set system.options.names to strict"
      ),
      (
        skipsRaces,
        "races between system calls were not explored; set system.options.preemption to full"
      ),
    ]
    return all.filter(\.applies).map(\.text)
  }
}

extension Caveat {
  /// That no seed has started a cluster, so that its failed starts show an error of the set-up and no bug.
  package static func neverStarted(touching starts: [Finding]) -> Caveat {
    Caveat(
      .neverStarted, "the cluster never started, so nothing was tested; check its set-up",
      touching: starts.map(\.signature))
  }
}

extension CampaignResult.Group {
  /// Whether its cause may yet show that it comes from the data of an interrupted test.
  package var mayBeOfLeftovers: Bool {
    cause == nil && example.subject?.test?.followsInterruption == true
  }
}
