import Determinism

/// Somebody who ends transactions in doubt by hand, because their locks have been in the way for too long.
///
/// X/Open, *Distributed Transaction Processing: The XA Specification* (1991), calls it a heuristic decision. It
/// is a guess: a participant that voted has no right to decide.
struct Heuristic: Hashable, Sendable {
  /// How long a transaction may be in doubt before it is ended.
  var after = Nanoseconds.milliseconds(300)
  /// What is guessed.
  var decision = Decision.abort
}
