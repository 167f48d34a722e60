public import Determinism
import OrreryKit
import ProtocolKit

/// What an invariant throws in place of returning false, to say what is wrong.
public struct Violation: Error, CustomStringConvertible {
  let detail: Sentence

  /// What is wrong.
  public var description: String { detail.text }

  /// Creates a violation; its first sentence becomes the headline of the story.
  public init(_ detail: Sentence) {
    self.detail = detail
  }

  /// The same with a text that was put together before.
  @_disfavoredOverload
  public init(_ detail: String) {
    self.detail = Sentence(detail)
  }
}

/// The closures of one test, and the ghost state with which each of its runs begins.
struct Properties<Machine: StateMachine, Ghost: Sendable>: Sendable {
  typealias Check = @Sendable (ClusterState<Machine>, inout Ghost) throws -> Bool

  let ghost: Ghost
  let always: Check?
  let eventually: Check?
  /// When the quiet phase ends.
  let end: Duration
}

/// Where rules find the closures of their test: a machine's configuration has no room for them.
enum CurrentTest {
  @TaskLocal static var properties: (any Sendable)?
}

/// The closures of the current test as the rules of a cluster.
struct ClosureRules<Machine: StateMachine, Ghost: Sendable>: Invariants {
  private static var always: Rule {
    Rule(
      "always", "the invariant holds after every event",
      because: "The test's invariant must hold after every event.")
  }

  private static var eventually: Rule {
    Rule(
      "eventually", "the condition holds at the end of the run",
      because:
        "The test's condition must hold once the faults have healed and the quiet phase is over.")
  }

  private static var current: Properties<Machine, Ghost> {
    guard let properties = CurrentTest.properties as? Properties<Machine, Ghost> else {
      preconditionFailure("the runs of a test happen inside its call of simulate")
    }
    return properties
  }

  static var rules: [Rule] {
    (current.always == nil ? [] : [always]) + (current.eventually == nil ? [] : [eventually])
  }

  static var watchesClocks: Bool { true }

  private let properties: Properties<Machine, Ghost>
  private let nodeCount: Int
  private var ghost: Ghost
  /// Nodes start in one event each, and no invariant is meant for the states in between.
  private var unstarted: [NodeID]
  private var state: ClusterState<Machine> = ClusterState()
  private var decisions: (always: Int, eventually: Int) = (0, 0)

  init(configuration: Machine.Configuration, nodeCount: Int) {
    properties = Self.current
    (self.nodeCount, ghost) = (nodeCount, properties.ghost)
    unstarted = (0..<nodeCount).map { NodeID($0) }
  }

  var exercised: [Int] {
    (properties.always == nil ? [] : [decisions.always])
      + (properties.eventually == nil ? [] : [decisions.eventually])
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {
    state[node] = machine
    unstarted.removeAll { $0 == node }
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) { state[node] = nil }

  /// The clocks are the last thing that rules are shown of an event.
  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    state.elapsed = (clocks.instant - .start).duration
    state.clocks = (0..<nodeCount).map { clocks.monotonic(of: NodeID($0)) }
    guard let check = properties.always, unstarted.isEmpty else { return }
    decisions.always += 1
    try require(
      check, as: Self.always, otherwise: "the invariant is false after an event at \(node)")
  }

  mutating func observeEnd() throws(InvariantViolation) {
    guard let check = properties.eventually else { return }
    decisions.eventually += 1
    // A cluster that has stalled had its last event long ago.
    let silence = max(.zero, properties.end - state.elapsed)
    state.elapsed += silence
    state.clocks = state.clocks.map { $0 + silence }
    try require(
      check, as: Self.eventually, otherwise: "the condition is false at the end of the run")
  }

  private mutating func require(
    _ check: Properties<Machine, Ghost>.Check, as rule: @autoclosure () -> Rule,
    otherwise complaint: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    let detail: Sentence
    do {
      if try check(state, &ghost) { return }
      detail = complaint()
    } catch {
      detail = (error as? Violation)?.detail ?? (error as? InvariantViolation)?.detail ?? "\(error)"
    }
    throw rule().broken("the closure does not hold", detail: detail)
  }
}
