import Exploration
import OrreryExhaustion
import Reporting

/// A model as `exhaust --json` lists it; a bound that is lifted is left out.
struct ModelRecord: Encodable {
  struct Bounds: Encodable {
    let losses: Int?
    let duplicates: Int?
    let timeouts: Int?
    let crashes: Int
    let power_losses: Int
    let network: String
    let keeps_ignored_messages: Bool

    init(_ bounds: ModelBounds) {
      let finite = { (count: Int) in count == .max ? nil : count }
      (losses, duplicates, timeouts) = (
        finite(bounds.losses), finite(bounds.duplicates), finite(bounds.timeouts)
      )
      (crashes, power_losses) = (bounds.crashes, bounds.powerLosses)
      (network, keeps_ignored_messages) = (bounds.network.rawValue, bounds.keepsIgnoredMessages)
    }
  }

  let schema: String = "orrery/1"
  let model: String
  let summary: String
  let servers: Int
  let clients: Int
  let defects: [String]
  let bounds: Bounds

  init(_ declared: ClusterModel) {
    (model, summary, defects) = (declared.name, declared.summary, declared.defects)
    (servers, clients, bounds) = (declared.servers, declared.clients, Bounds(declared.bounds))
  }
}

/// The verdict of a search as `exhaust --json` prints it.
struct SearchRecord: Encodable {
  struct Property: Encodable {
    let name: String
    let kind: Outcome.PropertyResult.Kind
    let standing: Standing
  }

  struct Violation: Encodable {
    let property: String
    let detail: String
    let moves: Int
  }

  let schema: String = "orrery/1"
  let model: String
  let servers: Int
  let clients: Int
  let defect: String?
  let bounds: ModelRecord.Bounds
  let verdict: Outcome.Verdict
  let is_complete: Bool
  let states: Int
  let states_at_rest: Int
  let transitions: Int
  let depth: Int
  let renamings: Int
  let state_bytes: Int
  let properties: [Property]
  let gaps: [String]
  let remarks: [String]
  let not_covered: [String] = ModelText.unmodelled
  let violation: Violation?
  let story: Story?

  init(_ found: ModelVerdict, story: Story?) {
    (model, servers, clients) = (found.model.name, found.model.servers, found.model.clients)
    (defect, bounds) = (found.model.defect, ModelRecord.Bounds(found.model.bounds))
    (verdict, is_complete, renamings) = (found.outcome, found.isComplete, found.renamings)
    (states, states_at_rest, state_bytes) = (
      found.counts.states, found.statesAtRest, found.counts.bytes
    )
    (transitions, depth) = (found.counts.transitions, found.counts.depth)
    properties = found.properties.map {
      Property(name: $0.name, kind: $0.kind, standing: $0.standing)
    }
    (gaps, remarks, self.story) = (found.gaps, found.remarks, story)
    violation = found.finding.map {
      Violation(property: $0.property, detail: $0.detail, moves: found.counterexampleLength ?? 0)
    }
  }
}
