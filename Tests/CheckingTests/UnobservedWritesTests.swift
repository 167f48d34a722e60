import Histories
import Testing

@testable import CheckerAudit
@testable import Checking

/// Open writes whose values nothing observes are tried as one.
struct UnobservedWritesTests {
  /// A register that tells the search nothing about which writes are alike.
  private struct PlainRegister: DeterministicSpecification {
    typealias Action = RegisterSpecification.Action

    let base: RegisterSpecification = RegisterSpecification()
    var initialState: Value { base.initialState }

    func action(for operation: Operation) throws(SpecificationError) -> Action? {
      try base.action(for: operation)
    }
    func apply(_ action: Action, to state: Value) -> Value? { base.apply(action, to: state) }
    func isPure(_ action: Action) -> Bool { base.isPure(action) }
    func isLost(_ action: Action, in state: Value) -> Bool { base.isLost(action, in: state) }
    func mayRestore(_ action: Action, lost: Action) -> Bool { base.mayRestore(action, lost: lost) }
  }

  /// Writes that time out, then refusals of which each needs one of them.
  private func history(timeouts: Int64, refusals: Int64) -> History {
    var history = History()
    for number in 0..<timeouts {
      _ = history.invoke(
        Invocation(process: ProcessID(number), function: "write", input: .integer(100 + number)))
    }
    for number in 0..<refusals {
      let write = Invocation(process: ProcessID(-1), function: "write", input: .integer(number))
      history.complete(history.invoke(write), as: .ok(.none))
      let pair = Value.list([.integer(number), .none])
      let swap = Invocation(process: ProcessID(-1), function: "cas", input: pair)
      history.complete(history.invoke(swap), as: .ok(.boolean(false)))
    }
    return history
  }

  /// Possible states are listed in the order in which a search came across them.
  private func explanation(of verdict: Verdict) -> Explanation? {
    var explanation = verdict.explanation
    explanation?.possibleStates.sort()
    return explanation
  }

  @Test func `each refusal uses up one write, whichever it is`() throws {
    let limits = SearchLimits(configurations: 1_000)
    let checker = LinearizabilityChecker(RegisterSpecification(), limits: limits)
    #expect(try checker.check(history(timeouts: 12, refusals: 12)).linearization != nil)
    let tooMany = history(timeouts: 12, refusals: 13)
    #expect(try checker.check(tooMany).explanation?.operation == OperationID(37))
    let plain = try LinearizabilityChecker(PlainRegister(), limits: limits).check(tooMany)
    #expect(plain.explanation == nil, "trying every subset reaches the limit")
  }

  @Test func `concurrent writes that nothing reads take effect in one order`() throws {
    var history = History()
    let writes = (Int64(0)...24).map {
      history.invoke(Invocation(process: ProcessID($0), function: "write", input: .integer($0)))
    }
    for write in writes { history.complete(write, as: .ok(.none)) }
    let read = history.invoke(Invocation(process: ProcessID(0), function: "read", input: .none))
    history.complete(read, as: .ok(.integer(0)))
    let limits = SearchLimits(configurations: 5_000)
    let checker = LinearizabilityChecker(RegisterSpecification(), limits: limits)
    #expect(try checker.check(history).linearization != nil)
    let plain = try LinearizabilityChecker(PlainRegister(), limits: limits).check(history)
    #expect(plain.linearization == nil, "trying every subset reaches the limit")
  }

  @Test(arguments: [(3, 45), (12, 5)])
  func `verdicts and explanations are those of the search that tries every write`(
    clients: Int, crashPercent: Int
  ) throws {
    let values = (1...9).map { Value.integer($0) }
    let pairs = [(0, 1), (1, 0), (0, 6), (0, 7), (1, 8), (2, 3)].map { expected, new in
      Value.list([values[expected], values[new]])
    }
    let histories = RandomHistories(
      specification: RegisterSpecification(),
      calls: RandomHistories.calls("read", outputs: [.none] + values)
        + RandomHistories.calls("write", inputs: Array(values[..<6]))
        + RandomHistories.calls("cas", inputs: pairs, outputs: [.none, .boolean(false)]),
      clients: clients, operations: 16, crashPercent: crashPercent, spoiltPercent: 30)
    var valid = 0
    for seed: UInt64 in 1...400 {
      let history = try histories.make(seed: seed)
      let verdict = try LinearizabilityChecker(RegisterSpecification()).check(history)
      let plain = try LinearizabilityChecker(PlainRegister()).check(history)
      #expect(explanation(of: verdict) == explanation(of: plain), "seed \(seed)")
      if clients <= 8 { #expect(verdict.explanation == plain.explanation, "seed \(seed)") }
      guard let order = verdict.linearization else { continue }
      let verifier = LinearizationVerifier(RegisterSpecification())
      #expect(try verifier.complaint(about: order, of: history) == nil, "seed \(seed)")
      valid += 1
    }
    #expect((40...380).contains(valid))
  }
}
