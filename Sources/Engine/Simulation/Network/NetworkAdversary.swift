import Determinism

/// Trouble that chance alone seldom makes, added to a network during the chaos phase.
///
/// It loses, duplicates or holds back a message only on a link that does so anyway, so it stays within what a system
/// promises to survive.
package enum NetworkAdversary: String, CaseIterable, Sendable {
  case none
  /// Disturbs the types of message that are seldom sent, which are those of recovery paths.
  case rareMessages = "rare-messages"
  /// Lets messages outlive the timeout, the attempt or the process that they belong to.
  case stragglers
  /// Lets clocks agree and messages arrive on a grid, so that timestamps are equal and bounds are met exactly.
  case lockstep

  /// Whether it may keep a message of a link, or a copy of one, until the heal.
  package func delays(on link: LinkConditions) -> Bool {
    (self == .rareMessages || self == .stragglers)
      && (link.reordering.numerator > 0 || link.duplication.numerator > 0)
  }
}

/// Applies a `NetworkAdversary` to the messages of one run, and counts their types to tell which are rare.
struct MessageDisruptor: Sendable {
  /// The delay of a message that waits until either end of its link restarts, or until the heal.
  static var untilRestart: Nanoseconds { Nanoseconds(.max) }

  /// A type of message is rare while it is at most one in so many.
  private static let rarity: Int = 25

  private let kind: NetworkAdversary
  private let healsAt: Instant
  /// The usual delay of a link, which is the scale of the shortest delays that it adds.
  private let usual: Nanoseconds
  /// The grid of `lockstep`: a power of ten, as timeouts are multiples of one.
  private var tick: Int64 = 1_000
  private var sent: SortedMap<UInt64, Int> = SortedMap()
  private var total: Int = 0

  init?(of configuration: WorldConfiguration) {
    guard configuration.adversary != .none else { return nil }
    (kind, healsAt) = (configuration.adversary, configuration.healsAt)
    usual = max(configuration.links.delay.steady.shortest, .microseconds(1))
    while tick < usual.count { tick *= 10 }
  }

  /// Changes what chance has decided for a message; `shape` tells its type.
  mutating func meddle(
    with fate: inout MessageFate, on link: LinkConditions, shape: () -> UInt64?, at now: Instant,
    by draw: Draw
  ) {
    guard fate.delay != nil else { return }
    switch kind {
    case .none: preconditionFailure("no adversary is made for none")
    case .lockstep:
      fate.delay = fate.delay.map { aligned($0, at: now) }
      fate.duplicateDelay = fate.duplicateDelay.map { aligned($0, at: now) }
    case .stragglers:
      if draw.happens(.percent(4)) { delay(&fate, on: link, at: now, by: draw) }
    case .rareMessages:
      // Telling a type is slow, so only the messages that the draw picks are counted.
      guard draw.happens(.percent(40)), let shape = shape(), isRare(shape) else { return }
      let isLost: Bool = link.loss.numerator > 0 && draw.purpose(1).below(3) == 0
      if isLost { fate.lose(.chance) } else { delay(&fate, on: link, at: now, by: draw) }
    }
  }

  /// How long after a restart a message arrives that has waited for it: about when the first replies do.
  func delayAfterRestart(by draw: Draw) -> Nanoseconds {
    Self.span(from: usual / 4, to: usual * 64, by: draw)
  }

  private mutating func isRare(_ shape: UInt64) -> Bool {
    total += 1
    sent[shape, default: 0] += 1
    return sent[shape, default: 0] * Self.rarity <= total
  }

  private func aligned(_ delay: Nanoseconds, at now: Instant) -> Nanoseconds {
    let arrival: Int64 = (now + delay - .start).count
    return delay + Nanoseconds((tick - arrival % tick) % tick)
  }

  /// Makes a message late, or adds a late copy of it.
  private func delay(
    _ fate: inout MessageFate, on link: LinkConditions, at now: Instant, by draw: Draw
  ) {
    guard let delay = fate.delay else { return }
    // A connection ends with its process, and a queue has no place for a message without an arrival.
    let waits: Bool = link.isPlain && draw.purpose(2).below(3) == 0
    let late: Nanoseconds =
      waits
      ? Self.untilRestart : delay + Self.span(from: usual, to: healsAt - now, by: draw.purpose(3))
    let (mayCopy, mayHold) = (link.duplication.numerator > 0, link.reordering.numerator > 0)
    if mayCopy, !mayHold || draw.purpose(4).below(2) == 0 {
      fate.duplicateDelay = late
    } else if mayHold {
      (fate.delay, fate.isHeldBack) = (late, true)
    }
  }

  /// A span in which every doubling is equally likely, so that it passes timeouts of any length.
  private static func span(
    from shortest: Nanoseconds, to longest: Nanoseconds, by draw: Draw
  ) -> Nanoseconds {
    guard shortest < longest else { return max(longest, .zero) }
    let doublings: Int = shortest.count.leadingZeroBitCount - longest.count.leadingZeroBitCount
    let most: Int64 = longest.count >> Int64(draw.below(UInt64(doublings) + 1))
    return draw.purpose(1).between(Nanoseconds(most / 2), Nanoseconds(most))
  }
}
