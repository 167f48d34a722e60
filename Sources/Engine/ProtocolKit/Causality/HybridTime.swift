public import Determinism

/// A time that is close to wall clocks and yet never contradicts cause and effect.
///
/// Kulkarni, Demirbas, Madappa, Avva and Leone, *Logical Physical Clocks* (2014). Equal times of
/// different actors are ordered by the actors, so that all replicas decide alike.
public struct HybridTime: Hashable, Comparable, Sendable {
  /// The highest wall clock that was seen, in nanoseconds.
  public let wall: LocalTime
  /// Counts what happened while that clock seemed to stand still.
  public let count: UInt64
  /// Who gave the time.
  public let actor: ActorID

  /// Creates a time.
  public init(wall: LocalTime, count: UInt64 = 0, actor: ActorID) {
    self.wall = wall
    self.count = count
    self.actor = actor
  }

  /// Whether one time comes before another, for everybody.
  public static func < (left: HybridTime, right: HybridTime) -> Bool {
    (left.wall, left.count, left.actor) < (right.wall, right.count, right.actor)
  }
}

/// Gives hybrid times that are later than any that it gave or saw.
public struct HybridClock: Sendable {
  /// The actor for whom it gives times.
  public let actor: ActorID
  /// The latest time that it gave or saw.
  public private(set) var latest: HybridTime

  /// Creates a clock that has seen nothing; after a restart let it `observe` what is on the disk.
  public init(of actor: ActorID) {
    self.actor = actor
    latest = HybridTime(wall: LocalTime(nanoseconds: .min), actor: actor)
  }

  /// The time of something that happens now, by the node's wall clock.
  public mutating func next(at wall: LocalTime) -> HybridTime {
    latest =
      wall > latest.wall
      ? HybridTime(wall: wall, actor: actor)
      : HybridTime(wall: latest.wall, count: latest.count + 1, actor: actor)
    return latest
  }

  /// Learns of a time that somebody else gave: what happens from now on is later.
  public mutating func observe(_ time: HybridTime) { latest = max(latest, time) }
}

extension HybridTime: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(signed: wall.nanoseconds)
    visitor.visit(count)
    visitor.visit(actor)
  }

  /// Reads a time.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      wall: LocalTime(nanoseconds: try reader.readSigned()), count: try reader.readNumber(),
      actor: try ActorID(from: &reader))
  }

  /// The wall clock in milliseconds, the count and the actor, such as `1834.250 ms+2 a3`.
  public var description: String {
    "\(Nanoseconds(wall.nanoseconds))\(count == 0 ? "" : "+\(count)") a\(actor.number)"
  }
}
