#if os(Linux)
import Determinism
import OrreryLinux

/// Losing, reordering and duplicating datagrams as they arrive; the nodes at both ends have an order for that.
extension Middlebox {
  private static let dnsPort: UInt16 = 53

  /// Whether a datagram reaches the node now.
  package func admit(datagram: Segment, at now: Int64) -> Bool {
    let ports: [UInt16] = [datagram.source.port, datagram.destination.port]
    for place in orders.indices {
      let fault: ConnectionFault = orders[place].fault
      guard case .datagramLoss(let loss, let reordering, let duplication) = fault.kind,
        fault.covers(peer: datagram.source.node, ports: ports),
        fault.port == Self.dnsPort || !ports.contains(Self.dnsPort)
      else { continue }
      let draw: Draw = orders[place].nextDraw(at: now)
      let subject: String =
        "a datagram from \(name(of: datagram.source)) to \(name(of: datagram.destination)):\(ports[1])"
      guard draw.below(1_000_000) >= loss else {
        noteStrike(of: place, text: "\(subject) is lost")
        return false
      }
      if draw.purpose(1).below(1_000_000) < duplication {
        let span: Nanoseconds = postpone(datagram, by: draw.purpose(2), from: now)
        noteStrike(of: place, text: "\(subject) arrives again \(span.rounded) later")
      }
      guard draw.purpose(3).below(1_000_000) < reordering else { continue }
      let span: Nanoseconds = postpone(datagram, by: draw.purpose(4), from: now)
      noteStrike(of: place, text: "\(subject) is \(span.rounded) late")
      return false
    }
    return true
  }

  /// Each doubling from 1 to 512 ms is equally likely, so that both bursts and heartbeats are reordered.
  private func postpone(_ datagram: Segment, by draw: Draw, from now: Int64) -> Nanoseconds {
    let least: Int64 = 1_000_000 << Int64(draw.below(9))
    let span: Nanoseconds = draw.purpose(1).between(Nanoseconds(least), Nanoseconds(2 * least))
    let time: Int64 = now + span.count
    let place: Int = lateDatagrams.firstIndex { $0.time > time } ?? lateDatagrams.count
    lateDatagrams.insert((time, datagram), at: place)
    return span
  }

  /// The late datagrams and the copies that are due.
  package func takeDatagrams(at now: Int64) -> [Segment] {
    let due: [Segment] = lateDatagrams.prefix { $0.time <= now }.map(\.datagram)
    lateDatagrams.removeFirst(due.count)
    return due
  }
}
#endif
