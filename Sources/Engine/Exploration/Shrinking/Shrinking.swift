/// Makes something smaller step by step, for as long as it shows what it has to show.
///
/// Changes are tried in the order of their passes, a few at once; of those that succeed together the
/// first counts, so the result does not depend on how many are tried at once. At the end no single change of any pass
/// succeeds: the result is minimal in the sense of Zeller and Hildebrandt 2002.
package struct Shrinking<Subject: Sendable> {
  /// A change; nil where it does not apply any more.
  package typealias Change = @Sendable (Subject) -> Subject?

  /// The smallest so far that shows what it has to.
  package private(set) var best: Subject
  /// How many changes were tried.
  package private(set) var attempts = 0
  /// Whether every change was tried on the result.
  package private(set) var isMinimal = false

  /// How many changes are tried at once.
  private let width: Int

  /// Begins with something that shows what it has to show.
  package init(_ subject: Subject, tryingAtOnce width: Int) {
    precondition(width > 0, "at least one change is tried at a time")
    best = subject
    self.width = width
  }

  /// Tries the changes of all passes again and again, until none succeeds or it is enough.
  ///
  /// `successes` says of a few subjects which of them still show it.
  package mutating func run<Failure>(
    _ passes: [(Subject) -> [Change]], isEnough: (Shrinking) -> Bool,
    successes: ([Subject]) throws(Failure) -> [Bool]
  ) throws(Failure) {
    var hasShrunk = true
    while hasShrunk {
      hasShrunk = false
      for pass in passes {
        let changes = pass(best)
        var next = 0
        while next < changes.count {
          guard !isEnough(self) else { return }
          hasShrunk = try tryNext(of: changes, from: &next, successes) || hasShrunk
        }
      }
    }
    isMinimal = true
  }

  /// Tries the next few changes and keeps the first that succeeds; those behind it are tried again.
  private mutating func tryNext<Failure>(
    of changes: [Change], from next: inout Int,
    _ successes: ([Subject]) throws(Failure) -> [Bool]
  ) throws(Failure) -> Bool {
    var candidates: [(place: Int, subject: Subject)] = []
    while candidates.count < width, next < changes.count {
      if let subject = changes[next](best) { candidates.append((next, subject)) }
      next += 1
    }
    guard !candidates.isEmpty else { return false }
    attempts += candidates.count
    guard let first = try successes(candidates.map(\.subject)).firstIndex(of: true) else {
      return false
    }
    best = candidates[first].subject
    next = candidates[first].place + 1
    return true
  }
}
