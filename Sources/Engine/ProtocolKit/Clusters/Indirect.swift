/// A role whose state is on the heap, for clusters with many large roles.
///
/// A node has room for every role of its cluster, and handling an event moves all of that.
public struct Indirect<Machine: StateMachine>: StateMachine, Wrapper
where Machine.Rules == NoInvariants<Machine> {
  /// What the nodes send each other.
  public typealias Message = Machine.Message
  /// What a node asks to be woken for.
  public typealias Timer = Machine.Timer
  /// What the machine is told.
  public typealias Configuration = Machine.Configuration

  /// One element: an array copies on write, so a copy of the world is a world of its own.
  private var storage: ContiguousArray<Machine>

  /// The machine.
  public internal(set) var wrapped: Machine {
    _read { yield storage[0] }
    _modify { yield &storage[0] }
  }

  /// Creates the machine from what survived in the journal.
  public init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    storage = [try Machine(id: id, configuration: configuration, recovery: recovery)]
  }
}

extension Indirect: CustomReflectable {
  /// The machine's own fields.
  public var customMirror: Mirror { Mirror(reflecting: wrapped) }
}

extension Indirect: Equatable where Machine: Equatable {}
extension Indirect: Hashable where Machine: Hashable {}
