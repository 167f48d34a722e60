#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What `TCP_INFO` and `TCP_MAXSEG` tell about a socket.
extension Socket {
  /// The size of `tcp_info` up to `tcpi_total_retrans`; like an older kernel, we give no more.
  private static let informationSize: Int = 104

  package var segmentSize: Int {
    let own = Int(options.number(Linux.tcp, TCP_MAXSEG))
    guard let connection, connection.state != .synSent else { return own > 0 ? own : 536 }
    // Timestamps take 12 bytes of each packet.
    return min(connection.flight.window.packet, own > 0 ? own - 12 : .max)
  }

  /// The state as Linux numbers it.
  var stateNumber: Int {
    guard backlog == nil else { return TCP_LISTEN }
    return connection?.stateNumber ?? (peer == nil ? TCP_CLOSE : TCP_ESTABLISHED)
  }

  package func information(at now: Int64) -> [UInt8] {
    var info = tcp_info()
    info.tcpi_state = UInt8(stateNumber)
    info.tcpi_reordering = 3
    if let backlog {
      info.tcpi_unacked = UInt32(waiting.count)
      info.tcpi_sacked = UInt32(backlog)
    } else {
      info.tcpi_snd_mss = UInt32(segmentSize)
      info.tcpi_rto = 1_000_000
      info.tcpi_snd_cwnd = 10
      info.tcpi_snd_ssthresh = UInt32(Int32.max)
      connection?.describe(in: &info, at: now)
    }
    return withUnsafeBytes(of: info) { Array($0.prefix(Self.informationSize)) }
  }
}

extension Connection {
  var stateNumber: Int {
    switch (state, isWriteShut, hasFin) {
    case (.closed, _, _): TCP_CLOSE
    case (.synSent, _, _): TCP_SYN_SENT
    case (.synReceived, _, _): TCP_SYN_RECV
    case (_, false, false): TCP_ESTABLISHED
    case (_, false, true): TCP_CLOSE_WAIT
    case (_, true, false): isAllAcknowledged ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1
    case (_, true, true): closesFirst ? TCP_CLOSING : TCP_LAST_ACK
    }
  }

  fileprivate func describe(in info: inout tcp_info, at now: Int64) {
    let micro = { (span: Int64) -> UInt32 in UInt32(clamping: span / 1_000) }
    let age = { (time: Int64) -> UInt32 in UInt32(clamping: (now - time) / 1_000_000) }
    let (window, trip) = (flight.window, flight.roundTrip)
    info.tcpi_backoff = UInt8(clamping: retry?.count ?? 0)
    info.tcpi_retransmits = state == .synSent || flight.isStalled ? info.tcpi_backoff : 0
    info.tcpi_rto = micro(retry?.pause ?? trip.timeout)
    guard state != .synSent else { return info.tcpi_unacked = 1 }
    // Timestamps and selective acknowledgements; `TCP_CA_Loss` or `TCP_CA_Open`.
    info.tcpi_options = 3
    info.tcpi_ca_state = flight.isStalled ? 4 : 0
    info.tcpi_rtt = micro(trip.smoothed)
    info.tcpi_rttvar = micro(trip.variation)
    info.tcpi_rcv_rtt = info.tcpi_rtt
    info.tcpi_ato = micro(Self.ackDelay)
    info.tcpi_rcv_mss = info.tcpi_snd_mss
    info.tcpi_advmss = info.tcpi_snd_mss
    info.tcpi_pmtu = isLocal ? 65_535 : 1_500
    info.tcpi_rcv_space = UInt32(capacity)
    info.tcpi_rcv_ssthresh = UInt32(capacity)
    info.tcpi_snd_cwnd = UInt32(clamping: window.size / window.packet)
    info.tcpi_snd_ssthresh = UInt32(Int32(clamping: window.threshold / window.packet))
    info.tcpi_total_retrans = UInt32(clamping: flight.retransmissions)
    info.tcpi_last_data_sent = age(lastData.sent)
    info.tcpi_last_data_recv = age(lastData.received)
    info.tcpi_last_ack_recv = age(lastHeard)
    guard state == .established else { return }
    info.tcpi_sacked = UInt32(flight.packets(.arrived))
    info.tcpi_lost = UInt32(flight.packets(.lost))
    info.tcpi_unacked = UInt32(flight.packets(.flying)) + info.tcpi_sacked + info.tcpi_lost
  }
}
#endif
