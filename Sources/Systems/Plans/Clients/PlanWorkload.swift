import ProtocolKit
import Determinism

/// What enactors do: look for a new plan, prepare it, apply it, clean old ones away, read the record.
struct PlanWorkload: Hashable, ValidatedConfiguration {
  /// How many enactors there are.
  var enactors = 3
  /// How many further ones there are that do nothing.
  var idleEnactors = 0
  /// How many rounds each enactor begins at the most.
  var rounds = 200
  /// The shortest time between two rounds of an enactor.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two rounds of an enactor.
  var thinkLongest = Nanoseconds.milliseconds(30)
  /// The shortest time that preparing a plan takes.
  var workShortest = Nanoseconds.milliseconds(1)
  /// The longest time that preparing a plan takes.
  var workLongest = Nanoseconds.milliseconds(10)
  /// How long an enactor waits for an answer before it asks another server.
  var timeout = Nanoseconds.milliseconds(100)
  /// How long an enactor pauses after a refusal that names no leader.
  var backoff: ClosedRange<Nanoseconds> = OpenRequest.defaultBackoff
  /// Known bugs that are switched on.
  var defects: PlanDefects = []

  /// Creates the default workload.
  init() {}
}
