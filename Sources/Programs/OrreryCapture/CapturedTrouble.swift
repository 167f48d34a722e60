/// One effect that a fault has had on a node, such as a failed call.
package struct CapturedStrike {
  /// The index of the fault in the plan.
  package let entry: Int
  package let node: Int
  package let moment: Moment
  /// What happened, as a sentence without its full stop.
  package let text: String?

  package init(of entry: Int, on node: Int, at moment: Moment, text: String?) {
    (self.entry, self.node, self.moment, self.text) = (entry, node, moment, text)
  }
}

/// A survey of what the threads of a node were waiting for at one moment.
package struct CapturedWaits {
  /// The system call in which a thread is blocked; `flow` is the number of the connection that the call waits on, if
  /// any.
  package typealias Wait = (call: String, flow: Int?, hasTimeout: Bool)
  /// An open connection; `patience` is the time until TCP gives up on a silent peer, or nil if it never does.
  package typealias Connection = (flow: Int, patience: NanosecondCount?)

  package let node: Int
  package let moment: Moment
  package var threads: [Wait] = []
  package var connections: [Connection] = []

  package init(of node: Int, at moment: Moment) { (self.node, self.moment) = (node, moment) }
}

/// When a connection opened and ended, and which faults hit it.
package struct FlowHistory {
  /// A fault's effect on the connection; `entry` is the fault's index in the plan, and `isDrop` says that nothing
  /// passes afterwards.
  package typealias Strike = (entry: Int, moment: Moment, isDrop: Bool, text: String)

  package let opened: Moment
  /// Whether the handshake has succeeded for the client, so that its `connect` has.
  package internal(set) var isEstablished: Bool = false
  package internal(set) var strikes: [Strike] = []
  /// When the client's program closed the connection or its kernel ended it, with the `errno` in the latter case.
  package internal(set) var end: (moment: Moment, error: Int32)?
  /// When a call of the client's program first returned that error; on an idle connection this can be much later.
  package internal(set) var reported: Moment?
}

extension CapturedFlow {
  /// Records a fault's effect on this connection.
  ///
  /// An effect behind a TLS terminator is recorded for the client's own connection.
  package func noteStrike(of entry: Int, isDrop: Bool, text: String) {
    guard let capture else { return }
    capture.flows[number].history.strikes.append((entry, capture.stamp(), isDrop, text))
  }

  package func noteHandshake() { history.isEstablished = true }

  package func noteReport() { history.reported = history.reported ?? capture?.stamp() }

  package func noteEnd(ofClientWith error: Int32) {
    if history.end == nil, let moment = capture?.stamp() { history.end = (moment, error) }
  }
}
