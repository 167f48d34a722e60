public import Determinism
public import LogBroker
public import ProtocolKit

/// The coordinator or a worker of one job, for clusters that have a `ReplicatedLog` and process it as a stream.
///
/// Its rules span the brokers, so they are not a role's: the host's own rules keep an `Audit`.
public struct StreamJob: ClusterFacade {
  /// A message between its nodes, or between one of them and a broker.
  public struct Message: WireMessage {
    /// What a node tells the rules.
    public struct Observation: Sendable {
      let content: JobMessage.Observation

      init(content: JobMessage.Observation) { self.content = content }

      /// Wraps an observation of the log.
      public init(_ log: ReplicatedLog.Message.Observation) { content = .log(log) }

      /// The observation of the log that it carries, if any.
      public var log: ReplicatedLog.Message.Observation? { content.log }
    }

    let content: JobMessage

    init(content: JobMessage) { self.content = content }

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

  private var node: Embedded<JobFacadeLink>

  /// Creates a node in the role that the configuration gives it.
  public init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure)
  {
    let shared = configuration.shared
    node = try Embedded(
      id: id, configuration: .init([shared.coordinator], play: shared, others: shared),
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
enum JobFacadeLink: Embedding {
  typealias Inner = Roles<Indirect<Coordinator>, Indirect<Worker>>
  typealias Outer = StreamJob.Message

  static func wrap(_ message: JobMessage) -> Outer { Outer(content: message) }

  static func unwrap(_ message: Outer) -> JobMessage? { message.content }

  static func wrap(observation: JobMessage.Observation) -> Outer.Observation {
    Outer.Observation(content: observation)
  }

  static func unwrap(observation: Outer.Observation) -> JobMessage.Observation? {
    observation.content
  }
}
