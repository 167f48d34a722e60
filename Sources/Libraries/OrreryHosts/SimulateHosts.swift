public import Exploration
import OrreryConcurrency
import OrreryReplay
public import OrreryTesting
public import Testing

/// Runs async code on simulated hosts under faults, and records the first violation as an issue of the test.
///
/// A failed `#expect`, an error that a body throws, a client that has not returned at the end of the run and a
/// history that the model rejects are violations. Hosts must share nothing but messages.
///
/// - Parameters:
///   - servers: How many hosts run `server`, from 1 to 256.
///   - clients: How many hosts run `client`, up to 32; one by default. Crashes and pauses spare them.
///   - faults: What goes wrong during the chaos phase.
///   - model: The model or checker that judges what hosts `record`, such as `register`.
///   - maxDown: How many servers may be down at once; a minority by default.
///   - chaos: For how much virtual time faults are injected.
///   - quiet: How long the hosts run on after they have healed.
///   - runs: How many seeds to try, from 1 on. The environment variable `ORRERY_RUNS` overrides it.
///   - seed: The only seed to run. The environment variable `ORRERY_SEED` overrides it.
///   - sourceLocation: Where an issue is recorded that has no line of its own.
///   - server: The `main` of a server; it runs again after each crash. Its tasks go on when it returns.
///   - client: The `main` of a client; it must return before the end of the quiet phase. The run ends
///     when all clients have returned.
/// - Returns: The violation, if there is one.
@discardableResult
public func simulate(
  servers: Int, clients: Int? = nil, faults: [InjectedFault] = [], model: String? = nil,
  maxDown: Int? = nil, chaos: Duration = .seconds(5), quiet: Duration = .seconds(5),
  runs: Int = 100,
  seed: UInt64? = nil, sourceLocation: SourceLocation = #_sourceLocation,
  server: @escaping @Sendable @concurrent (SimulatedHost) async throws -> Void,
  client: (@Sendable @concurrent (SimulatedHost) async throws -> Void)? = nil
) -> Finding? {
  let clients: Int = clients ?? (client == nil ? 0 : 1)
  let program: HostProgram = HostProgram(
    servers: servers, clients: clients, server: server, client: client)
  let cluster: TestCluster = TestCluster(
    nodes: servers, clients: clients, faults: faults, maxDown: maxDown, chaos: chaos, quiet: quiet)
  var style: TestCampaign.Style = TestCampaign.Style(maxDownName: "maxDown")
  style.shrinks = true
  style.causesOfDivergence =
    "state that outlives a run, such as a global variable or an object created outside the bodies"
  style.locate = { program.locations[$0.kind] }
  let campaign: () -> Finding? = {
    TestCampaign.run(runs: runs, seed: seed, at: sourceLocation, style: style) {
      () throws(TestFailure) in
      if let refusal = SelfTest.refusal { throw TestFailure(refusal) }
      return try program.experiment(in: cluster, judgedBy: model)
    }
  }
  return SelfTest.refusal == nil ? Expectations.intercepting(campaign) : campaign()
}
