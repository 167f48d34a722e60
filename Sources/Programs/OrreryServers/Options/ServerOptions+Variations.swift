import Determinism
package import OrrerySuites
package import Scenarios
import Supervisor

extension ServerOptions {
  /// Nil for a scenario without variations.
  fileprivate var draws: MachineDraws? {
    guard let variations else { return nil }
    var facts: MachineDraws.Programs = MachineDraws.Programs()
    facts.date = date
    facts.runsPerBoot = runsPerBoot
    facts.hasTests = if case .testPrograms = clients { true } else { false }
    facts.hasOrdinaryTests = ordinaryTests != nil
    facts.hasSlowNodes = !plan.breakpoints.slowNodes.isEmpty
    facts.hasOneProcessor = plan.processors == 1
    return MachineDraws(variations, for: facts) { [survey] in survey?.focus(in: $0) }
  }

  /// These options with the machine that a seed draws; `choice` takes the place of the scenario's own.
  func varied(for seed: UInt64, by choice: VariationChoice?) -> ServerOptions {
    guard let draws else { return self }
    let machine: VariedMachine = draws.machine(of: seed, by: choice ?? draws.variations.choice)
    var options: ServerOptions = self
    options.machine = machine
    options.plan.conditions = machine.conditions
    options.plan.epoch += machine.conditions.dateShift.count
    if case .testPrograms = clients { options.programs[programs.count - 1].suite = machine.suite }
    return options
  }
}

extension MachineDraws {
  /// Returns nil unless the scenario is one of real programs that asks for variations.
  package init?(of scenario: Scenario) {
    guard let draws = (try? ServerOptions(of: scenario))?.draws else { return nil }
    self = draws
  }
}
