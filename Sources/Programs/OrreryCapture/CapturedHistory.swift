/// A point at which the history of a test program has grown.
package struct HistoryMark: Sendable {
  /// The node that has added to it.
  package let node: Int
  /// Whether it is that node's own file, as opposed to the history that all nodes record through the control interface.
  package let isOfFile: Bool
  /// How many bytes it had then.
  package let length: Int
  package let moment: Moment
  /// What the monotonic clock and the wall clock of the node showed then; empty if the history has no times.
  package let clocks: [NanosecondCount]
}

/// An anomaly that a checker has found in the history of a test program.
package struct CapturedAnomaly: Sendable {
  /// Nil if the checker has only found that no order is valid.
  package let name: String?
  /// The node whose file holds the history; nil if it was recorded through the control interface.
  package let writer: Int?
  package let history: [UInt8]
  /// The positions of the operations that show it.
  package let operations: [Int]

  package init(_ name: String?, in history: [UInt8], of writer: Int?, shownBy operations: [Int]) {
    (self.name, self.history, self.writer, self.operations) = (name, history, writer, operations)
  }
}

extension RunCapture {
  /// Notes the length of a node's history file, if that has changed.
  package func noteHistoryFile(of node: Int, length: Int, clocks: [NanosecondCount]) {
    guard historyMarks.last(where: { $0.isOfFile && $0.node == node })?.length != length else {
      return
    }
    historyMarks.append(
      HistoryMark(node: node, isOfFile: true, length: length, moment: stamp(), clocks: clocks))
  }

  /// Notes that a node has recorded an event through the control interface, which gives that history a length.
  package func noteRecordedEvent(of node: Int, length: Int) {
    historyMarks.append(
      HistoryMark(node: node, isOfFile: false, length: length, moment: stamp(), clocks: []))
  }
}
