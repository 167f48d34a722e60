public import Determinism

/// How many changes of each actor are known, without gaps: the causal past of a version.
///
/// Parker and others, *Detection of Mutual Inconsistency in Distributed Systems* (1983). Comparing and
/// merging cost O(n) for n actors.
public struct VersionVector: Sendable, Hashable {
  /// How two pasts relate.
  public enum Relation: Hashable, Sendable {
    /// Both know the same.
    case equal
    /// The first knows less.
    case before
    /// The first knows more.
    case after
    /// Each knows something that the other does not.
    case concurrent
  }

  /// The last known change of each actor, in the order of the actors.
  public private(set) var dots: ContiguousArray<Dot> = []

  /// Creates the past of someone who knows nothing.
  public init() {}

  /// Whether nothing is known.
  public var isEmpty: Bool { dots.isEmpty }

  /// How many changes of an actor are known.
  public subscript(actor: ActorID) -> UInt64 {
    let place = place(of: actor)
    return place < dots.count && dots[place].actor == actor ? dots[place].counter : 0
  }

  /// Where the last change of an actor is, or belongs.
  private func place(of actor: ActorID) -> Int {
    // There are a handful of actors, and a glance at each is faster than halving.
    var place = 0
    while place < dots.count, dots[place].actor < actor { place += 1 }
    return place
  }

  /// Whether a change is known.
  public func contains(_ dot: Dot) -> Bool { self[dot.actor] >= dot.counter }

  /// Takes in a change and, as there are no gaps, all earlier ones of its actor.
  public mutating func include(_ dot: Dot) {
    let place = place(of: dot.actor)
    if place == dots.count || dots[place].actor != dot.actor {
      if dot.counter > 0 { dots.insert(dot, at: place) }
    } else if dots[place].counter < dot.counter {
      dots[place] = dot
    }
  }

  /// Takes in all that another past knows.
  public mutating func merge(_ other: VersionVector) {
    // The vector that knows less goes on with the other's memory, which costs nothing.
    if other.covers(self) { self = other } else { for dot in other.dots { include(dot) } }
  }

  /// Whether everything that another past knows is known here.
  public func covers(_ other: VersionVector) -> Bool {
    var place = 0
    for dot in other.dots {
      while place < dots.count, dots[place].actor < dot.actor { place += 1 }
      guard place < dots.count, dots[place].actor == dot.actor, dots[place].counter >= dot.counter
      else { return false }
    }
    return true
  }

  /// How this past relates to another.
  public func relation(to other: VersionVector) -> Relation {
    switch (covers(other), other.covers(self)) {
    case (true, true): .equal
    case (true, false): .after
    case (false, true): .before
    case (false, false): .concurrent
    }
  }

  /// Takes note of the next change of an actor, and names it.
  public mutating func next(of actor: ActorID) -> Dot {
    let dot = Dot(actor, counter: self[actor] + 1)
    include(dot)
    return dot
  }
}

extension VersionVector: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every actor with its number of changes.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(dots.count)
    for dot in dots { visitor.visit(dot) }
  }

  /// Reads a vector.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    for _ in 0..<(try reader.readNumber()) { include(try Dot(from: &reader)) }
  }

  /// The vector in the field's notation, such as `{a1:3 a2:7}`.
  public var description: String {
    "{\(dots.map { $0.description }.joined(separator: " "))}"
  }
}
