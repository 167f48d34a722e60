#if os(Linux)
import Determinism
#endif

/// What Linux's sockets may do and seldom do, which a run can have them do often.
package struct SocketQuirks: Hashable, Sendable {
  /// Whether a free port is chosen at random, and is sometimes the one that was just released.
  package var drawsPorts: Bool = false
  /// Whether reads and non-blocking writes of a stream often transfer fewer bytes than they could.
  package var shortensTransfers: Bool = false

  package init() {}
}

#if os(Linux)
extension NetworkStack {
  /// The chance that the search for a free port begins at the one that was just released.
  private static let portReuse: Ratio = .percent(25)
  /// The chance that a read or write which may be short is short.
  private static let shortening: Ratio = .percent(50)
  /// TCP's default size of a segment.
  ///
  /// A read ends only where a segment could, so a small message stays whole.
  private static let smallestSegment: Int = 536
  /// A write takes at least so many bytes, since Linux always has room for a page in a writable socket.
  private static let leastShortWrite: Int = 4_096

  /// Sets the place at which the search for a free port goes on, if ports are drawn.
  func moveSearchForPort() {
    guard quirks.drawsPorts else { return }
    let (draw, all): (Draw, Range<UInt16>) = (draw(), Self.ephemeralPorts)
    let reused: UInt16? = draw.happens(Self.portReuse) ? releasedPort : nil
    lastPort = (reused ?? all.lowerBound + UInt16(draw.purpose(1).below(UInt64(all.count)))) - 1
  }

  /// Returns how many bytes a read with room for some gets at most.
  ///
  /// The rest of a short read counts as a new arrival, since a reader that waits for edges takes it for the end.
  /// Once the peer has closed, Linux has no short reads, and libuv relies on that.
  package func limit(ofRead room: Int, from connection: Connection) -> Int {
    let count: Int = min(room, connection.incoming.count)
    guard quirks.shortensTransfers, count > Self.smallestSegment, !connection.isMeasured,
      !connection.hasFin, connection.state != .closed,
      case let draw = draw(), draw.happens(Self.shortening)
    else { return room }
    connection.announceInput()
    let cuts: UInt64 = UInt64((count - 1) / Self.smallestSegment)
    return Self.smallestSegment * (1 + Int(draw.purpose(1).below(cuts)))
  }

  /// Returns how many bytes a non-blocking write takes at most; nil if it takes all that fit.
  package func limitOfWrite() -> Int? {
    guard quirks.shortensTransfers, case let draw = draw(), draw.happens(Self.shortening) else {
      return nil
    }
    return Self.leastShortWrite + Int(draw.purpose(1).below(UInt64(Self.leastShortWrite)))
  }
}
#endif
