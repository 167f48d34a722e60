/// One question of an ablation while it is being sampled.
struct Comparison {
  /// What is asked.
  enum Question: Hashable {
    case item(Ablation.Item)
    case contrast(Ablation.Contrast.Scope)
  }

  let question: Question
  private let control: Laboratory.Arm
  private let treated: Laboratory.Arm
  /// What the finding's own run shows in the treated arm; nil before the first step.
  private(set) var effect: Ablation.Effect?
  private(set) var tally: Ablation.Tally = Ablation.Tally()
  private var cost: UInt64 = 0

  init(_ question: Question, with control: Laboratory.Arm, without treated: Laboratory.Arm) {
    (self.question, self.control, self.treated) = (question, control, treated)
  }

  /// What a failing control run costs: the lower, the sooner the test decides.
  var price: UInt64 { cost / UInt64(tally.with + 1) }

  /// The group that it removes from the whole run, if it does.
  var group: Ablation.Group? {
    if case .item(.trouble(let trouble)) = question { return .trouble(trouble) }
    if case .contrast(.kind(let name)) = question { return .kind(name) }
    return nil
  }

  /// Whether it is about a fault, and so about a cause.
  var isAboutFault: Bool {
    question != .contrast(.everything) && group != .trouble(.varyingDelay)
  }

  /// Whether some run of the treated arm shows the violation.
  var showsWithout: Bool { tally.without > 0 || tally.hasCounterexample }

  /// Runs one more pair of neighbours, and before the first the finding's own run.
  mutating func step(in laboratory: inout Laboratory) throws(Laboratory.Exhausted) {
    if effect == nil {
      let own = try laboratory.ownRun(treated)
      effect = own
      tally.hasCounterexample = laboratory.isAlike(own)
    }
    let with = try laboratory.neighbour(tally.tries + 1, of: control)
    let without = try laboratory.neighbour(tally.tries + 1, of: treated)
    tally.add(with: with.effect, without: without.effect)
    cost += with.cost + without.cost
  }
}
