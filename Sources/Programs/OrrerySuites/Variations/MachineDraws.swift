package import Supervisor

/// The machines that the seeds of a scenario with variations draw.
package struct MachineDraws: Sendable {
  /// What decides which variations mean something to a scenario's programs.
  package struct Programs: Sendable {
    package var date: StartDate = StartDate()
    package var runsPerBoot: UInt64 = 1
    /// Whether the clients are test programs.
    package var hasTests: Bool = true
    package var hasOrdinaryTests: Bool = false
    /// Whether the threads of some node can be stalled.
    package var hasSlowNodes: Bool = true
    /// False if the scenario has chosen the number of processors.
    package var hasOneProcessor: Bool = true

    package init() {}
  }

  package let variations: VariationOptions
  let programs: Programs
  /// The focus of a run; nil if it has the whole suite and a start of its own.
  let focus: @Sendable (VariationRound) -> SuiteFocus?

  package init(
    _ variations: VariationOptions, for programs: Programs,
    focus: @escaping @Sendable (VariationRound) -> SuiteFocus?
  ) {
    (self.variations, self.programs, self.focus) = (variations, programs, focus)
  }

  package func round(of seed: UInt64) -> VariationRound {
    VariationRound(of: seed, runsPerBoot: programs.runsPerBoot)
  }

  package func machine(of seed: UInt64, by choice: VariationChoice) -> VariedMachine {
    VariedMachine(of: self, by: choice, seed: seed)
  }
}
