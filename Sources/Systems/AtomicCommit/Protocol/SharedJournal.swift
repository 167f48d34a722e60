import Consensus
import Determinism
import ProtocolKit
import Workloads

/// The journal of a coordinator or participant as a Raft log has it: what it adds up to.
struct SharedJournal<State: DurableState>: ReplicatedApplication {
  typealias Command = State.Record
  typealias Query = NoToken
  typealias Response = NoToken

  /// What was written down, on top of what everybody begins with.
  private(set) var state: State

  init() { self.init(state: State()) }

  init(state: State) { self.state = state }

  mutating func apply(_ record: Command) -> NoToken {
    state.apply(record)
    return NoToken()
  }

  func answer(_ query: NoToken) -> NoToken { query }

  var summary: [Command]? { state.records }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(state.records) }
}

/// A machine that a group can play together.
protocol Shareable: StateMachine
where Message == CommitMessage, Configuration == CommitConfiguration, Timer == TransactionTimer {
  /// What its journal adds up to.
  associatedtype State: DurableState

  /// Its state and journal.
  var log: DurableLog<State> { get }

  /// The role that plays it, which prefixes the names of Raft's rules.
  static var role: String { get }

  /// The groups that play it; none where every node is alone.
  static func groups(in configuration: Configuration) -> [Membership]

  /// Packs up what the members of a group tell each other.
  static func wrap(_ message: RaftMessage<SharedJournal<State>>) -> Message

  /// What members of the same kind of group tell, if a message is that.
  static func unwrap(_ message: Message) -> RaftMessage<SharedJournal<State>>?

  /// What the machine of a node finds before the first record.
  static func beginning(of id: NodeID, in configuration: Configuration) -> State
}

/// Embeds the Raft group of a coordinator or participant in the cluster.
enum JournalLink<Machine: Shareable>: Embedding {
  typealias Inner = Raft<SharedJournal<Machine.State>>

  static var rulePrefix: String { "\(Machine.role)-raft-" }

  static func wrap(_ message: Inner.Message) -> CommitMessage { Machine.wrap(message) }

  static func unwrap(_ message: CommitMessage) -> Inner.Message? { Machine.unwrap(message) }
}

extension Coordinator: Shareable {
  static var role: String { "coordinator" }

  static func groups(in configuration: Configuration) -> [Membership] {
    configuration.variant == .consensus ? [configuration.coordinators] : []
  }

  static func wrap(_ message: RaftMessage<SharedJournal<Decisions>>) -> Message {
    .decisions(message)
  }

  static func unwrap(_ message: Message) -> RaftMessage<SharedJournal<Decisions>>? {
    if case .decisions(let message) = message { message } else { nil }
  }

  static func beginning(of id: NodeID, in configuration: Configuration) -> Decisions {
    Decisions()
  }
}

extension Participant: Shareable {
  static var role: String { "participant" }

  static func groups(in configuration: Configuration) -> [Membership] { configuration.groups }

  static func wrap(_ message: RaftMessage<SharedJournal<Store>>) -> Message { .storage(message) }

  static func unwrap(_ message: Message) -> RaftMessage<SharedJournal<Store>>? {
    if case .storage(let message) = message { message } else { nil }
  }

  static func beginning(of id: NodeID, in configuration: Configuration) -> Store {
    configuration.beginning(of: id)
  }
}

extension [Membership] {
  /// The participant that a node is, alone or with the others of its group, by whose first node it goes.
  func participant(at node: NodeID) -> NodeID {
    first { $0.nodes.contains(node) }?.nodes[0] ?? node
  }
}
