import Determinism
import Histories
import ProtocolKit
import Simulation
import TestKit
import Testing

/// Whatever a profile draws can be asked for by a script as well.
struct FaultScriptTests {
  private static let cluster = ClusterShape(serverCount: 5, clientCount: 2)
  private static let span = Nanoseconds.seconds(2)

  @Test(arguments: seeds(0..<8))
  func `a script that tells a drawn plan gives the same plan`(seed: UInt64) throws {
    let plan = FaultProfile.everything.plan(
      for: Self.cluster, within: Self.span, by: Randomness(seed: seed))
    for entry in plan.entries {
      let kind = entry.fault.kind
      let script = FaultScript(
        values: ParameterValues(entry.scripted, of: kind.scripted), begins: entry.begins,
        lasts: entry.lasts, chaosEnds: .start + Self.span, cluster: Self.cluster)
      let told = try kind.script(script)
      #expect(told.count == 1, "\(entry)")
      #expect(told.first?.begins == entry.begins && told.first?.lasts == entry.lasts, "\(entry)")
      // What several isolations make up has no name in a script.
      guard entry.fault.as(CutFault.self)?.shape != .swizzle else { continue }
      #expect(told.first?.fault == entry.fault)
    }
  }
}
