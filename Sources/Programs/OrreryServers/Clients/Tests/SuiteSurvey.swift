import Determinism
package import Exploration
import OrreryRunners
import OrrerySuites
package import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import SystemKit

/// Gets the `SuiteFocus` of a scenario's seeds, from a calm run of the whole suite.
///
/// A campaign begins with that run and shares its result. Anyone else makes it again, so a focused run is a function of
/// its scenario and seed like any other.
struct SuiteSurvey: Sendable {
  /// What a campaign's processes share of a survey.
  private enum Entry: String {
    /// The focus that has all tests.
    case whole
    /// The focus with the fewest tests, which has yet to be tried.
    case proposed
    case chosen
  }

  @Boxed private var scenario: Scenario
  private let choice: VariationChoice
  /// Whether tests may be left out, which would break a suite that is ordered on purpose.
  private let canSelect: Bool

  /// Returns nil if no run of the scenario is focused.
  ///
  /// Faults and clocks that differ between seeds would make their starts differ too.
  init?(of scenario: Scenario, under options: ServerOptions) {
    guard let choice = options.variations?.choice, choice.varied.contains(.focus),
      case .testPrograms = options.clients, let program = options.programs.last,
      options.cluster.clients.count == 1, options.runsPerBoot == 1, options.ordinaryTests == nil,
      scenario.profile.entries.isEmpty, scenario.script.entries.isEmpty,
      scenario.variations.isEmpty, scenario.drawn.isEmpty,
      scenario.world.wallOffsetMost == .zero, scenario.world.driftMost == 0
    else { return nil }
    self.scenario = scenario
    self.choice = choice
    canSelect = choice.varied.contains(.order) && SuitePlan.canSelect(in: program.command)
  }

  var sharedStarts: SharedStarts {
    SharedStarts(span: VariationRound.cycle) {
      VariationRound(of: $0, runsPerBoot: 1).sharedSeed
    } isShared: {
      focus(in: VariationRound(of: $0, runsPerBoot: 1)) != nil
    }
  }

  /// The focus of a run; nil if it has the whole suite and a start of its own.
  func focus(in round: VariationRound) -> SuiteFocus? {
    guard round.sharedSeed != nil else { return nil }
    if CampaignMemo.lines(for: key(of: .chosen, in: round)) == nil {
      store(choose(in: round), as: .chosen, in: round)
    }
    return stored(.chosen, in: round)
  }

  /// Takes what the tests did in the run of `VariationRound.surveySeed`.
  func record(_ results: [TestResult], doing uses: [TestUse], in round: VariationRound) {
    store(SuiteFocus(of: results, doing: uses, canSelect: false), as: .whole, in: round)
    store(SuiteFocus(of: results, doing: uses, canSelect: canSelect), as: .proposed, in: round)
  }

  /// Leaves out tests only if the others pass without them, as they do not under a coverage threshold or if they depend
  /// on each other.
  private func choose(in round: VariationRound) -> SuiteFocus? {
    guard let experiment = try? System.realServers.experiment(for: scenario) else { return nil }
    if CampaignMemo.lines(for: key(of: .proposed, in: round)) == nil {
      _ = experiment.run(seed: round.surveySeed)
    }
    guard let proposed = stored(.proposed, in: round) else { return nil }
    guard !proposed.leftOut.isEmpty else { return proposed }
    var context: RunContext = RunContext()
    context.choice = choice
    context.choice?.tests = proposed.passing.map(\.selector)
    let outcome: Outcome = experiment.within(context).run(seed: round.surveySeed).outcome
    return outcome.passes(proposed.passing) ? proposed : stored(.whole, in: round)
  }

  private func stored(_ entry: Entry, in round: VariationRound) -> SuiteFocus? {
    CampaignMemo.lines(for: key(of: entry, in: round)).flatMap(SuiteFocus.init(lines:))
  }

  private func store(_ focus: SuiteFocus?, as entry: Entry, in round: VariationRound) {
    CampaignMemo.store(focus?.lines ?? [], for: key(of: entry, in: round))
  }

  private func key(of entry: Entry, in round: VariationRound) -> String {
    "survey-\(scenario.checksum)-\(round.surveySeed)-\(entry.rawValue)"
  }
}

extension Outcome {
  /// Whether the run has no finding, and each of some selectable tests has passed in it.
  package func passes(_ tests: [TestName]) -> Bool {
    var passed: SortedMap<TestName, Bool> = SortedMap()
    for result in testResults where result.status == .passed {
      passed[(result.logName ?? result.id).selectable] = true
    }
    return verdict != .unknown && finding == nil && tests.allSatisfy(passed.contains(key:))
  }
}
