import Determinism

/// A numbered sequence of random draws for a nemesis.
///
/// Each draw depends on how many came before it, so adding, removing or reordering a call changes what every seed
/// means.
final class Dice {
  private let draw: Draw
  private var count: UInt64 = 0

  init(_ draw: Draw) {
    self.draw = draw
  }

  /// Returns the next draw of the sequence.
  func next() -> Draw {
    count += 1
    return draw.purpose(count)
  }

  /// Picks one of the options with equal chances; an option that is listed twice is twice as likely.
  func pick<Option>(_ options: Option...) -> Option { pick(from: options) }

  /// Picks one element of a list with equal chances, using a single draw.
  func pick<Option>(from options: [Option]) -> Option {
    precondition(!options.isEmpty, "there is something to pick")
    return options[Int(next().below(UInt64(options.count)))]
  }

  /// Returns the steps with a chance of one in `cases`, and otherwise no steps.
  func once(in cases: UInt64, _ steps: Combination.Step...) -> [Combination.Step] {
    next().below(cases) == 0 ? steps : []
  }

  /// Draws how a server restarts.
  ///
  /// Two restarts in three are power losses, which also take the unsynced data.
  var restart: Combination.FaultTemplate { pick(.powerLoss, .powerLoss, .kill) }
  /// Draws a wait for one to three writes: enough to put data at stake, without using up the run.
  var fewWrites: Combination.Cue { .writes(pick(1, 1, 2, 3)) }
}
