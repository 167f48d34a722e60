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
  /// Nil if the finding is about no single write; `fault` is when the deciding fault has struck.
  func soughtWrite(near fault: Moment?) -> Call? {
    guard let evidence = record.evidence, evidence.cycle.isEmpty else { return nil }
    let told: [Call] = toldOperations.map { calls[$0.position] }
    if calls.contains(where: { $0.amount != nil }) {
      return told.last.flatMap { transfer(behind: $0, near: fault) }
    }
    if evidence.explanation != nil {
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
    if let amount = write.amount { return Dye(from: amount, to: amount + 1, in: write.id.position) }
    guard let number = write.number, write.function != "submit" else { return nil }
    return Dye(from: number, to: (calls.compactMap(\.number).max() ?? number) + 1, in: nil)
  }

  /// The transfer that has most likely broken a read: one of the missing amount, since the last right read.
  private func transfer(behind read: Call, near fault: Moment?) -> Call? {
    let right: Call? = calls.last { $0.total == 0 && $0.ends ?? end < read.begins }
    let open: [Call] = calls.filter {
      $0.amount != nil && $0.begins < read.ends ?? end
        && (!$0.hasSucceeded || right?.begins ?? .boot <= $0.ends ?? end)
        && traffic(of: $0).contains { $0.received != nil }
    }
    let rank = { (call: Call) -> (Int, Int64) in
      let (turn, last): (Int64, Int64) = ((fault ?? read.begins).time, (call.ends ?? end).time)
      return (
        call.amount == read.total.map(abs) ? 0 : 1, max(0, call.begins.time - turn, turn - last)
      )
    }
    return open.min { rank($0) < rank($1) }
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

  /// The sum of the balances that a read has returned.
  fileprivate var total: Int64? {
    guard case .ok(.list(let balances)) = operation.completion else { return nil }
    return balances.reduce(0) { if case .integer(let balance) = $1 { $0 &+ balance } else { $0 } }
  }
}
