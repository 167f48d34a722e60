import Determinism
import Foundation
import ProtocolKit
import Simulation
import Testing

@testable import Exploration
@testable import Reporting

/// Which rows the blame table has, and what it says of the rest.
@Suite struct StoryBlameTests {
  private func tally(_ with: Int, _ without: Int, of tries: Int = 40) -> Ablation.Tally {
    (0..<tries).reduce(into: Ablation.Tally()) { tally, number in
      tally.add(with: number < with ? .same : .none, without: number < without ? .same : .none)
    }
  }

  private func needed(
    _ trials: [(Ablation.Item, Ablation.Tally)],
    contrasts: [(Ablation.Contrast.Scope, Ablation.Tally)] = [], together: [Ablation.Item] = [],
    withoutFaults: Ablation.Effect = .none
  ) -> Story.Needed {
    var ablation = Ablation(
      trials: trials.map { Ablation.Trial(item: $0.0, effect: .none, tally: $0.1) },
      together: together)
    ablation.contrasts = contrasts.map {
      Ablation.Contrast($0.0, effect: $0.0 == .everything ? withoutFaults : .none, tally: $0.1)
    }
    let crash = FaultPlan.Entry(
      begins: .start, lasts: .zero, fault: .crash(CrashFault(node: NodeID(0))))
    return StoryBlame(ablation: ablation, plan: FaultPlan([crash, crash, crash])) { "crash \($0)" }
      .needed
  }

  @Test func `a single fault stands for its kind, and the rest is summed up`() {
    let needed = needed(
      [
        (.fault(0), tally(16, 0)), (.trouble(.loss), tally(5, 1)),
        (.trouble(.wallOffset), tally(2, 0)),
      ],
      contrasts: [(.kind("crash"), tally(16, 0))], together: [.fault(1), .fault(2)])
    #expect(needed.decided.map(\.text) == ["crash 0"])
    #expect(needed.decided.map { [$0.tries, $0.with, $0.without] } == [[40, 16, 0]])
    #expect(
      needed.summary
        == "Not needed individually: 2 other faults, message loss. Undecided: clock skew.")
    #expect(needed.names_cause && needed.tries == 6)
  }

  @Test func `faults that substitute for one another are named as a kind, or as sufficient`() {
    let single = [(Ablation.Item.fault(0), tally(5, 5))]
    let kind = needed(single, contrasts: [(.kind("crash"), tally(16, 0))])
    #expect(kind.decided.map { "\($0.verdict): \($0.text)" } == ["needed: any crash fault"])
    let only = needed(
      single, contrasts: [(.kind("crash"), tally(5, 5)), (.only(.trouble(.loss)), tally(16, 0))])
    #expect(
      only.decided.map { "\($0.verdict): \($0.text)" } == [
        "sufficient: message loss as the only fault"
      ])
  }

  @Test func `no fault is needed only if a run without any fails`() {
    let shown = needed([], contrasts: [(.everything, tally(9, 7))])
    #expect(shown.names_cause)
    #expect(
      shown.summary
        == "No fault is needed for a failure of this kind: reproduced in 7 of 40 reruns without any."
    )
    let open = needed([], contrasts: [(.everything, tally(16, 0))], together: [.fault(0)])
    #expect(!open.names_cause && open.summary.hasPrefix("Some fault is needed, but none could"))
    let same = needed([], contrasts: [(.everything, tally(0, 0))], withoutFaults: .same)
    #expect(same.summary == "No fault is needed: this seed fails in the same way without any.")
    let once = needed([], contrasts: [(.everything, tally(1, 1, of: 1))])
    #expect(once.summary.hasSuffix("reproduced in the only rerun without any."))
    let rare = needed([], contrasts: [(.everything, tally(0, 0))])
    #expect(rare.summary.hasPrefix("Too rare to blame a fault"))
  }

  @Test func `another failure does not clear a fault without which this one disappears`() {
    let single = [(Ablation.Item.fault(0), tally(5, 1))]
    #expect(
      needed(single, contrasts: [(.everything, tally(9, 2))]).summary
        == "This failure disappears if the seed is rerun without crash 0. But the property can also be "
        + "violated without any fault, perhaps for another reason: reproduced in 2 of 40 reruns.")
    #expect(needed(single).summary.hasSuffix("Undecided: crash 0."))
    var elsewhere = tally(9, 0)
    elsewhere.hasCounterexample = true
    #expect(
      needed(single, contrasts: [(.everything, elsewhere)]).summary.contains("a different failure"))
  }

  @Test func `needed jitter is excepted where no fault is needed`() {
    let needed = needed(
      [(.trouble(.varyingDelay), tally(16, 0))], contrasts: [(.everything, tally(9, 7))])
    #expect(needed.summary.hasPrefix("Apart from latency jitter, no fault is needed"))
  }

  @Test func `latency jitter is a row but no cause`() {
    let needed = needed([(.trouble(.varyingDelay), tally(16, 0))])
    #expect(needed.decided.map(\.text) == ["latency jitter"] && !needed.names_cause)
  }

  @Test func `the table survives a round trip`() throws {
    let new = needed([(.fault(0), tally(16, 0))], together: [.fault(1)])
    #expect(try JSONDecoder().decode(Story.Needed.self, from: JSONEncoder().encode(new)) == new)
  }
}
