/// What a run knows about the end of its faults; a test that steers may heal early, and then inject more.
final class Heal {
  /// Whether the faults have healed at least once; the scenario's own never come back.
  var hasHappened: Bool = false
  /// Whether the heal may come at another time than `phases.chaos` says.
  var isSteered: Bool
  /// Whether Orrery itself wants the faults to end now, for the sake of ordinary tests.
  var isRequested: Bool = false
  /// Whether the faults have healed, and no test has injected one since.
  private(set) var isInEffect: Bool = false
  /// How often the clients have been alerted to a change of that; it tells one heal from the next.
  private(set) var announcements: Int = 0
  private var announced: Bool?

  init(isSteered: Bool) {
    self.isSteered = isSteered
    // An alert at time zero would boot the cluster before every node has told its wall clock.
    announced = isSteered ? false : nil
  }

  /// Follows the world; true if the clients must be alerted.
  func update(isInEffect: Bool) -> Bool {
    self.isInEffect = isInEffect
    guard isSteered, announced != isInEffect else { return false }
    announced = isInEffect
    announcements += 1
    return true
  }
}
