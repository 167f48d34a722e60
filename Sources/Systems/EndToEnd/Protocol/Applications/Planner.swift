import Determinism
import ProtocolKit

/// The applications' logic: from a job's work and the rows that it has read, what to do next.
///
/// A plan that needs an unread row throws, and is made again once the row is there. So a plan reads first, and
/// only then notes or marks anything.
struct Planner {
  typealias Sink = Effects<ApplicationMessage>

  let id: NodeID
  let design: Design
  let rows: Rows

  var defects: EndToEndDefects { design.defects }

  func plan(_ work: Work, _ effects: inout Sink) throws(Unread) -> [Action] {
    switch work {
    case .call(let call): return try serve(call, &effects)
    case .event(let event, let partition): return try process(event, of: partition, &effects)
    case .sweep(let shard) where design.application == .payments:
      return try purgeKeys(on: shard, &effects)
    case .sweep(let shard):
      var plan: [Action] = []
      for row in try rows.scan(.pending, shard: shard) {
        plan.append(.spawn(.resume(row.token, subject: Int(try rows.read(row)[0]))))
      }
      return plan
    case .resume(let booking, let flight) where design.application == .bookings:
      return try settle(booking, on: flight, &effects)
    case .resume(let user, let name): return try reserve(name, for: user, call: nil, &effects)
    }
  }

  private func serve(_ call: Call, _ effects: inout Sink) throws(Unread) -> [Action] {
    switch call.command {
    case .pay(let account, let amount): return try pay(amount, from: account, call: call, &effects)
    case .statement(let account):
      let statement = Account(try rows.read(row(ofAccount: account)), opening: design.balance)
      return [.reply(to: call, .values(statement.values))]
    case .register(let name): return try register(name, call: call, &effects)
    case .transfer(let payer, _, _):
      return [.publish([LogEvent.request(call).record(in: payer % design.partitions)])]
    case .book(let flight): return try book(flight, call: call, &effects)
    case .cart(let events): return publish(events, of: call.operation)
    }
  }

  private func process(
    _ event: LogEvent, of partition: Int, _ effects: inout Sink
  ) throws(Unread) -> [Action] {
    switch event {
    case .request(let call):
      if case .register(let name) = call.command {
        return try decide(claimOf: name, call: call, partition: partition, &effects)
      }
      return try debit(call, &effects)
    case .credit(let call): return try credit(call, &effects)
    case .item, .seal: preconditionFailure("replicas take the events of carts")
    }
  }

  func row(ofAccount account: Int) -> RowAddress {
    RowAddress(.account, account, shard: account % design.shards)
  }

  /// Which rows a transaction validates against what was read, as the end of a note.
  func checking(_ expected: [RowAddress]) -> String {
    guard !expected.isEmpty else { return "; the commit is unconditional" }
    let tables = expected.compactMap(\.table?.name)
    return
      "; the commit requires the \(Sentence.list(tables)) row\(tables.count == 1 ? "" : "s") unchanged"
  }
}
