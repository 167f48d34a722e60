import Foundation
import Testing

/// Where a model differs from its product: valid settings run, and what the model lacks is said.
@Suite(.needsAllFamilies) struct ModelLimitTests {
  /// Runs a command on a fresh template; `line` has `%` for the template with its overrides.
  private func orrery(_ line: String, on run: String) throws -> (code: Int32, text: String) {
    let parts: [Substring] = run.split(separator: "?", maxSplits: 1)
    let workbench = try Workbench()
    try #require(try workbench.orrery("new scenario \(parts[0])").code == 0)
    let result = try workbench.orrery(line.replacing("%", with: "\(parts[0]).json5?\(parts[1])"))
    let words = (result.output + result.errors).split(whereSeparator: \.isWhitespace)
    return (result.code, words.joined(separator: " "))
  }

  @Test(arguments: [
    ("kafka?broker.session.timeout.ms=6000", #"options.heartbeat="1500ms""#),
    ("kafka?broker.heartbeat.interval.ms=4000", #"options.heartbeat="2250ms""#),
    ("kafka?replica.lag.time.max.ms=500", #"fetch_wait="250ms""#),
    ("kafka?replica.lag.time.max.ms=2000", #"options.heartbeat="500ms""#),
    ("kafka?num.partitions=100", "partitions=64"),
    ("kafka?default.replication.factor=5", "system.roles.broker=5"),
    ("kafka?min.insync.replicas=4", "min_insync_replicas=3"),
    ("kafka?retry.backoff.ms=0", #"retry_backoff="1ms""#),
    ("kafka?max.in.flight.requests.per.connection=10", #"idempotence="off""#),
    ("kafka?session.timeout.ms=6000", #"consumers.heartbeat="2s""#),
    ("kafka?max.poll.interval.ms=6000", #"consumers.session="6s""#),
    ("kafka?max.poll.records=5000", "poll_records=1000"),
    ("kafka?auto.offset.reset=by_duration:PT1H", #"reset="earliest""#),
    ("flink?heartbeat.timeout=15s", #"heartbeat_interval="5s""#),
    ("flink?num.partitions=32", "job.partitions=16"),
    ("flink?replication.factor=1", "min_insync_replicas=1"),
    ("flink?cleanup.policy=compact", #"compaction="coordinators""#),
    ("postgres?synchronous_standby_names=3(a,b,c)", "system.roles.server=4"),
    ("postgres-cdc?snapshot.mode=always", "runs as when_needed"),
    ("postgres-cdc?log.retention.hours=1", "Kafka keeps every record"),
    ("postgres-cdc?topic.creation.default.partitions=100", "partitions=64"),
    ("rabbitmq?heartbeat=2", #"connection_timeout="4s""#),
    ("rabbitmq?x-queue-type=quorum&delivery-limit=0", "delivery_limit=1"),
    ("rabbitmq?x-queue-type=quorum&x-quorum-initial-group-size=11", "system.roles.broker=9"),
    ("cassandra?num_tokens=512", "virtual_nodes=256"),
    ("cassandra?replication_factor=5&consistency=TWO", "runs as ONE"),
    ("cassandra?basic.request.timeout=0", #"clients.timeout="30s""#),
  ])
  func `a valid setting beyond a limit is approximated, with a warning`(
    run: String, applied: String
  ) throws {
    let (code, text) = try orrery("list settings %", on: run)
    #expect(code == 0 && text.contains(applied) && text.contains("warning:"), "\(text)")
  }

  @Test(arguments: [
    ("version=3.8", "off"), ("version=4.0", "off"), ("version=4.1", "on"), ("version=8.1.0", "on"),
    ("version=4.1&eligible.leader.replicas.version=0", "off"),
    ("eligible.leader.replicas.version=1", "on"), ("eligible.leader.replicas.enable=true", "on"),
    ("version=3.9.1&eligible.leader.replicas.enable=true", "off"),
  ])
  func `eligible leader replicas follow Kafka's version`(settings: String, option: String) throws {
    let text: String = try orrery("list settings %", on: "kafka?" + settings).text
    #expect(text.contains("system.options.eligible_leaders=\"\(option)\""), "\(text)")
  }

  /// The follower leaves the ISR, and then the leader loses power (KIP-966).
  @Test(arguments: [("3.8", 1), ("4.0", 1), ("4.1", 0)])
  func `the last replica standing loses records without eligible leaders`(
    version: String, code: Int32
  ) throws {
    let workbench = try Workbench()
    try workbench.write(
      """
      { orrery: 1, name: "s", summary: "S.",
        settings: { kafka: { version: "\(version)", "replication.factor": 2,
          "min.insync.replicas": 2, "replica.lag.time.max.ms": 2000,
          "broker.session.timeout.ms": 1600 } },
        system: { protocol: "log-broker", roles: { broker: 2, controller: 1 } },
        clients: { workload: "log", count: 3, consumers: 1, operations: 20, timeout: "5s",
          think: ["500ms", "2s"] },
        faults: { max_down: 1, script: [
          { at: "11s", for: "5s", do: "partition", group: ["n2"] },
          { at: "15s", for: "500ms", do: "power-loss", node: "n1" }] },
        phases: { chaos: "16s", quiet: "60s" }, check: { data_loss: "fail" } }
      """, to: "s.json5")
    let result = try workbench.orrery("run s.json5 --seed 1 --no-story")
    #expect(result.code == code, "\(result.output)\(result.errors)")
  }

  @Test(arguments: ["run % --seed 1", "fuzz % --seed 1 --runs 1"])
  func `a row that says none names what the model lacks`(line: String) throws {
    let calm: String = "kafka?faults={}&phases.chaos=10s&version=4.1"
    let (open, settled) = (
      try orrery(line, on: calm).text,
      try orrery(line, on: calm + "&eligible.leader.replicas.version=1").text
    )
    #expect(open.contains("not modelled: the loss of the last in-sync replica's log"), "\(open)")
    #expect(settled.contains("lost none") && !settled.contains("not modelled:"), "\(settled)")
  }
}
