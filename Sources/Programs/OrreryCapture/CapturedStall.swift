/// A time for which Orrery has kept a thread from running.
package struct CapturedStall: Sendable {
  /// Its node, site, thread and hit, which name it in other runs of the seed too.
  package let key: UInt64
  package let node: Int
  package let moment: Moment
  /// In nanoseconds.
  package let length: Int64
  /// Such as `thread 2` or `goroutine 7`.
  package let actor: String
  /// Such as "in `deposit` (bank.c:14)"; it reads the program's file.
  package let place: @Sendable () -> String
  /// The first functions that others ran meanwhile.
  package var rivals: [(actor: String, function: String)] = []

  package init(
    _ key: UInt64, of actor: String, on node: Int, at moment: Moment, for length: Int64,
    place: @escaping @Sendable () -> String
  ) {
    (self.key, self.actor, self.node) = (key, actor, node)
    (self.moment, self.length, self.place) = (moment, length, place)
  }
}
