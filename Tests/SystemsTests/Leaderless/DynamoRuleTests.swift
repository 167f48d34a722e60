import Determinism
import ProtocolKit
import Testing

@testable import Leaderless

/// The rules that are judged at the end, fed by hand.
struct DynamoRuleTests {
  private var rules: DynamoInvariants {
    DynamoInvariants(
      configuration: DynamoServer.Configuration(DynamoConfiguration(servers: .first(3))),
      nodeCount: 3)
  }

  private func keyed(_ value: Int64, by actor: UInt64) -> KeyedCell {
    var cell = Cell()
    let version = Version(
      dot: Dot(ActorID(actor), counter: 1),
      time: HybridTime(wall: LocalTime(nanoseconds: 0), actor: ActorID(actor)), contents: [value])
    cell.put(version, seen: VersionVector(), by: ConflictRules())
    return KeyedCell(key: 7, cell: cell)
  }

  private func broken(_ script: () throws -> Void) -> String? {
    do {
      try script()
      return nil
    } catch let violation as InvariantViolation {
      return violation.property
    } catch {
      return "\(error)"
    }
  }

  @Test(arguments: [false, true])
  func `replicas that differ in the end are noticed`(areEqual: Bool) throws {
    var rules = rules
    for node in 0..<3 {
      let keyed = keyed(areEqual || node < 2 ? 1 : 2, by: areEqual || node < 2 ? 1 : 2)
      try rules.observe(
        .wrote(key: 7, keyed.cell.versions[0], seen: VersionVector()), by: NodeID(node))
      try rules.observe(.kept(keyed, until: JournalPosition(1)), by: NodeID(node))
    }
    #expect(broken { try rules.observeEnd() } == (areEqual ? nil : "replicas-agree"))
  }

  @Test(arguments: [false, true])
  func `a stand-in that keeps what it had at the heal is noticed`(isGivenBack: Bool) throws {
    var rules = rules
    let keyed = keyed(1, by: 1)
    try rules.observe(
      .standsIn(for: NodeID(1), keyed, until: JournalPosition(1)), by: NodeID(0))
    rules.observeHeal()
    if isGivenBack { try rules.observe(.stoodDown(for: NodeID(1), key: 7), by: NodeID(0)) }
    #expect(broken { try rules.observeEnd() } == (isGivenBack ? nil : "hints-drain"))
  }
}
