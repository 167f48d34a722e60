public import Histories

/// How a machine with its own message type takes part in a cluster that has another one.
///
/// A conforming type is never instantiated: it names the two sides and translates between them.
public protocol Embedding: SendableMetatype {
  /// The machine that is embedded: a node of one protocol, or of a whole cluster.
  associatedtype Inner: StateMachine
  /// The message type of the host cluster.
  associatedtype Outer: WireMessage

  /// Prepended to the names of the inner rules, so that two embedded systems share no name.
  static var rulePrefix: String { get }

  /// The process numbers that inner clients get in the host's history.
  static var population: ClientPopulation { get }

  /// Wraps an inner message.
  static func wrap(_ message: Inner.Message) -> Outer

  /// The inner message that an outer one carries; nil if it belongs to another conversation.
  static func unwrap(_ message: Outer) -> Inner.Message?

  /// Wraps an inner observation.
  static func wrap(observation: Inner.Message.Observation) -> Outer.Observation

  /// The inner observation that an outer one carries; nil if it is the host's own.
  static func unwrap(observation: Outer.Observation) -> Inner.Message.Observation?
}

extension Embedding {
  /// None: the rules keep their names.
  public static var rulePrefix: String { "" }

  /// All process numbers.
  public static var population: ClientPopulation { .only }
}

extension Embedding where Inner.Message.Observation == Never {
  /// Never called.
  public static func wrap(observation: Never) -> Outer.Observation {}

  /// Nothing: the inner machine has no observations.
  public static func unwrap(observation: Outer.Observation) -> Never? { nil }
}

/// One of several populations of clients that record into one history.
///
/// Each numbers its processes from zero, so the numbers are interleaved to keep them apart.
public struct ClientPopulation: Hashable, Sendable {
  /// The population of a cluster that has no other.
  public static let only = ClientPopulation(0, of: 1)

  private let index: Int64
  private let count: Int64

  /// Creates the population with a zero-based index among `count`.
  public init(_ index: Int, of count: Int) {
    precondition((0..<count).contains(index), "a population has an index below their count")
    (self.index, self.count) = (Int64(index), Int64(count))
  }

  /// The number of one of its processes in the common history.
  public func process(_ own: ProcessID) -> ProcessID { ProcessID(own.number * count + index) }
}
