import Determinism
import Simulation

/// How a swarm varies the network from seed to seed.
extension LinkConditions {
  /// The names of the evidence that a campaign must show for these conditions.
  var owedEvidence: [String] {
    let troubles: [(isConfigured: Bool, effect: FaultEvidence.Effect)] = [
      (loss.numerator > 0, .messagesLost), (duplication.numerator > 0, .messagesDuplicated),
      (reordering.numerator > 0, .messagesOvertaken),
      (corruption.numerator > 0, isTrusting ? .messagesAltered : .messagesCorrupted),
      (bandwidth != nil, .messagesQueued), (order == .fifo, .messagesLinedUp),
    ]
    return troubles.filter(\.isConfigured).map(\.effect.name)
  }

  /// The conditions of one seed: each kind of trouble is off in one run of three, and otherwise
  /// has an intensity between nothing and what is configured.
  func swarmed(_ randomness: Randomness) -> LinkConditions {
    var conditions = self
    conditions.loss = Self.vary(loss, draw: randomness.draw(.swarm, 101))
    conditions.duplication = Self.vary(duplication, draw: randomness.draw(.swarm, 102))
    conditions.reordering = Self.vary(reordering, draw: randomness.draw(.swarm, 103))
    conditions.corruption = Self.vary(corruption, draw: randomness.draw(.swarm, 104))
    return conditions
  }

  private static func vary(_ most: Ratio, draw: Draw) -> Ratio {
    guard !draw.purpose(1).happens(Ratio(1, in: 3)) else { return .zero }
    let thousandths = draw.purpose(2).below(1_001)
    return Ratio(most.numerator * thousandths, in: most.denominator * 1_000)
  }
}
