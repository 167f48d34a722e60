import Exploration
import ProtocolKit
import Determinism
import Histories
import OrreryCapture
import Reporting
import Supervisor

/// Chooses the write that a violation is about, which a story follows by its dye.
///
/// A wrong choice makes the story unhelpful, and not false.
extension CapturedRun {
  /// Among how many transfers the broken one is sought; each halving takes a run.
  private static let mostTransfers: Int = 33

  /// Empty if the finding is about no single write; `fault` is when the deciding fault has struck.
  ///
  /// A wrong total names no transfer, so there are several, the likeliest first.
  func soughtWrites(near fault: Moment?) -> [Call] {
    guard record.evidence?.cycle.isEmpty == true else { return [] }
    guard calls.contains(where: { $0.amount != nil }) else {
      return [namedWrite].compactMap(\.self)
    }
    return toldOperations.last.map { transfers(behind: calls[$0.position], near: fault) } ?? []
  }

  /// The total that the wrong read of a bank returns in a twin run; nil unless it differs before the runs part.
  func changedTotal(in twin: RunRecord, partingAt parting: Moment?) -> Int64? {
    guard let read = toldOperations.last.map({ calls[$0.position] }),
      let total = read.operation.total,
      parting.map({ read.ends ?? end < $0 }) != false, calls.contains(where: { $0.amount != nil }),
      twin.history.operations.indices.contains(read.id.position)
    else { return nil }
    return twin.history.operations[read.id.position].total.flatMap { $0 == total ? nil : $0 }
  }

  private var namedWrite: Call? {
    let told: [Call] = toldOperations.map { calls[$0.position] }
    if record.evidence?.explanation != nil {
      return record.missedWrite.map { calls[$0.position] } ?? told.last { $0.number != nil }
    }
    let named: Int64? = record.outcome.finding?.subject?.datum.flatMap { Int64($0) }
    let isAdding = { (call: Call) in (Operation.addingFunctions + ["send"]).contains(call.function)
    }
    return told.first { isAdding($0) && $0.hasSucceeded }
      ?? calls.first { isAdding($0) && $0.number == named }
  }

  /// Nil if Orrery has not chosen the number of a write.
  func dye(of write: Call) -> Dye? {
    guard !isAboutTestHistory, !isServer(write.node) else { return nil }
    if write.amount != nil { return .amounts(of: [write.id.position]) }
    guard let number = write.number, write.function != "submit" else { return nil }
    return .value(number, other: (calls.compactMap(\.number).max() ?? number) + 1)
  }

  /// The transfers since the last right read that may have broken a read, those of the missing amount first.
  private func transfers(behind read: Call, near fault: Moment?) -> [Call] {
    let right: Call? = calls.last { $0.operation.total == 0 && $0.ends ?? end < read.begins }
    let open: [Call] = calls.filter {
      $0.amount != nil && $0.begins < read.ends ?? end
        && (!$0.hasSucceeded || right?.begins ?? .boot <= $0.ends ?? end)
        && traffic(of: $0).contains { $0.received != nil }
    }
    let rank = { (call: Call) -> (Int, Int64) in
      let (turn, last): (Int64, Int64) = ((fault ?? read.begins).time, (call.ends ?? end).time)
      return (
        call.amount == read.operation.total.map(abs) ? 0 : 1,
        max(0, call.begins.time - turn, turn - last)
      )
    }
    return Array(
      open.sorted { rank($0) < rank($1) }.prefix(
        read.operation.total ?? 0 == 0 ? 1 : Self.mostTransfers))
  }
}

extension CapturedRun.Call {
  fileprivate var number: Int64? {
    if case .integer(let number) = operation.written { number } else { nil }
  }

  fileprivate var amount: Int64? {
    guard function == "transfer", case .list(let fields) = operation.invocation.input,
      case .list(let first)? = fields.first, case .integer(let amount)? = first.last
    else { return nil }
    // The fields are sorted by their names.
    return amount
  }
}

extension Operation {
  /// The sum of the balances that a read has returned.
  fileprivate var total: Int64? {
    guard case .ok(.list(let balances)) = completion else { return nil }
    return balances.reduce(0) { if case .integer(let balance) = $1 { $0 &+ balance } else { $0 } }
  }
}
