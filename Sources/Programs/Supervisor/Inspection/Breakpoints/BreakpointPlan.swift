/// What a scenario asks of breakpoints in its programs.
package struct BreakpointPlan: Hashable, Sendable {
  /// A mark that is reached at the entry of a function.
  package struct Mark: Hashable, Sendable {
    package let name: String
    package let function: String

    package init(name: String, function: String) { (self.name, self.function) = (name, function) }
  }

  /// Whether threads and goroutines are stalled between their system calls.
  package var preempts: Bool = false
  /// The nodes that are spared from that; finding the places in a large program is dear.
  package var steadyNodes: [Int] = []
  /// The nodes on which some seeds starve a thread or process for up to seconds.
  package var slowNodes: Range<Int> = 0..<0
  /// Whether rare functions and file operations reach marks.
  package var hasFailpoints: Bool = false
  /// Those of each node, or none.
  package var marks: [[Mark]] = []
}

/// A mark at which a program stands still until the world has heard of it.
package struct FailpointHit: Sendable {
  package let mark: String
  /// What the node does there, as the rest of a sentence.
  package let deed: String
  /// What it has in common with hits that a nemesis need not tell from it.
  package let kind: String
}
