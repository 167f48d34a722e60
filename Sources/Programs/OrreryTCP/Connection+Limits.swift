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
  /// Within a node, only what a terminator relays is followed.
  var hasDialogue: Bool { !isLocal || local.relayedClient != nil || remote.relayedClient != nil }

  /// Unless the program sets it, it grows with the congestion window, up to the maximum of `tcp_wmem`.
  var sendBuffer: Int { options.sendBuffer ?? min(flight.window.peak * (isLocal ? 4 : 6), 4 << 20) }
  var receiveBuffer: Int { options.receiveBuffer ?? inflow.tunedBuffer }
  package var room: Int { max(0, sendBuffer - outgoing.count - (proxy?.excess ?? 0)) }
  var isWritable: Bool { room >= sendBuffer / 3 }
  /// What the receive buffer holds of data, beside Linux's bookkeeping.
  var capacity: Int { max(receiveBuffer / 2, receiveBuffer - 4_096) }

  /// Whether a FIN follows the bytes that TCP has.
  var sendsFin: Bool {
    proxy.map { ($0.hasEnded || isWriteShut) && $0.heldCount == 0 } ?? isWriteShut
  }
  package var unsentCount: Int { state == .closed ? 0 : max(0, written - sent) }
  var isAllAcknowledged: Bool { acknowledged == written + (sendsFin ? 1 : 0) }

  /// When `transmit` has something to do without further input.
  var deadline: Int64? {
    guard state != .closed else { return nil }
    let next: Int64 = min(ackDeadline, flight.deadline, timerDeadline, proxy?.deadline ?? .max)
    return next == .max ? nil : next
  }

  /// When it retries or gives up, an orphan stops waiting for the peer's FIN, or a keep-alive probe is due.
  var timerDeadline: Int64 {
    if let retry { return min(retry.deadline, limit(of: retry)) }
    guard !isOrphan else {
      return sendsFin && isAllAcknowledged ? lastProgress + options.orphanTimeout : .max
    }
    guard let keepAlive = options.keepAlive else { return .max }
    return keepAliveCount == 0 ? lastHeard + keepAlive.idle : lastProbe + keepAlive.interval
  }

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
