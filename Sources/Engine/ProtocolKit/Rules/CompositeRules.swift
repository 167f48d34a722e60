/// Rules that consist of other rules: every hook arrives as one `RuleEvent`, so none can be forgotten.
///
/// Building an event copies its message. A composite on a hot path therefore also implements the hooks that run for
/// every input: step, send, observation and clocks.
public protocol CompositeRules: Invariants {
  /// Whether any of the parts `watches` a kind of event.
  static func anyPartWatches(_ interest: RuleInterest) -> Bool

  /// Passes an event to the parts that it concerns, with their `observe(event:)`.
  mutating func forward(event: RuleEvent<Machine.Message>) throws(InvariantViolation)
}

extension CompositeRules {
  /// Whether any part looks at steps.
  @inline(__always) public static var watchesSteps: Bool { anyPartWatches(.steps) }

  /// Whether any part looks at journals.
  @inline(__always) public static var watchesJournals: Bool { anyPartWatches(.journals) }

  /// Whether any part looks at clocks.
  @inline(__always) public static var watchesClocks: Bool { anyPartWatches(.clocks) }

  /// Forwards a message.
  public mutating func observeSend(
    of message: Machine.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    try forward(event: .send(message, from: sender, to: recipient))
  }

  /// Forwards an observation.
  public mutating func observe(
    _ deed: Machine.Message.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    try forward(event: .observation(deed, by: node))
  }

  /// Forwards a step.
  public mutating func observe(step: MachineStep<Machine.Message>) throws(InvariantViolation) {
    try forward(event: .step(step))
  }

  /// Forwards a request to the journal.
  public mutating func observeJournal(
    _ request: JournalRequest, end: JournalPosition, at node: NodeID
  ) throws(InvariantViolation) {
    try forward(event: .journal(request, end: end, at: node))
  }

  /// Forwards the files of a node.
  public mutating func observeFiles(
    _ files: FilesOnDisk, at node: NodeID
  ) throws(InvariantViolation) {
    try forward(event: .files(files, at: node))
  }

  /// Forwards the clocks.
  public mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    try forward(event: .clocks(AnyClockReadings(clocks), after: node))
  }

  /// Forwards the end of the run.
  public mutating func observeEnd() throws(InvariantViolation) { try forward(event: .end) }

  /// Forwards a crash.
  public mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    forward(.crash(node, journalEnd: journalEnd))
  }

  /// Forwards the loss of a disk.
  public mutating func observeWipe(of node: NodeID) { forward(.wipe(node)) }

  /// Forwards a permanent failure.
  public mutating func observeDeath(of node: NodeID) { forward(.death(node)) }

  /// Forwards the heal.
  public mutating func observeHeal() { forward(.heal) }

  /// Forwards a fault, which breaks no rule by itself.
  mutating func forward(_ notice: FaultNotice) {
    do { try forward(event: .fault(notice)) } catch {
      preconditionFailure("\(error.property) was thrown for a fault, whose hooks cannot throw")
    }
  }
}

extension CompositeRules where Machine.Rules == Self {
  /// Lets the facade show its node.
  public mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    var machine = machine
    try machine.show(to: &self, at: node, synced: synced)
  }
}
