import Determinism
import ProtocolKit
import Testing

@testable import SchemaEvolution

/// The registry's check, and each of its rules firing.
struct SchemaRegistryTests {
  private typealias S = SchemaSamples
  private let instance = NodeID(0)
  private let client = NodeID(1)

  private func entries(for version: SchemaVersion) -> [SchemaLogEntry] {
    let barrier = Barrier(instance: instance, number: RequestID(UInt64(version.number)))
    return [SchemaLogEntry(barrier: barrier), .init(barrier: barrier, registration: version)]
  }

  /// The rule that these versions in the log break, or these answers to a proposal after them.
  private func verdict(
    _ versions: [SchemaVersion], mode: Compatibility = .backward, proposal: Schema = S.schema(),
    answers: [EvolutionMessage] = []
  ) -> String? {
    var ghost = RegistryGhost(RegistryOptions(compatibility: mode))
    let request = Registration(client: client, id: RequestID(1), topic: S.topic, schema: proposal)
    do {
      for entry in versions.flatMap(entries) { try ghost.commit(entry) }
      try ghost.judge(.register(request), from: client, to: instance)
      for answer in answers { try ghost.judge(answer, from: instance, to: client) }
      return nil
    } catch {
      return error.property
    }
  }

  /// The modes in which the last schema may follow the others; the check and the rules must agree.
  private func modes(accepting schemas: Schema...) -> [Compatibility] {
    let versions = S.versions(schemas)
    return Compatibility.allCases.filter { mode in
      let check = CompatibilityCheck(mode: mode, defects: [])
      let isAccepted = versions.indices.allSatisfy {
        check.objection(to: schemas[$0], after: Array(versions[..<$0])) == nil
      }
      #expect(isAccepted == (verdict(versions, mode: mode) == nil), "\(mode)")
      return isAccepted
    }
  }

  @Test func `each mode accepts its own changes`() {
    let backward: [Compatibility] = [.none, .backward, .backwardTransitive]
    let forward: [Compatibility] = [.none, .forward, .forwardTransitive]
    #expect(modes(accepting: S.schema(), S.schema(S.note)) == Compatibility.allCases)
    #expect(modes(accepting: S.schema(S.note), S.schema(reserved: [3])) == Compatibility.allCases)
    #expect(modes(accepting: S.schema(), S.schema(S.amount)) == forward)
    #expect(modes(accepting: S.schema(S.amount), S.schema(reserved: [2])) == backward)
    #expect(modes(accepting: S.schema(S.amount), S.schema(S.wideAmount)) == backward)
    #expect(modes(accepting: S.schema(S.wideAmount), S.schema(S.amount)) == forward)
    #expect(modes(accepting: S.schema(S.note), S.schema()) == [.none])
    #expect(modes(accepting: S.schema(reserved: [3]), S.schema(S.note)) == [.none])
    #expect(modes(accepting: S.schema(S.note, reserved: [3])) == [])
  }

  @Test func `a default that is added and dropped breaks only the transitive modes`() {
    #expect(
      modes(accepting: S.schema(), S.schema(S.note), S.schema(S.requiredNote))
        == [.none, .backward, .forward, .forwardTransitive, .full])
    #expect(
      modes(accepting: S.schema(S.requiredNote), S.schema(S.note), S.schema(reserved: [3]))
        == [.none, .backward, .backwardTransitive, .forward, .full])
  }

  @Test func `a registration behind an overtaken barrier has no effect`() {
    let (first, second) = (S.versions([S.schema()])[0], S.versions([S.schema(S.note)])[0])
    let late = Barrier(instance: NodeID(2), number: RequestID(1))
    var store = SchemaStore(topicCount: 1, defects: [])
    store.apply(SchemaLogEntry(barrier: late))
    for entry in entries(for: first) { store.apply(entry) }
    store.apply(SchemaLogEntry(barrier: late, registration: second))
    #expect(store.versions(of: S.topic) == [first])
  }

  @Test func `bad versions in the log are violations`() {
    let good = S.versions([S.schema(), S.schema(S.note)])
    let sameID = SchemaVersion(topic: S.topic, number: 2, id: good[0].id, schema: good[1].schema)
    #expect(verdict([good[1]]) == "schema-unique-ids")
    #expect(verdict([good[0], sameID]) == "schema-unique-ids")
    #expect(verdict(S.versions([S.schema(), S.schema()])) == "schema-unique-ids")
    #expect(verdict(S.versions([S.schema(S.note), S.schema()])) == "schema-tags-kept")
    #expect(
      verdict(S.versions([S.schema(), S.schema(S.amount)])) == "schema-accepted-is-compatible")
  }

  @Test func `a refusal needs a cause`() {
    let (log, refusal) = (
      S.versions([S.schema()]), [EvolutionMessage.refused(.init(1), reason: "")]
    )
    #expect(verdict(log, proposal: S.schema(S.amount), answers: refusal) == nil)
    for proposal in [S.schema(S.note), S.schema()] {
      #expect(verdict(log, proposal: proposal, answers: refusal) == "schema-refused-with-cause")
    }
  }

  @Test func `an answer is in the log, fits its request and never goes back`() {
    let log = S.versions([S.schema(), S.schema(S.note)])
    let latest = SchemaQuery(topic: S.topic, key: .latest)
    let byID = SchemaQuery(topic: S.topic, key: .id(log[0].id))
    #expect(verdict(log, answers: [.found(byID, nil), .found(latest, log[0])]) == nil)
    #expect(verdict([], answers: [.registered(RequestID(1), log[0])]) == "schema-answer-in-log")
    let wrong: [[EvolutionMessage]] = [
      [.registered(RequestID(1), log[1])], [.registered(RequestID(2), log[0])],
      [.found(byID, log[1])], [.found(latest, log[1]), .found(latest, log[0])],
      [.found(latest, log[1]), .found(byID, nil)],
    ]
    for answers in wrong { #expect(verdict(log, answers: answers) == "schema-answer-in-log") }
  }
}
