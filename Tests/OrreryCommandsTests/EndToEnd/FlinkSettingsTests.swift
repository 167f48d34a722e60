import Foundation
import Testing

/// The template `flink` answers whether a sink can lose output, under Flink's and Kafka's names.
@Suite(.needsAllFamilies) struct FlinkSettingsTests {
  private let workbench: Workbench

  init() throws {
    workbench = try Workbench()
    try #require(try workbench.orrery("new scenario flink").code == 0)
  }

  /// What the settings come to, as overrides of the scenario's own keys.
  private func keys(_ overrides: String) throws -> [Substring] {
    try workbench.orrery("list settings flink.json5?\(overrides) --plain").lines
      .flatMap { $0.split(separator: "\t").last?.split(separator: "&") ?? [] }
  }

  @Test(arguments: [
    ("transaction.timeout.ms=120000", 2, "log.transaction_timeout"),
    ("transaction.timeout.ms=900000", 2, nil),
    ("sink.delivery-guarantee=at-least-once", 1, #"sink: "at-least-once""#),
  ])
  func `an outage loses output if it outlasts the transaction timeout`(
    setting: String, seed: Int, cause: String?
  ) throws {
    let result = try workbench.orrery(
      "run flink.json5?\(setting)&phases.chaos=6m&phases.quiet=4m"
        + "&check={data_loss:'fail',duplicates:'fail'} --seed \(seed) --width 400 --no-story")
    #expect(result.code == (cause == nil ? 0 : 1))
    if let cause { #expect(result.output.contains(cause)) }
  }

  @Test func `nested and flat configuration files mean the same`() throws {
    let flat = "execution.checkpointing.interval: 3min\nrestart-strategy: fixed-delay\n"
    let nested =
      "execution:\n  checkpointing:\n    interval: 3 min\nrestart-strategy:\n  type: fixed-delay\n"
    for text in [flat, nested] {
      try workbench.write(text + "restart-strategy.fixed-delay.delay: 10 s\n", to: "config.yaml")
      let keys = try keys("settings.flink.files=config.yaml")
      #expect(keys.contains(#"system.options.runtime.checkpoint_interval="180s""#))
      #expect(keys.contains(#"system.options.runtime.restart_delay="10s""#))
    }
  }

  @Test func `the brokers' limit decides how long a transaction may take`() throws {
    let hour = "transaction.timeout.ms=3600000"
    let timeout: Substring = #"system.options.log.transaction_timeout="3600s""#
    #expect(try keys(hour + "&transaction.max.timeout.ms=3600000").contains(timeout))
    #expect(try keys(hour + "&sink.delivery-guarantee=none").contains(timeout))
  }

  @Test(arguments: [
    ("transaction.timeout.ms=3600000", "above the brokers' transaction.max.timeout.ms of 900000"),
    ("execution.checkpointing.interval=0", "a job without checkpoints cannot be simulated"),
    ("execution.checkpointing.mode=AT_LEAST_ONCE", "the model always aligns barriers"),
    ("restart-strategy.type=none", "the model restarts the job after every failure"),
    ("properties.acks=1", "the sink always waits for every in-sync replica"),
  ])
  func `what would not start, or would pass for want of a model, is refused`(
    setting: String, complaint: String
  ) throws {
    let result = try workbench.orrery("run flink.json5?\(setting) --seed 1")
    #expect(result.code == 65 && result.errors.contains(complaint))
  }
}
