import Text

/// The values of `system.options.preemption`, which says how Orrery delays the threads of real programs.
enum PreemptionMode: String, CaseIterable, Sendable {
  /// No thread is stalled or starved. A scenario may also write `false`.
  case off
  /// Some seeds starve a thread or process of a test program. This is the default without a preset.
  case starvation
  /// Threads are also stalled between system calls, in servers too. A scenario may also write `true`.
  case full
  /// As `full` in some boots; in the others the servers have neither preemption nor failpoints at their functions.
  case swarm
}

/// The values of a role's key `preemption`, which can exempt the role from the stalls of `PreemptionMode.full`.
enum RolePreemption: String, CaseIterable, Sendable {
  /// The role follows `system.options.preemption`. This is the default, and a scenario may also write `true`.
  case inherit
  /// The role's native code is never stalled. A scenario may also write `false`.
  case exempt
}

extension StrictValue {
  /// Reads a value of a `preemption` key: the name of a case, or one of the Booleans that earlier releases took.
  func preemption<Mode: CaseIterable & RawRepresentable<String>>(
    ifTrue: Mode, ifFalse: Mode
  ) throws(ScenarioError) -> Mode {
    if case .boolean(let isOn) = value.kind { return isOn ? ifTrue : ifFalse }
    do throws(ScenarioError) {
      return try choice(of: "preemption")
    } catch {
      // The JSON Schema is derived from this expectation, and must go on allowing the Booleans.
      throw error.expecting(.value(.either([.choice(Mode.allCases.map(\.rawValue)), .flag])))
    }
  }
}
