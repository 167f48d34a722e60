/// A space-time diagram as data: one lane for each node, time runs downwards.
package struct Diagram: Codable, Hashable, Sendable {
  /// Something on a line of its own.
  package struct Row: Codable, Hashable, Sendable {
    /// What is drawn.
    package enum Kind: String, Codable, Hashable, Sendable {
      /// A client asks.
      case ask
      /// A message arrives.
      case message
      /// A message is lost.
      case lost
      /// A message is on its way, and arrives at this time if nothing comes between.
      case travelling
      /// A timer fell due.
      case timer
      /// Something else happens at a node.
      case step
      /// A fault begins or ends.
      case fault
      /// Nothing that matters happens for a while.
      case gap
    }

    /// What is drawn.
    package var kind: Kind
    /// When, in nanoseconds; of a gap, how long.
    package var ns: UInt64
    /// The node at which it happens; null for the world.
    package var node: String?
    /// The sender of a message.
    package var from: String?
    /// The message, or what kind of thing happens.
    package var label: String = ""
    /// What follows from it.
    package var note: String = ""
    /// Whether the node takes on or loses the leading role here.
    package var changes_role = false
    /// Whether the violation shows here.
    package var is_violation = false
    /// The number of the event.
    package var event: UInt64?
  }

  /// A time in which a node does not run.
  package struct Span: Codable, Hashable, Sendable {
    /// The node.
    package var node: String
    /// When it begins, in nanoseconds.
    package var begins_ns: UInt64
    /// When it ends.
    package var ends_ns: UInt64
    /// Whether it is down, and not merely paused.
    package var is_down: Bool
  }

  /// A boundary that messages do not cross for a while.
  package struct Border: Codable, Hashable, Sendable {
    /// The fault.
    package var fault: String
    /// The pairs of sender and recipient between which messages are lost or held up.
    package var pairs: [[String]]
  }

  /// The nodes from left to right.
  package var lanes: [String]
  /// What happens, from the earliest to the latest.
  package var rows: [Row]
  /// When nodes do not run.
  package var spans: [Span]
  /// Who is cut off from whom.
  package var borders: [Border]
  /// Nodes that take part but found no room.
  package var omitted_lanes: [String]
  /// True if its times only number its steps, one a millisecond, as in an exhaustive search; otherwise null.
  package var is_untimed: Bool?
  /// The role of each lane's node; null in older results.
  package var lane_roles: [String]?

  /// The unit of its times.
  package var scale: TimeScale {
    TimeScale(upTo: rows.filter { $0.kind != .gap }.map(\.ns).max() ?? 0)
  }

  /// A time as a column shows it: the number of a step, or a number of the scale's unit.
  func number(of ns: UInt64) -> String {
    is_untimed == true ? "\(ns / 1_000_000)" : scale.number(of: ns)
  }

  /// A time with its unit.
  func time(_ ns: UInt64) -> String {
    is_untimed == true ? "step \(number(of: ns))" : scale.time(ns)
  }
}

extension Diagram.Row {
  /// Creates the row of a message that was lost between two nodes; `note` says why.
  package init(lost label: String, from: String, to: String, ns: UInt64, note: String) {
    self.init(kind: .lost, ns: ns, node: to, from: from, label: label, note: note)
  }
}
