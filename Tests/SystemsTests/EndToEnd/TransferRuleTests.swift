import Determinism
import ProtocolKit
import Testing

@testable import EndToEnd

/// Each rule of transfers fires, and a correct history breaks none.
struct TransferRuleTests {
  private let call = Call(ApplicationStep.token(1), command: .transfer(from: 0, to: 1, amount: 30))

  private func verdict(_ steps: ApplicationStep...) -> String? {
    Design(.transfers) { _ in }.verdict([.send(call), .log(.request(call))] + steps)
  }

  private func leg(_ table: Table, leaving balance: Int64) -> ApplicationStep {
    let account = table == .debit ? 0 : 1
    return .commit([
      (RowAddress(table, call.operation, shard: account), [1]),
      (RowAddress(.account, account, shard: account), [balance, call.operation.stored]),
    ])
  }

  private var debit: ApplicationStep { leg(.debit, leaving: 70) }
  private var credit: ApplicationStep { leg(.credit, leaving: 130) }

  @Test func `records may be repeated`() {
    #expect(
      verdict(debit, .reply(.accepted, to: call.hop), .log(.request(call)), credit, .end) == nil)
  }

  @Test func `legs may not`() {
    #expect(verdict(debit, leg(.debit, leaving: 40)) == "transfer-leg-once")
    #expect(verdict(debit, credit, leg(.credit, leaving: 160)) == "transfer-leg-once")
  }

  @Test func `a leg moves its amount, and is not declined without cause`() {
    #expect(verdict(debit, leg(.credit, leaving: 131)) == "transfer-exact")
    #expect(
      verdict(.commit([(RowAddress(.debit, call.operation, shard: 0), [0])])) == "transfer-exact")
  }

  @Test func `a credit and an answer follow the debit`() {
    #expect(verdict(credit) == "transfer-leg-order")
    #expect(verdict(.reply(.accepted, to: call.hop)) == "transfer-answer-true")
    #expect(verdict(debit, .reply(.refused, to: call.hop)) == "transfer-answer-true")
  }

  @Test func `money does not stay in flight`() {
    #expect(verdict(debit, .end) == "transfer-completes")
    #expect(verdict(.end) == "transfer-completes")
  }

  @Test func `an offset passes a request after its debit and its credit record`() {
    let forward = ApplicationStep.log(.credit(call), partition: 1)
    #expect(verdict(debit, forward, credit, .store) == nil)
    #expect(verdict(.store) == "offset-after-effect")
    #expect(verdict(debit, .store) == "offset-after-effect")
    #expect(verdict(debit, forward, .store) == "offset-after-effect")
  }

  @Test func `the log has what the client sent`() {
    let other = Call(call.operation, command: .transfer(from: 0, to: 1, amount: 31))
    #expect(verdict(.log(.credit(other))) == "request-intact")
  }

  @Test func `an event survives its encoding`() {
    let events: [LogEvent] = [
      .request(call), .credit(call), .item(cart: call.hop, index: 2, event: -3),
      .seal(cart: call.hop, count: 4),
    ]
    for event in events { #expect(LogEvent(event.record(in: 0)) == event) }
  }
}
