#if os(Linux)
import OrreryLinux

/// What tells the segments of one connection from all others, in both directions.
struct Flow: Equatable {
  private let local: Endpoint
  private let remote: Endpoint
  private let token: UInt32

  init(of connection: Connection) {
    local = connection.local
    remote = connection.remote
    token = connection.token
  }

  func has(_ segment: Segment) -> Bool {
    segment.connection == token
      && (segment.source == local && segment.destination == remote
        || segment.source == remote && segment.destination == local)
  }
}

/// A connection that a middlebox breaks, until both ends know of that.
///
/// The network may lose the RST or FIN, which would make a silent drop of it. So a FIN is repeated until it is
/// acknowledged, and probes follow a RST until the peer answers one with a RST of its own.
struct Severance {
  private static let patience: Int64 = RetryTimer.patience(retries: 15)

  let flow: Flow
  private let notice: Segment
  /// The node's own end, while that has yet to be reset.
  private var own: (connection: Connection, deadline: Int64)?
  /// Nil once the peer knows.
  private var retry: RetryTimer?
  private var outbox: [Segment]

  /// Tells the peer at once by a RST or a FIN, and resets the node's own end after a delay.
  init(of connection: Connection, by kind: Segment.Kind, delay: Int64, at now: Int64) {
    flow = Flow(of: connection)
    notice = Segment(
      kind: kind, source: connection.local, destination: connection.remote,
      connection: connection.token, acceptance: connection.acceptance,
      sequence: connection.acknowledged, acknowledged: connection.inflow.received)
    own = (connection, now + delay)
    outbox = [notice]
    retry = RetryTimer(after: connection.flight.roundTrip.timeout, at: now)
  }

  var deadline: Int64 { min(own?.deadline ?? .max, retry?.deadline ?? .max) }
  var isOver: Bool { own == nil && retry == nil }

  /// Takes in a segment of the peer; returns whether the node gets it, as it does the rest of a request.
  mutating func admit(_ segment: Segment) -> Bool {
    let isBeyond: Bool = segment.acknowledged > notice.sequence
    if segment.kind == .reset || notice.kind == .fin && isBeyond {
      retry = nil
    } else if notice.kind == .reset {
      outbox.append(segment.answered(with: .reset))
    }
    return own != nil && !segment.payload.isEmpty && !(notice.kind == .fin && isBeyond)
  }

  /// Moves the time at which the node's own end is reset.
  mutating func resetOwnEnd(at time: Int64) { own?.deadline = time }

  /// Resets the node's own end if that is due; returns whether it has.
  mutating func expire(at now: Int64) -> Bool {
    guard let (connection, deadline) = own, deadline <= now else { return false }
    connection.abort()
    own = nil
    return true
  }

  /// The segments for the peer that are due.
  mutating func takeSegments(at now: Int64) -> [Segment] {
    if let timer = retry, timer.deadline <= now {
      let probe: Segment = Segment(
        kind: .probe, source: notice.source, destination: notice.destination,
        connection: notice.connection, acceptance: notice.acceptance, sequence: notice.sequence,
        acknowledged: notice.acknowledged)
      outbox.append(notice.kind == .fin ? notice : probe)
      retry?.backOff(at: now)
      if now - timer.since >= Self.patience { retry = nil }
    }
    defer { outbox = [] }
    return outbox
  }
}
#endif
