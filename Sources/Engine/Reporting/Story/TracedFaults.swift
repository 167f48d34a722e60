package import Determinism
package import ProtocolKit

/// The faults of a story as the captured traffic and files of real servers show them, which the events alone do not.
package struct TracedFaults {
  /// All faults of the run, of which those in the story have names.
  let faults: StoryFaults
  /// The nodes that the named faults struck; each gets a lane in the diagram.
  let struckNodes: [NodeID]
  /// The replies that the named faults lost, as rows of the diagram.
  let lostReplies: [Diagram.Row]
  /// For each fault that acts in an instant, by its index in the plan: the time from its first hit to its last.
  let strikes: [Int: ClosedRange<Instant>]

  package init(
    _ faults: StoryFaults, struckNodes: [NodeID], lostReplies: [Diagram.Row],
    strikes: [Int: ClosedRange<Instant>]
  ) {
    (self.faults, self.struckNodes) = (faults, struckNodes)
    (self.lostReplies, self.strikes) = (lostReplies, strikes)
  }
}
