/// What a TCP sender has sent and not yet seen acknowledged, and which of it is lost.
///
/// It follows RACK-TLP (RFC 8985). A piece is lost once a later one has arrived and a round trip has passed,
/// with a margin for reordering; that finds lost retransmissions too. If nothing later is sent, a probe repeats
/// the last packet. Duplicate acknowledgements are not counted, so duplication causes no retransmission.
struct Flight {
  /// The places in the stream that one segment carries.
  struct Piece {
    enum State {
      case flying, lost, arrived
    }

    var range: Range<Int>
    /// When it was last sent; a later segment has a greater stamp.
    var stamp: Int64
    var state: State = .flying
    /// Whether it has been taken for lost.
    var isSuspect: Bool = false
  }

  /// The shortest time for which Linux sets one of these timers.
  private static let tick: Int64 = 2_000_000

  var roundTrip: RoundTrip = RoundTrip()
  /// The bytes per second of the link, if that is limited.
  var rate: Int64?
  private(set) var window: CongestionWindow
  /// In the order of the stream, without gaps.
  private(set) var pieces: [Piece] = []
  /// After a timeout only its retransmission is sent, until something arrives.
  private(set) var isStalled: Bool = false
  private(set) var retransmissions: Int = 0
  private var lastStamp: Int64 = -1
  /// The greatest stamp that has arrived.
  private var echo: Int64 = -1
  /// Losses up to this stamp have shrunk the window already.
  private var recovery: Int64 = -1
  /// Whether the next retransmission goes out even if the window is full.
  private var isUrgent: Bool = false
  private var hasSeenReordering: Bool = false
  private var hasProbed: Bool = false
  private var lossTime: Int64 = .max
  private var probeTime: Int64 = .max

  init(packet: Int) {
    window = CongestionWindow(packet: packet)
  }

  /// When `expire` has something to do; `Int64.max` for never.
  var deadline: Int64 { min(lossTime, probeTime) }

  /// On a limited link a segment takes at most 5 ms, or is one packet; a longer one would outlast the timers.
  private var largestPayload: Int {
    min(rate.map { max(1, Int($0 / 200) / window.packet) * window.packet } ?? .max, 65_000)
  }

  private var flyingBytes: Int {
    pieces.reduce(0) { $0 + ($1.state == .flying ? $1.range.count : 0) }
  }

  /// How many packets the pieces in some state would be on a real link.
  func packets(_ state: Piece.State) -> Int {
    pieces.reduce(0) { $0 + ($1.state == state ? ($1.range.count - 1) / window.packet + 1 : 0) }
  }

  /// How many of some unsent bytes may go into the next segment, given the room in the peer's window.
  func allowance(for unsent: Int, within room: Int) -> Int {
    guard unsent > 0, !isStalled else { return 0 }
    let flying: Int = flyingBytes
    let count: Int = min(unsent, room, window.size - flying, largestPayload)
    // A sliver waits for the next acknowledgement, or a long transfer would crumble into small segments.
    return count < min(unsent, flying / 3, largestPayload) ? 0 : count
  }

  /// Notes that some places are sent for the first time.
  mutating func add(_ range: Range<Int>, at now: Int64) -> Piece {
    lastStamp = max(now, lastStamp + 1)
    pieces.append(Piece(range: range, stamp: lastStamp))
    planProbe(at: now)
    return pieces[pieces.count - 1]
  }

  /// The next piece to send again; it joins lost neighbours, but not the FIN, which lies at `end`.
  mutating func takeLost(before end: Int, at now: Int64) -> Piece? {
    guard let place = pieces.firstIndex(where: { $0.state == .lost }),
      isUrgent || !isStalled && flyingBytes < window.size
    else { return nil }
    let start: Int = pieces[place].range.lowerBound
    let next: Int = pieces[place...].prefix { $0.state == .lost && $0.range.lowerBound < end }
      .endIndex
    let last: Int = max(place, next - 1)
    pieces[place].range = start..<pieces[last].range.upperBound
    pieces.removeSubrange(place + 1..<last + 1)
    cut(place, at: start + min(window.size, largestPayload))
    lastStamp = max(now, lastStamp + 1)
    isUrgent = false
    pieces[place].stamp = lastStamp
    pieces[place].state = .flying
    retransmissions += 1
    planProbe(at: now)
    return pieces[place]
  }

  /// Makes two of a piece if a place of the stream lies inside it.
  private mutating func cut(_ place: Int, at border: Int) {
    var rest: Piece = pieces[place]
    guard rest.range.lowerBound < border, border < rest.range.upperBound else { return }
    pieces[place].range = rest.range.lowerBound..<border
    rest.range = border..<rest.range.upperBound
    pieces.insert(rest, at: place + 1)
  }

  /// Learns from a segment of the peer what has arrived there.
  mutating func takeAcknowledgement(of segment: Segment, at now: Int64) {
    guard !pieces.isEmpty else { return }
    if let place = pieces.firstIndex(where: { $0.range.contains(segment.acknowledged) }) {
      cut(place, at: segment.acknowledged)
    }
    let flying: Int = flyingBytes
    var (count, isQueueing): (Int, Bool) = (0, false)
    for (place, piece) in pieces.enumerated()
    where piece.state != .arrived && segment.acknowledges(piece.range) {
      if piece.stamp == segment.echo { roundTrip.add(now - piece.stamp) }
      // The first copy has arrived, and not the retransmission.
      let wasOnlyLate: Bool = piece.isSuspect && piece.stamp > segment.echo
      if wasOnlyLate { window.undo() }
      isQueueing = isQueueing || wasOnlyLate && rate != nil
      hasSeenReordering = hasSeenReordering || wasOnlyLate || piece.stamp < echo
      pieces[place].state = .arrived
      count += piece.range.count
    }
    pieces.removeAll { $0.range.upperBound <= segment.acknowledged }
    guard count > 0 else { return }
    if isQueueing { revokeLosses(after: segment.echo, at: now) }
    echo = max(echo, segment.echo)
    isStalled = false
    hasProbed = false
    if echo > recovery { window.grow(by: count, outOf: flying) }
    findLosses(at: now)
    planProbe(at: now)
  }

  /// A timer has fired while the pieces stood in the link's queue, so it learns their delay, and waits for the rest.
  ///
  /// Linux does so by timestamps and F-RTO (RFC 5682).
  private mutating func revokeLosses(after stamp: Int64, at now: Int64) {
    if stamp > echo { roundTrip.add(now - stamp) }
    for place in pieces.indices where pieces[place].state == .lost && pieces[place].stamp > stamp {
      pieces[place].state = .flying
      pieces[place].isSuspect = false
    }
  }

  private mutating func findLosses(at now: Int64) {
    let margin: Int64 = hasSeenReordering ? roundTrip.smoothed : roundTrip.shortest / 4
    lossTime = .max
    for (place, piece) in pieces.enumerated() where piece.state == .flying && piece.stamp < echo {
      let due: Int64 = piece.stamp + roundTrip.latest + max(margin, Self.tick)
      guard due <= now else {
        lossTime = min(lossTime, due)
        continue
      }
      pieces[place].state = .lost
      pieces[place].isSuspect = true
      guard piece.stamp > recovery else { continue }
      window.shrink(afterTimeout: false)
      recovery = lastStamp
      isUrgent = true
    }
  }

  /// A single packet gets no probe before its timeout, since its acknowledgement may be delayed.
  private mutating func planProbe(at now: Int64) {
    let mayProbe: Bool = !isStalled && !hasProbed && roundTrip.smoothed > 0 && packets(.flying) > 1
    probeTime = mayProbe ? now + 2 * roundTrip.smoothed + Self.tick : .max
  }

  /// Lets the timers for reordering and for the probe act.
  mutating func expire(at now: Int64) {
    if lossTime <= now { findLosses(at: now) }
    guard probeTime <= now else { return }
    probeTime = .max
    guard !pieces.contains(where: { $0.state == .lost }) else { return isUrgent = true }
    guard let place = pieces.lastIndex(where: { $0.state == .flying }) else { return }
    let range: Range<Int> = pieces[place].range
    cut(place, at: range.upperBound - window.packet)
    pieces[range.count > window.packet ? place + 1 : place].state = .lost
    hasProbed = true
    isUrgent = true
  }

  /// The retransmission timer has expired: all that has not arrived is lost.
  mutating func timeOut() {
    guard !pieces.isEmpty else { return }
    for place in pieces.indices where pieces[place].state != .arrived {
      pieces[place].state = .lost
      pieces[place].isSuspect = true
    }
    if !isStalled { window.shrink(afterTimeout: true) }
    isStalled = true
    isUrgent = true
    recovery = lastStamp
    lossTime = .max
    probeTime = .max
  }
}
