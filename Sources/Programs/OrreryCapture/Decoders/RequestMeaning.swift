/// What a request does to the data of its server, and so what a repetition of it does.
///
/// The later a case, the more is at stake. Several requests that travel together have the last of their effects.
package enum RequestEffect: Comparable, Sendable {
  /// It only opens, maintains or closes a session or a transaction, as a login, a heartbeat or `BEGIN` does.
  case upkeep
  case reads
  /// It asks for messages, for as long as its connection or session lasts.
  case subscribes
  case unknown
  /// An idempotent write, such as Redis's `SET` or HTTP's `PUT`.
  case overwrites
  /// It makes earlier work take effect, as `COMMIT` does.
  case commits
  /// A write that a repetition does not make again, but that may then get another answer, as `SETNX` does.
  case writesOnce
  /// It is likely to write, but its protocol does not say how: a script, a procedure, or a call with such a name.
  case mayAccumulate
  /// It removes something and returns it, if there is anything; a repetition removes the next.
  case takes
  /// A write that a repetition makes again, such as `INSERT`, `INCR` or `POST`.
  case accumulates

  /// Whether the order of the request among others can matter to the data; true if its effect is unknown.
  package var mayWrite: Bool { self >= .unknown }

  /// Whether a client can be wrong if it loses the reply, and then either repeats the request or takes it for failed.
  package var isUnsafeToRepeat: Bool { self >= .commits }
}

/// What a decoder knows of a request beyond its words.
package struct RequestMeaning: Equatable, Sendable {
  /// A start or an end of a transaction.
  package enum Bound: Sendable {
    case begins, commits, rollsBack
  }

  static let unknown: RequestMeaning = RequestMeaning(.unknown)
  static let upkeep: RequestMeaning = RequestMeaning(.upkeep)
  static let begin: RequestMeaning = RequestMeaning(.upkeep, bound: .begins)
  static let commit: RequestMeaning = RequestMeaning(.commits, bound: .commits)
  static let rollback: RequestMeaning = RequestMeaning(.upkeep, bound: .rollsBack)

  package let effect: RequestEffect
  /// The last bound in the request, which may also hold work, as `BEGIN; INSERT …` does.
  package let bound: Bound?

  init(_ effect: RequestEffect, bound: Bound? = nil) { (self.effect, self.bound) = (effect, bound) }

  /// The meaning of this request and the next, if they travel together.
  func followed(by next: RequestMeaning) -> RequestMeaning {
    RequestMeaning(max(effect, next.effect), bound: next.bound ?? bound)
  }

  /// Makes a table by verb from rows of verbs with spaces between them.
  static func table(_ rows: [(meaning: RequestMeaning, verbs: String)]) -> [String: RequestMeaning]
  {
    Dictionary(
      uniqueKeysWithValues: rows.flatMap { row in row.verbs.entries.map { ($0, row.meaning) } })
  }
}
