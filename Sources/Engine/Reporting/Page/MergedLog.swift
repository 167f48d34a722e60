/// The logs of all nodes of a run of real servers in one order, with its faults, leaders and operations.
///
/// Times are nanoseconds since the boot ended, and negative during the boot. Nodes are known by their dense index.
package struct MergedLog {
  /// One line of the log.
  package struct Entry {
    /// What a line reports.
    package enum Kind: String {
      case log, error, fault, leader, operation
    }

    package let kind: Kind
    package let time: Int64
    /// The node that the line is about; nil for a fault.
    package let node: Int?
    package let text: String
    /// When an operation ended, and whether as `ok`, `fail` or `info`; nil for other lines.
    package var end: (time: Int64, outcome: String)?
    /// The requests of an operation, each with its reply.
    package var traffic: [String] = []

    package init(_ kind: Kind, time: Int64, node: Int?, text: String) {
      (self.kind, self.time, self.node, self.text) = (kind, time, node, text)
    }
  }

  /// A node begins to start, becomes ready or goes down.
  package typealias StateChange = (node: Int, time: Int64, state: String)
  /// A reply that was sent, and that its recipient never read.
  package typealias UnreadReply = (time: Int64, sender: Int, recipient: Int)

  package let entries: [Entry]
  let states: [StateChange]
  let unreadReplies: [UnreadReply]
  let downtimes: [NodeDowntime]

  package init(
    entries: [Entry], states: [StateChange], unreadReplies: [UnreadReply], downtimes: [NodeDowntime]
  ) {
    (self.entries, self.states) = (entries, states)
    (self.unreadReplies, self.downtimes) = (unreadReplies, downtimes)
  }
}
