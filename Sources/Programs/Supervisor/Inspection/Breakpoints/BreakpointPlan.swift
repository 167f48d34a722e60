/// What a scenario wants breakpoints in its programs for: delaying threads, and injecting faults at automatic or named
/// points.
package struct BreakpointPlan: Hashable, Sendable {
  /// A named fault injection point, which a node reaches when it enters a given function.
  package struct Mark: Hashable, Sendable {
    package let name: String
    package let function: String

    package init(name: String, function: String) { (self.name, self.function) = (name, function) }
  }

  /// Whether threads and goroutines are delayed between their system calls, to provoke races.
  package var preempts: Bool = false
  /// The nodes that get no breakpoints for delaying threads, since finding the instructions for those in a large
  /// program is costly.
  package var steadyNodes: [Int] = []
  /// The nodes that in this boot get none of the costly instruments: breakpoints for delaying threads, the hooks of
  /// runtimes, and fault injection points at rarely called functions.
  package var leanNodes: Range<Int> = 0..<0
  /// The nodes on which some seeds keep a thread or process from running for up to seconds, as a loaded machine would.
  package var slowNodes: Range<Int> = 0..<0
  /// Whether rarely called functions and file operations are automatic fault injection points.
  package var hasFailpoints: Bool = false
  /// The named fault injection points of each node, by the node's index; empty if no node has any.
  package var marks: [[Mark]] = []
}

/// A program's arrival at a fault injection point (a mark), where it stands still until the simulation has had the
/// chance to inject a fault.
package struct FailpointHit: Sendable {
  package let mark: String
  /// What the node does at this point, as words that follow its name in a report, such as `has written wal`.
  package let deed: String
  /// A key, such as the function's package, that groups similar hits so that the fault injector treats them as one
  /// target.
  package let kind: String
}
