import Checking
import Histories

extension Audits {
  /// Registers whose first values are unknown: some value makes the history valid, or none.
  static var openRegisters: [Audit] {
    [openRegister("linearizable", isRealTime: true), openRegister("sequential", isRealTime: false)]
  }

  private static func openRegister(_ property: String, isRealTime: Bool) -> Audit {
    // The last one stands for everything that is never read.
    let candidates: [Value] = [.none, .integer(1), .integer(2), .integer(3)]
    let sources = candidates.map { initial in
      RandomHistories(
        specification: RegisterSpecification(initial: initial), calls: registerCalls(key: .none),
        spoiltPercent: 20)
    }
    return Audit("\(property) cas-register?initial=any") { seed in
      let source = sources[Int(seed % 4)]
      let history = try source.make(seed: seed)
      let isValid = try candidates.contains { initial in
        let specification = AnySpecification(RegisterSpecification(initial: initial))
        return isRealTime
          ? try BruteForceLinearizability(specification: specification, outputs: source.outputs)
            .isLinearizable(history)
          : try BruteForceSequential(specification).isSequential(history)
      }
      let model = Models.named("cas-register?initial=any")
      var outcome: Assessment.Outcome?
      var complaint: String?
      if isRealTime {
        let verdict = try model?.check(history)
        outcome = verdict.map { Assessment($0).outcome }
        if case .valid(let order)? = verdict {
          complaint = try model?.verify(order, history: history)
        }
      } else {
        outcome = try model?.checkSequential(history).outcome
      }
      let isExpected = outcome == (isValid ? .valid : .invalid)
      return Audit.Comparison(
        isValid: isValid, mismatch: isExpected ? complaint : "the verdict should be \(isValid)")
    }
  }
}
