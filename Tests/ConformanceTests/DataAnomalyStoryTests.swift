import Catalog
import Exploration
import ProtocolKit
import Reporting
import Scenarios
import Simulation
import SystemKit
import TestKit
import Testing

/// A run that loses, duplicates or reorders data, and what its story has to say.
struct AnomalousRun: CustomTestStringConvertible, Sendable {
  let kind: DataAnomaly
  /// A shipped scenario with settings, as on a command line.
  let scenario: String
  let setting: String
  /// Parts of its steps, in order: the write, its acknowledgement, and what became of it.
  let steps: [String]
  /// The first of the seeds that are tried.
  let seed: UInt64

  init(
    _ kind: DataAnomaly, _ scenario: String, by setting: String, shows steps: [String],
    seed: UInt64 = 1
  ) {
    (self.kind, self.scenario, self.setting) = (kind, scenario, setting)
    (self.steps, self.seed) = (steps, seed)
  }

  var testDescription: String { "\(kind) in \(scenario)" }

  func expectStory() throws {
    let parts = "\(scenario)&check.\(kind.option)=fail".split { $0 == "?" || $0 == "&" }
    let settings = parts.dropFirst().map { $0.split(separator: "=", maxSplits: 1) }.map {
      ScenarioSetting(name: String($0[0]), text: String($0[1]))
    }
    let experiment = try OrreryCatalog.systems.experiment(
      for: Repository.scenario("\(parts[0]).json5", settings: settings))
    let found = (seed..<seed + 8).first {
      experiment.run(seed: $0, recording: .none).outcome.finding?.property == kind.property
    }
    let record = experiment.run(seed: try #require(found), recording: .events)
    #expect(record.recorder.hiddenField == nil)
    let story = try #require(Story(record))
    #expect(story.why.joined().contains("is allowed by \(setting),"))
    var rest = Substring(story.happened.map(\.text).joined(separator: "\n"))
    for step in steps {
      rest =
        rest[try #require(rest.firstRange(of: step), "no \"\(step)\" in \(rest)").upperBound...]
    }
  }
}

/// The story of lost data shows that data, and names the setting.
@Suite struct DataAnomalyStoryTests {
  @Test(arguments: [
    AnomalousRun(
      .loss, "replication/async-failover", by: "acknowledge: \"async\"",
      shows: ["logs", "acknowledges LSN", "becomes leader of epoch"], seed: 0x1275_be30_116e_7278),
    AnomalousRun(
      .loss, "log-broker/kafka-defaults", by: "consumers.reset: \"latest\"",
      shows: ["appends record", "acknowledges record", "to which it was reset"],
      seed: 0xf332_ebe5_1dc1_fa33),
    AnomalousRun(
      .loss,
      """
      log-broker/consumers-steady?clients.acks=none&network.loss=0&phases.chaos=600ms\
      &system.options={replication_factor: 2, reassignment: 'always', balance_interval: '100ms'}
      """,
      by: "acks: \"none\"",
      shows: ["invokes send", "completes send", "with acks=none tells nobody"]),
    AnomalousRun(
      .loss, "storage-engine/unsynced-writes", by: "sync: false",
      shows: ["Logs batch", "Acknowledges batch", "cuts the power", "as its last"]),
  ])
  func `a story follows the data`(run: AnomalousRun) throws { try run.expectStory() }
}

/// The same for duplicated and reordered data, and for the other families and settings.
@Suite(.enabled(if: isAuditing)) struct DataAnomalyStoryAudits {
  private static let blackout: String =
    "faults={script: [{at: '500ms', for: '100ms', do: 'power-loss', node: 'broker'}]}"
  private static let bitRot: String = """
    faults={max_down: 1, victims: 'server', 'bit-rot': {every: '10ms', lasts: ['1ms', '1ms']}, \
    crash: {every: '30ms', lasts: ['5ms', '10ms']}}
    """
  private static let crashes: String =
    "faults={victims: 'consumer', crash: {every: '300ms', lasts: ['5ms', '100ms']}}"

  @Test(arguments: [
    AnomalousRun(
      .loss,
      "log-broker/steady?system.options={flush: 'in-background', flush_interval: '1m'}&\(blackout)",
      by: "flush: \"in-background\"",
      shows: [
        "appends record", "acknowledges record", "cuts the power", "recovers", "becomes leader",
      ]),
    AnomalousRun(
      .loss, "log-broker/at-most-once?check={}", by: "consumers.commit: \"before-processing\"",
      shows: ["acknowledges record", "polled and not yet processed"]),
    AnomalousRun(
      .duplication,
      """
      log-broker/consumers-steady?\(crashes)\
      &system.options={preset: 'kafka', consumers: {reset: 'earliest', effect: 'counter'}}
      """,
      by: "consumers.effect: \"counter\" with commit: \"auto\"",
      shows: ["acknowledges record", "sink applies record", "sink applies record"]),
    AnomalousRun(
      .duplication, "log-broker/steady?clients.idempotence=off&network.loss=0.1&check={}",
      by: "idempotence: \"off\"", shows: ["appends record", "appends record"]),
    AnomalousRun(
      .reordering, "log-broker/steady?clients.idempotence=off&network.loss=0.1&check={}",
      by: "idempotence: \"off\"", shows: ["appends record", "appends record"]),
    AnomalousRun(
      .loss, "queue-broker/exhibits/autoheal?check={}", by: "partition_policy: \"autoheal\"",
      shows: ["confirms message", "replaces its copy"]),
    AnomalousRun(
      .loss, "queue-broker/exhibits/at-most-once?check={}",
      by: "acknowledge: \"before-processing\"",
      shows: ["confirms message", "sends an ack", "unprocessed"]),
    AnomalousRun(
      .loss, "queue-broker/mirrored", by: "partition_policy: \"pause-minority\"",
      shows: ["confirms message", "replaces its copy"], seed: 0x49c1_1a41_243a_e374),
    AnomalousRun(
      .loss, "dynamo/exhibits/cart-last-write-wins?check={}",
      by: "versions: \"last-write-wins\" with data: \"set\"",
      shows: ["invokes add", "acknowledges", "replacing"]),
    AnomalousRun(
      .loss,
      """
      dynamo/defects/ll-tombstone-gc-resurrect?system.defects=[]&system.roles.server=3&clients.keys=20\
      &system.options={versions: 'last-write-wins', hint_lifetime: '0s', tombstone_lifetime: '100ms'}\
      &network.loss=0&phases={chaos: '1s', quiet: '600ms'}&check={}\
      &faults={script: [{at: '300ms', for: '600ms', do: 'crash', node: 'n1'}]}
      """,
      by: "tombstone_lifetime", shows: ["purges the tombstone"]),
    AnomalousRun(
      .loss, "dynamo/exhibits/clock-eats-write?check={}",
      by: "versions: \"last-write-wins\" with times: \"wall\"",
      shows: ["invokes write", "last-write-wins keeps", "acknowledges"],
      seed: 0x63dd_e6dc_2816_bd40),
    AnomalousRun(
      .loss,
      """
      dynamo/periodic-sync?varies={}&check={}&assumes.max_down=3\
      &faults={script: [{at: '1s', for: '100ms', do: 'power-loss', node: 'server'}]}
      """,
      by: "sync_period", shows: ["without waiting for an fsync", "restarts with"]),
    AnomalousRun(
      .loss, "queue-broker/classic?varies={}&check={}", by: "replication: \"classic\"",
      shows: ["without waiting for an fsync", "restarts with"]),
    AnomalousRun(
      .loss, "queue-broker/no-dead-letter-queue?varies={}&check={}",
      by: "delivery_limit with dead_letters: \"discard\"",
      shows: ["confirms message", "discards message"]),
    AnomalousRun(
      .loss,
      "queue-broker/promises?clients.publish=fire-and-forget&check={}",
      by: "publish: \"fire-and-forget\"", shows: ["does not notice"]),
    AnomalousRun(
      .loss, "multi-leader/cart-loses-items?check={}",
      by: "conflicts: \"last-write-wins\" with data: \"set\"",
      shows: ["invokes add", "completes add", "discards"]),
    AnomalousRun(
      .loss,
      """
      transactions/storage-swarm?varies={}&extremes=false&check={}&\(bitRot)\
      &system.options.storage={engine: 'lsm', verify_wal_tail: false}
      """,
      by: "verify_wal_tail: false", shows: ["as commit", "visible", "ecovers the table"],
      seed: 0xffc1_9a74_ff8d_1b0f),
    AnomalousRun(
      .loss, "derived-data/dual-write?system.options.pipeline.enforce=[]",
      by: "publish: \"dual-write\"", shows: ["logs", "acknowledges", "applies"]),
    AnomalousRun(
      .reordering, "derived-data/dual-write?system.options.pipeline.enforce=[]",
      by: "publish: \"dual-write\"", shows: ["acknowledges", "applies", "applies"]),
    AnomalousRun(
      .duplication, "streams/restarts?varies={}&check={}&system.options.runtime.sink=at-least-once",
      by: "sink: \"at-least-once\"", shows: ["writes", "deploys attempt", "writes"]),
    AnomalousRun(
      .duplication, "end-to-end/payments-per-hop?check={}", by: "deduplication: \"per-hop\"",
      shows: ["has committed", "has committed"]),
    AnomalousRun(
      .loss, "schema-evolution/consumers-first?system.options.registry.compatibility=forward",
      by: "compatibility: \"forward\"", shows: ["writes record", "acknowledges", "skips it"],
      seed: 0xb),
    AnomalousRun(
      .duplication, "queue-broker/exhibits/at-least-once?check.eventually=[]",
      by: "acknowledge: \"after-processing\"",
      shows: ["confirms message", "has processed message", "has processed message"]),
    AnomalousRun(
      .reordering, "queue-broker/exhibits/competing-consumers?check.eventually=[]",
      by: "single_active_consumer: false",
      shows: ["confirms message", "has processed message", "has processed message"]),
  ])
  func `a story follows the data`(run: AnomalousRun) throws { try run.expectStory() }
}
