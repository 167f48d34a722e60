/// Which uses of breakpoints a scenario asks for in its programs: preemption, failpoints and marks.
package struct BreakpointPlan: Hashable, Sendable {
  /// A named point at which faults can be aimed, and which a node reaches when it enters a function.
  package struct Mark: Hashable, Sendable {
    package let name: String
    package let function: String

    package init(name: String, function: String) { (self.name, self.function) = (name, function) }
  }

  /// Whether threads and goroutines are delayed between their system calls, to provoke races.
  package var preempts: Bool = false
  /// The nodes that get no preemption breakpoints, since finding the sites in a large program is costly.
  package var steadyNodes: [Int] = []
  /// The nodes on which some seeds starve a thread or process for up to seconds.
  package var slowNodes: Range<Int> = 0..<0
  /// Whether rarely called functions and file operations count as marks, at which faults can be aimed.
  package var hasFailpoints: Bool = false
  /// The marks of each node, by its index; empty if no node has any.
  package var marks: [[Mark]] = []
}

/// A program's arrival at a mark, where it stands still until the simulation has had the chance to inject a fault.
package struct FailpointHit: Sendable {
  package let mark: String
  /// What the node does at the mark, as words that follow its name, such as `has written wal`.
  package let deed: String
  /// A key that groups similar hits, which the nemesis treats as one target, such as the function's package.
  package let kind: String
}
