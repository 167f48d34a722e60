public import Exploration
import OrreryBase
import OrreryPlatform
import OrreryReplay
public import ProtocolKit
import Scenarios
public import SystemKit
public import Testing
import Text

/// Runs a cluster of state machines under faults, and records the first violation as an issue of the test.
///
/// The issue has the story of the run and its seed. A test without a violation fails too if one of its faults
/// never had an effect, since it has then not shown what it claims.
///
/// - Parameters:
///   - machine: What every node runs. Its own `Rules`, if it has any, are checked too.
///   - nodes: How many nodes there are, from 1 to 256.
///   - configuration: What the nodes are told. It may be left out if it is a `Membership` or `Void`.
///   - faults: What goes wrong during the chaos phase.
///   - maxDown: How many nodes may be down at once; a minority by default.
///   - chaos: For how much virtual time faults are injected.
///   - quiet: How long the cluster runs on after they have healed.
///   - runs: How many seeds to try, from 1 on. The environment variable `ORRERY_RUNS` overrides it.
///   - seed: The only seed to run. The environment variable `ORRERY_SEED` overrides it.
///   - sourceLocation: Where an issue is recorded.
///   - always: The invariant, checked after every handler once all nodes have started.
///     It may throw a ``Violation`` to say what is wrong.
///   - eventually: What must hold at the end of the quiet phase.
/// - Returns: The violation, if there is one.
@discardableResult
public func simulate<Machine: StateMachine>(
  _ machine: Machine.Type, nodes: Int, configuration: Machine.Configuration? = nil,
  faults: [InjectedFault] = [], maxDown: Int? = nil, chaos: Duration = .seconds(5),
  quiet: Duration = .seconds(2), runs: Int = 100, seed: UInt64? = nil,
  sourceLocation: SourceLocation = #_sourceLocation,
  always: (@Sendable (ClusterState<Machine>) throws -> Bool)? = nil,
  eventually: (@Sendable (ClusterState<Machine>) throws -> Bool)? = nil
) -> Finding? {
  simulate(
    machine, nodes: nodes, configuration: configuration, faults: faults, maxDown: maxDown,
    chaos: chaos, quiet: quiet, runs: runs, seed: seed, ghost: (), sourceLocation: sourceLocation,
    always: ignoringGhost(always), eventually: ignoringGhost(eventually))
}

private func ignoringGhost<Machine>(
  _ check: (@Sendable (ClusterState<Machine>) throws -> Bool)?
) -> Properties<Machine, Void>.Check? {
  guard let check else { return nil }
  return { state, _ in try check(state) }
}

/// The same with ghost state, for invariants about the past, such as "a term never decreases".
///
/// Every run begins with a copy of `ghost`, which the closures may change. It survives crashes.
@discardableResult
public func simulate<Machine: StateMachine, Ghost: Sendable>(
  _ machine: Machine.Type, nodes: Int, configuration: Machine.Configuration? = nil,
  faults: [InjectedFault] = [], maxDown: Int? = nil, chaos: Duration = .seconds(5),
  quiet: Duration = .seconds(2), runs: Int = 100, seed: UInt64? = nil, ghost: Ghost,
  sourceLocation: SourceLocation = #_sourceLocation,
  always: (@Sendable (ClusterState<Machine>, inout Ghost) throws -> Bool)? = nil,
  eventually: (@Sendable (ClusterState<Machine>, inout Ghost) throws -> Bool)? = nil
) -> Finding? {
  let properties = Properties<Machine, Ghost>(
    ghost: ghost, always: always, eventually: eventually, end: chaos + quiet)
  return CurrentTest.$properties.withValue(properties) {
    TestCampaign.run(
      runs: runs, seed: seed, at: sourceLocation, style: .init(maxDownName: "maxDown")
    ) {
      () throws(TestFailure) in
      let cluster = TestCluster(
        nodes: nodes, faults: faults, maxDown: maxDown, chaos: chaos, quiet: quiet)
      return try cluster.experiment(
        of: Ruled<Machine, ClosureRules<Machine, Ghost>>.self, told: configuration)
    }
  }
}

/// Runs a scenario file of a system, and records the first violation as an issue of the test.
///
/// If the scenario expects a finding, the test instead fails unless that comes within its `expect.within` runs.
///
/// - Parameters:
///   - system: The system that the scenario names.
///   - scenario: The path of the file from the root of the package. Overrides may follow a `?`.
///   - runs: How many seeds to try, from 1 on. The environment variable `ORRERY_RUNS` overrides it.
///   - seed: The only seed to run. The environment variable `ORRERY_SEED` overrides it.
///   - filePath: A file of the package, by which its root is found.
///   - sourceLocation: Where an issue is recorded.
/// - Returns: The violation, if there is one, expected or not.
@discardableResult
public func simulate(
  _ system: System, scenario: String, runs: Int = 100, seed: UInt64? = nil,
  filePath: String = #filePath, sourceLocation: SourceLocation = #_sourceLocation
) -> Finding? {
  TestCampaign.run(runs: runs, seed: seed, at: sourceLocation) { () throws(TestFailure) in
    var reader: ScenarioReader?
    do throws(ScenarioError) {
      let (name, settings) = try ScenarioSetting.split(scenario)
      let path = name.hasPrefix("/") ? name : "\(packageRoot(of: filePath))/\(name)"
      if let data = FileManager.default.contents(atPath: path) {
        let source = try SourceText(bytes: [UInt8](data), file: path)
        reader = ScenarioReader(source, overrides: settings, of: system)
      }
    } catch {
      throw TestFailure(error.render())
    }
    guard let reader else {
      throw TestFailure("cannot read the scenario \(scenario) in \(packageRoot(of: filePath))")
    }
    do throws(ScenarioError) {
      return try reader.read().experiment
    } catch {
      throw TestFailure(reader.report(after: error))
    }
  }
}

/// The nearest folder above a file that has a manifest; the current one if none has.
private func packageRoot(of file: String) -> String {
  let folders = sequence(first: file, next: \.parentFolder)
  return folders.first { FileManager.default.fileExists(atPath: "\($0)/Package.swift") } ?? "."
}
