public import Determinism

/// A maker of versions of something: a replica in one of its lives, say.
///
/// Two that make versions under one name contradict each other, so a replica that may have forgotten
/// what it made must go on under a new one.
public struct ActorID: WrappedNumber {
  /// A number that no other actor has.
  public let number: UInt64

  /// Creates the identity of an actor.
  public init(_ number: UInt64) {
    self.number = number
  }
}

/// Names one change: the actor that made it, and which of its changes it was, from one on.
///
/// Preguiça, Baquero, Almeida, Fonte and Gonçalves, *Dotted Version Vectors* (2010).
public struct Dot: Hashable, Comparable, Sendable {
  /// Who made the change.
  public let actor: ActorID
  /// Which of the actor's changes it was.
  public let counter: UInt64

  /// Creates the name of a change.
  public init(_ actor: ActorID, counter: UInt64) {
    self.actor = actor
    self.counter = counter
  }

  /// Orders dots by actor, then by counter: for collections, not for time.
  public static func < (left: Dot, right: Dot) -> Bool {
    (left.actor, left.counter) < (right.actor, right.counter)
  }
}

extension Dot: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows both numbers.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(actor)
    visitor.visit(counter)
  }

  /// Reads a dot.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try ActorID(from: &reader), counter: try reader.readNumber())
  }

  /// The dot in the field's notation, such as `a3:7`.
  public var description: String { "a\(actor.number):\(counter)" }
}
