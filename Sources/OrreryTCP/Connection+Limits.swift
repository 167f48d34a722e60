#if os(Linux)
import OrreryLinux

/// The sizes of the buffers of a connection, and when it times out.
extension Connection {
  /// By `tcp_retries2` and `tcp_synack_retries`; an orphan gives up sooner, but less so at a closed window.
  private static let patience: (data: Int64, synAck: Int64, orphan: Int64, orphanProbing: Int64) = (
    RetryTimer.patience(retries: 15), RetryTimer.patience(retries: 5, first: second),
    RetryTimer.patience(retries: 8), RetryTimer.patience(retries: 10)
  )

  package var incoming: ByteQueue { inflow.bytes }
  package var hasFin: Bool { inflow.hasFin }

  /// Unless the program sets it, it grows with the congestion window, up to the maximum of `tcp_wmem`.
  var sendBuffer: Int { options.sendBuffer ?? min(flight.window.peak * (isLocal ? 4 : 6), 4 << 20) }
  var receiveBuffer: Int { options.receiveBuffer ?? inflow.tunedBuffer }
  package var room: Int { max(0, sendBuffer - outgoing.count) }
  var isWritable: Bool { room >= sendBuffer / 3 }
  /// What the receive buffer holds of data, beside Linux's bookkeeping.
  var capacity: Int { max(receiveBuffer / 2, receiveBuffer - 4_096) }

  /// When it gives up on the peer.
  func limit(of retry: RetryTimer) -> Int64 {
    let (since, patience, own) = (retry.since, Self.patience, options.userTimeout)
    guard state != .synReceived else { return since + patience.synAck }
    guard state != .synSent else {
      let usual: Int64 = RetryTimer.patience(retries: options.synRetries, first: Self.second)
      return since + min(own ?? .max, usual)
    }
    guard flight.pieces.isEmpty else {
      return since + (own ?? (isOrphan ? patience.orphan : patience.data))
    }
    // A peer that answers probes of its closed window is alive; the user timeout runs from the first probe.
    let usual: Int64 =
      isOrphan ? since + patience.orphanProbing : max(since, lastHeard) + patience.data
    return min(usual, own.map { since + flight.roundTrip.timeout + $0 } ?? .max)
  }
}
#endif
