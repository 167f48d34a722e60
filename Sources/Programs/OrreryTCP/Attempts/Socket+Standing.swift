#if os(Linux)
extension Socket {
  /// What an open TCP socket is still good for.
  package enum Standing {
    /// A call has told the program that its connection is over.
    case broken
    /// The program has sent a request, and does not take the reply or the error.
    case abandoned
    case outgoing, accepted
  }

  private static let idleTime: Int64 = 1_000_000_000

  /// Notes that a call reports the end of its connection.
  package func noteReportedEnd() { lostPeer = otherEnd ?? lostPeer }

  /// Without the port of a client, which says nothing.
  private var otherEnd: Endpoint? {
    connection.map { $0.dialogue.isServer ? $0.remote.with(port: 0) : $0.remote }
  }

  /// Nil if it has never had a connection.
  package func standing(at now: Int64) -> (standing: Standing, peer: Endpoint)? {
    guard let connection, let peer = otherEnd else { return lostPeer.map { (.broken, $0) } }
    let isOver: Bool = connection.state == .closed
    // After an end of file the program may go on writing.
    let isIdle: Bool = now - connection.lastData.sent >= Self.idleTime
    if lostPeer != nil, isOver || connection.hasFin && isIdle { return (.broken, peer) }
    guard !connection.dialogue.isServer else { return (.accepted, peer) }
    let hasNews: Bool = isOver || connection.hasFin || !connection.incoming.isEmpty
    let isStuck: Bool = hasNews && isIdle || connection.retry?.count ?? 0 > 2
    return (connection.dialogue.awaitsReply && isStuck ? .abandoned : .outgoing, peer)
  }
}
#endif
