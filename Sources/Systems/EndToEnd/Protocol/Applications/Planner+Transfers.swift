import Determinism
import ProtocolKit

/// Transfers without atomic commit: one record in the log decides, and each leg is deduplicated by request ID.
extension Planner {
  /// Debits or declines a request in the payer's partition, and sends the credit to the payee's.
  ///
  /// A repeated request sends the credit again: the first attempt may have ended between debit and credit.
  func debit(_ call: Call, _ effects: inout Sink) throws(Unread) -> [Action] {
    let ((payer, payee, amount), transfer) = (legs(of: call), call.operation)
    let accountRow = row(ofAccount: payer)
    let debitRow = RowAddress(.debit, transfer, shard: accountRow.shard)
    let credit = Action.publish([LogEvent.credit(call).record(in: payee % design.partitions)])
    if let stored = try rows.read(debitRow).first {
      effects.mark("debit-deduplicated")
      let resends = stored == 1 && !defects.contains(.replaySkipsCredit)
      effects.note(
        "\(id) finds transfer \(transfer) \(stored == 1 ? "debited" : "declined") already, and "
          + "publishes \(resends ? "its" : "no") credit")
      return [.reply(to: call, Answer(isAccepted: stored == 1))] + (resends ? [credit] : [])
    }
    let account = Account(try rows.read(accountRow), opening: design.balance)
    guard amount <= account.balance else {
      effects.mark("transfer-declined")
      effects.note("\(id) declines transfer \(transfer): account \(payer) has \(account.balance)")
      return [
        .commit(expecting: [debitRow, accountRow], writes: [(debitRow, [0])]),
        .reply(to: call, .refused),
      ]
    }
    effects.note("\(id) debits \(amount) from account \(payer) for transfer \(transfer)")
    let writes: [RowWrite] = [
      (debitRow, [1]), (accountRow, account.adding(-amount, for: transfer).values),
    ]
    return [
      .commit(expecting: [debitRow, accountRow], writes: writes), .reply(to: call, .accepted),
      credit,
    ]
  }

  func credit(_ call: Call, _ effects: inout Sink) throws(Unread) -> [Action] {
    let ((_, payee, amount), transfer) = (legs(of: call), call.operation)
    let accountRow = row(ofAccount: payee)
    let creditRow = RowAddress(.credit, transfer, shard: accountRow.shard)
    guard try rows.read(creditRow).isEmpty || defects.contains(.creditNotDeduplicated) else {
      effects.note("\(id) finds transfer \(transfer) credited already, and skips it")
      effects.mark("credit-deduplicated")
      return []
    }
    let account = Account(try rows.read(accountRow), opening: design.balance)
    let isRepeat = try !rows.read(creditRow).isEmpty
    effects.note(
      """
      \(id) credits \(amount) to account \(payee) for transfer \
      \(transfer)\(isRepeat ? ", whose credit row exists" : "")
      """)
    let writes: [RowWrite] = [
      (creditRow, [1]), (accountRow, account.adding(amount, for: transfer).values),
    ]
    return [.commit(expecting: [creditRow, accountRow], writes: writes)]
  }

  private func legs(of call: Call) -> (payer: Int, payee: Int, amount: Int64) {
    guard case .transfer(let payer, let payee, let amount) = call.command else {
      preconditionFailure("only transfers are debited and credited")
    }
    return (payer, payee, amount)
  }
}
