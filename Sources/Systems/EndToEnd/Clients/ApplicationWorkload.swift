import Determinism
import ProtocolKit

/// What the users of an application ask for, and how they retry.
struct ApplicationWorkload: Hashable, ValidatedConfiguration {
  /// Where a client goes when its gateway or service does not answer.
  enum Failover: String, Sendable, CaseIterable {
    /// To any, which may be the same dead one again and again.
    case random
    /// To the next, also when it abandons an operation.
    case roundRobin = "round-robin"
  }

  let application: Design.Application
  var clients: Int = 4
  var operations: Int = 1_000
  var thinkShortest: Nanoseconds = .milliseconds(1)
  var thinkLongest: Nanoseconds = .milliseconds(30)
  var timeout: Nanoseconds = .milliseconds(100)
  /// Up to where the timeout doubles with each attempt.
  var maxBackoff: Nanoseconds = .milliseconds(400)
  /// How often a payment is sent under one request ID before it is resubmitted under a new one.
  var attempts: Int = 2
  /// Of a hundred operations, how many the user gives up at the first timeout.
  var abandons: UInt64 = 0
  var failover: Failover = .random
  var accounts: Int = 4
  var amountMost: UInt64 = 50
  /// Of a hundred operations on payments, how many read a statement.
  var statements: UInt64 = 20
  /// How often a new name or flight comes into demand.
  var period: Nanoseconds = .milliseconds(30)
  var items: UInt64 = 3
  /// From when on no operation begins, so that all can settle.
  var end: LocalTime = LocalTime(nanoseconds: .max)

  init(_ application: Design.Application) {
    self.application = application
  }

  var complaint: ConfigurationComplaint? {
    guard application == .transfers, accounts < 2 else { return nil }
    return ConfigurationComplaint(
      "accounts", text: "must be at least 2: a transfer has a payer and a payee",
      hint: "accounts: 2")
  }

  func command(_ draw: Draw, at now: LocalTime) -> Command {
    let pick = { (purpose: UInt64, bound: UInt64) in draw.purpose(purpose).below(bound) }
    let (account, amount) = (Int(pick(1, UInt64(accounts))), Int64(1 + pick(2, amountMost)))
    // Users want the same few names or flights at the same time, and new ones as time passes.
    let wanted = Int(max(0, now.nanoseconds) / period.count) + Int(pick(3, 2))
    switch application {
    case .payments:
      guard pick(4, 100) >= statements else { return .statement(account: account) }
      return .pay(account: account, amount: pick(5, 3) == 0 ? -amount : amount)
    case .usernames: return .register(name: wanted)
    case .transfers:
      let payee = (account + 1 + Int(pick(4, UInt64(accounts - 1)))) % accounts
      return .transfer(from: account, to: payee, amount: amount)
    case .bookings: return .book(flight: wanted)
    case .carts:
      return .cart(
        events: (0..<2 + pick(4, 4)).map { index in
          Int64(1 + pick(10 + index, items)) * (pick(20 + index, 5) < 3 ? 1 : -1)
        })
    }
  }
}
