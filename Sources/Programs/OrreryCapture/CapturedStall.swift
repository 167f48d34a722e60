/// A period in which Orrery deliberately kept a thread from running, to provoke a race.
package struct CapturedStall: Sendable {
  /// The most stalls that are recorded for one run, which bounds the memory of the recording.
  package static let mostRecorded: Int = 100_000

  /// A hash of the node, the preemption site, the thread and the count of hits, which identifies the stall in other
  /// runs of the seed too.
  package let key: UInt64
  package let node: Int
  package let moment: Moment
  /// How long the thread was kept from running.
  package let length: NanosecondCount
  /// The name of the stalled thread, such as `thread 2` or `goroutine 7`.
  package let actor: String
  /// Returns where the thread was stalled, such as "in `deposit` (bank.c:14)".
  ///
  /// It is a closure because finding that means reading the program's executable.
  package var place: @Sendable () -> String
  /// When it began by its node's clock; a rerun that records no events has no time in `moment`.
  package var start: NanosecondCount = 0
  /// Whether all threads of the node were stalled, and not only one.
  package var isOfNode: Bool = false
  /// The function of the program that `place` names, if any.
  package var function: String?
  /// The first place in the user's code that the thread then came to, if it was stalled outside of that code.
  package var nextPlace: (@Sendable () -> String)?
  /// The name of the test that had last begun, if its runner announces tests.
  package var test: String?
  /// Whether it also made the wall clock pass a full second.
  package var isTick: Bool = false
  /// The first functions that other threads ran during the stall.
  package var rivals: [(actor: String, function: String)] = []

  package init(
    _ key: UInt64, of actor: String, on node: Int, at moment: Moment, for length: NanosecondCount,
    place: @escaping @Sendable () -> String
  ) {
    (self.key, self.actor, self.node) = (key, actor, node)
    (self.moment, self.length, self.place) = (moment, length, place)
  }
}
