import Determinism
import ProtocolKit
import Replication

/// A service's sessions with every shard, and the statements that wait for a free one.
struct ConnectionPool: Sendable {
  enum Statement: Sendable {
    case select(Range<UInt64>)
    case commit(DatabaseTransaction)
  }

  private struct Connection: Sendable {
    var session: Embedded<DatabaseLink<DatabaseSession, ApplicationMessage>>
    var job: Int?
  }

  private let servers: [Membership]
  private var connections: [[Connection]]
  private var queues: [[(job: Int, statement: Statement)]]

  init(id: NodeID, shards: [Membership], size: Int, timeout: Nanoseconds, recovery: Recovery) {
    servers = shards
    connections = shards.indices.map { shard in
      (0..<size).map { index in
        let session = DatabaseSession(
          id: id,
          configuration: .init(
            servers: shards[shard], lane: shard * size + index, timeout: timeout),
          recovery: recovery)
        return Connection(session: Embedded(session))
      }
    }
    queues = shards.map { _ in [] }
  }

  mutating func submit(
    _ statement: Statement, to shard: Int, for job: Int,
    _ effects: inout Effects<ApplicationMessage>
  ) {
    queues[shard].append((job, statement))
    dispatch(to: shard, &effects)
  }

  /// Takes in a server's message, and returns the result that it brings for a job.
  mutating func receive(
    _ message: ReplicatedDatabase.Message, from sender: NodeID,
    _ effects: inout Effects<ApplicationMessage>
  ) -> (job: Int, result: DatabaseSession.Result)? {
    guard let shard = servers.firstIndex(where: { $0.nodes.contains(sender) }) else { return nil }
    for index in connections[shard].indices {
      guard let job = connections[shard][index].job else { continue }
      let result = connections[shard][index].session.act(&effects) { session, sink in
        session.receive(message, from: sender, &sink)
        return session.takeResult()
      }
      guard let result else { continue }
      connections[shard][index].job = nil
      dispatch(to: shard, &effects)
      return (job, result)
    }
    return nil
  }

  mutating func retry(_ effects: inout Effects<ApplicationMessage>) {
    for shard in connections.indices {
      for index in connections[shard].indices where connections[shard][index].job != nil {
        connections[shard][index].session.act(&effects) { $0.retry(&$1) }
      }
    }
  }

  private mutating func dispatch(to shard: Int, _ effects: inout Effects<ApplicationMessage>) {
    guard !queues[shard].isEmpty, let free = connections[shard].firstIndex(where: { $0.job == nil })
    else { return }
    let (job, statement) = queues[shard].removeFirst()
    connections[shard][free].job = job
    connections[shard][free].session.act(&effects) { session, sink in
      switch statement {
      case .select(let keys): session.select(keys, &sink)
      case .commit(let transaction): session.commit(transaction, &sink)
      }
    }
  }
}
