#if os(Linux)
import OrreryPlatform

/// The places of the last urgent bytes that a connection's program has written and has read out of band.
struct Urgency {
  var sent: Int = -1
  var taken: Int = -1
}

/// Urgent data (`MSG_OOB`): one byte of the stream, which the receiver reads apart from the others.
///
/// A newer one takes its place, and the older becomes an ordinary byte.
extension Connection {
  /// Makes the last byte that the program has written the urgent one.
  package func markUrgent() { if proxy == nil { urgency.sent = written - 1 } }

  /// How many bytes lie before the urgent one; nil if the program has read past it.
  package var distanceToMark: Int? {
    inflow.mark < inflow.consumed ? nil : inflow.mark - inflow.consumed
  }

  /// Whether the urgent byte has arrived, and was not read out of band.
  var hasUrgentByte: Bool {
    distanceToMark.map { $0 < incoming.count } == true && urgency.taken != inflow.mark
  }

  private var isInline: Bool { options.number(SOL_SOCKET, SO_OOBINLINE) != 0 }

  /// Whether the next byte is one that an ordinary read passes over.
  package var skipsNextByte: Bool { distanceToMark == 0 && !incoming.isEmpty && !isInline }

  var isReadable: Bool { incoming.count > (skipsNextByte ? 1 : 0) }

  /// What `FIONREAD` says.
  package var unreadCount: Int {
    distanceToMark.map { isInline ? incoming.count : min($0, incoming.count) } ?? incoming.count
  }

  /// The bytes that one read gets, which never include the urgent one behind others.
  package func nextBytes(atMost limit: Int) -> [UInt8] {
    let bound: Int = distanceToMark.flatMap { $0 > 0 ? $0 : nil } ?? .max
    return incoming.bytes(from: skipsNextByte ? 1 : 0, atMost: min(limit, bound))
  }

  /// The byte that `recv` gets with `MSG_OOB`, or else an errno.
  package func takeUrgentByte(onlyPeeks: Bool) -> (byte: UInt8?, error: Int32) {
    guard let distance = distanceToMark, !isInline, urgency.taken != inflow.mark else {
      return (nil, EINVAL)
    }
    guard distance < incoming.count else { return (nil, EAGAIN) }
    if !onlyPeeks { urgency.taken = inflow.mark }
    return (incoming.bytes(from: distance, atMost: 1).first, 0)
  }
}
#endif
