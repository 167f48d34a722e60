public import Determinism
public import LogBroker
public import ProtocolKit

/// A scheduler or an executor, for clusters that have a `ReplicatedLog` and run batch jobs over it.
///
/// Its rules span the brokers, so they are not a role's: the host's own rules keep an `Audit`.
public struct BatchCluster: ClusterFacade {
  /// A message between its nodes, or between one of them and a broker.
  public struct Message: WireMessage {
    /// What a node tells the rules.
    public struct Observation: Sendable {
      let content: BatchMessage.Observation

      init(content: BatchMessage.Observation) { self.content = content }

      /// Wraps an observation of the log.
      public init(_ log: ReplicatedLog.Message.Observation) { content = .log(log) }

      /// The observation of the log that it carries, if any.
      public var log: ReplicatedLog.Message.Observation? { content.log }
    }

    let content: BatchMessage

    init(content: BatchMessage) { self.content = content }

    /// Wraps a message of the log.
    public init(_ log: ReplicatedLog.Message) { content = .log(log) }

    /// The message of the log that it carries, if any.
    public var log: ReplicatedLog.Message? { content.log }

    /// The size of the content.
    public var wireSize: Int { content.wireSize }

    /// The content in words.
    public var description: String { content.description }

    /// Shows every field of the content.
    #if compiler(>=6.3)
      @specialized(where Visitor == Digest)  // a host cannot specialise it
    #endif
    public func visitFields<Visitor: FieldVisitor>(_ visitor: inout Visitor) {
      visitor.visit(content)
    }
  }

  private var node: Embedded<BatchFacadeLink>

  /// Creates a node in the role that the configuration gives it.
  public init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure)
  {
    let shared = configuration.shared
    node = try Embedded(
      id: id, configuration: .init([shared.scheduler], play: shared, others: shared),
      recovery: recovery)
  }

  /// Handles an input.
  @discardableResult
  public mutating func forward(
    input: MachineInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    try node.handle(input: input, &effects)
  }

  /// The name of a timer in event logs.
  public func name(of timer: RawTimer) -> String { node.name(ofRaw: timer) }
}

/// Hides the family's message types behind the public ones.
enum BatchFacadeLink: Embedding {
  typealias Inner = Roles<Indirect<Scheduler>, Indirect<Executor>>
  typealias Outer = BatchCluster.Message

  static func wrap(_ message: BatchMessage) -> Outer { Outer(content: message) }

  static func unwrap(_ message: Outer) -> BatchMessage? { message.content }

  static func wrap(observation: BatchMessage.Observation) -> Outer.Observation {
    Outer.Observation(content: observation)
  }

  static func unwrap(observation: Outer.Observation) -> BatchMessage.Observation? {
    observation.content
  }
}
