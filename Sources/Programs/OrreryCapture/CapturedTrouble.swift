/// Something that a fault has done on a node.
package struct CapturedStrike {
  /// The name of the evidence for its kind of fault; nil for what follows from an earlier strike.
  package let effect: String?
  package let node: Int
  package let moment: Moment
  /// A sentence without its full stop.
  package let text: String?

  package init(_ effect: String?, on node: Int, at moment: Moment, text: String?) {
    (self.effect, self.node, self.moment, self.text) = (effect, node, moment, text)
  }
}

/// What the threads of a node waited for at one moment.
package struct CapturedWaits {
  /// `flow` is the connection that the call names, if it names one.
  package typealias Wait = (call: String, flow: Int?, hasTimeout: Bool)
  /// An open connection, and the nanoseconds until TCP gives up on a silent peer; nil if it never does.
  package typealias Connection = (flow: Int, patience: Int64?)

  package let node: Int
  package let moment: Moment
  package var threads: [Wait] = []
  package var connections: [Connection] = []

  package init(of node: Int, at moment: Moment) { (self.node, self.moment) = (node, moment) }
}

/// What became of a connection, apart from its bytes.
package struct FlowHistory {
  /// `age` is how long the fault had been waiting for its chance, in nanoseconds.
  package typealias Strike = (effect: String, moment: Moment, age: Int64, text: String)

  package let opened: Moment
  package internal(set) var strikes: [Strike] = []
  /// When the client's program closed it, or its kernel ended it with an `errno`.
  package internal(set) var end: (moment: Moment, error: Int32)?
  /// When a call of that program returned the error, which an idle connection keeps for long.
  package internal(set) var reported: Moment?
}

extension CapturedFlow {
  /// Behind a TLS terminator it counts for the client's connection, which has the same number.
  package func noteStrike(_ effect: String, after age: Int64, text: String) {
    guard let capture else { return }
    capture.flows[number].history.strikes.append((effect, capture.stamp(), age, text))
  }

  package func noteReport() { history.reported = history.reported ?? capture?.stamp() }

  package func noteEnd(ofClientWith error: Int32) {
    if history.end == nil, let moment = capture?.stamp() { history.end = (moment, error) }
  }
}
