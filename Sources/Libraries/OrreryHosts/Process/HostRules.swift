import Determinism
import OrreryPlatform
import ProtocolKit

/// What every cluster of hosts owes.
struct HostRules: Invariants {
  typealias Machine = HostMachine

  static let failures: Rule = Rule(
    "no-failure", "no expectation fails, and no host's body throws",
    because: "An expectation of the test has failed, or the body of a host has thrown an error.")

  private static let clientsReturn: Rule = Rule(
    "clients-return", "every client has returned by the end of the run",
    because:
      "A client must return once the faults have healed; its remaining expectations are not checked "
      + "otherwise. It may wait without a timeout, or need a longer quiet phase.")

  static var rules: [Rule] { [failures, clientsReturn] }
  static var watchesMachines: Bool { false }

  private let world: HostWorld
  private var hasEnded: Bool = false

  init(configuration: HostWorld, nodeCount: Int) {
    world = configuration
  }

  var exercised: [Int] { [1, hasEnded ? world.program.clients : 0] }

  func observe(_ machine: HostMachine, at node: NodeID, synced: JournalPosition) {}

  func observe(_ failure: InvariantViolation, by node: NodeID) throws(InvariantViolation) {
    throw failure
  }

  func observeHeal() { world.hasHealed = true }

  mutating func observeEnd() throws(InvariantViolation) {
    hasEnded = true
    if let node = world.runningClients.first {
      if !world.program.hasWaitedForThreads { usleep(100_000) }
      world.program.hasWaitedForThreads = true
      throw world.processes.compactMap(\.value.obstacle).first
        ?? Self.clientsReturn.broken(
          "a client has not returned", detail: "the client \(node) has not returned")
    }
    // Every model accepts a history in which nothing has happened.
    guard world.isJudged, world.successes == 0 else { return }
    throw Self.clientsReturn.undecided(
      "no recorded operation has succeeded, so the model judged nothing")
  }
}

extension Rule {
  func undecided(_ reason: Sentence) -> InvariantViolation {
    var doubt: InvariantViolation = broken("undecided", detail: reason)
    doubt.isBeyondSimulation = true
    return doubt
  }
}
