import Testing

/// All errors of a scenario at once, and the short names of overrides.
@Suite struct ScenarioErrorListTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// The first line of each error that a command reports, without `error:`.
  private func errors(_ line: String) throws -> [String] {
    let result = try workbench.orrery(line)
    #expect(result.code == 65 && result.output.isEmpty)
    return result.errors.split(separator: "\n").filter { $0.contains(": error: ") }
      .map { String($0.replacing(": error: ", with: ": ")) }
  }

  /// The messages about a file of the log broker with some sections replaced.
  private func messages(
    roles: String = "broker: 3, controller: 1", options: String = "",
    phases: String = #"chaos: "9s", quiet: "1s""#, rest: String = ""
  ) throws -> [String] {
    try workbench.write(
      """
      { orrery: 1, name: "s", summary: "S.",
        system: { protocol: "log-broker", roles: { \(roles) }, options: { \(options) } },
        clients: { workload: "log" }, phases: { \(phases) },
        \(rest) }
      """, to: "s.json5")
    return try errors("run s.json5").map { String($0.drop { $0 != " " }.dropFirst()) }
  }

  @Test(.needsAllFamilies) func `a newcomer's scenario for Kafka gets all its errors at once`()
    throws
  {
    try workbench.write(
      """
      {
        orrery: 1, name: "k", summary: "Kafka.",
        system: {
          protocol: "kafka", roles: { broker: 3 },
          options: { "consumers.commit": "auto", min_insync_replicas: 2 },
        },
        clients: { workload: "producer", acks: "all", idempotence: true },
        faults: { crash: { every: "1s", lasts: "500ms" } },
        phases: { chaos: "3s", quiet: "3s" },
      }
      """, to: "k.json5")
    #expect(
      try errors("run k.json5") == [
        #"k.json5:4:15: unknown protocol "kafka""#, #"k.json5:4:31: missing role "controller""#,
        #"k.json5:5:16: unknown key "consumers.commit""#,
        #"k.json5:7:24: unknown workload "producer""#,
        "k.json5:7:62: idempotence must be text, not a boolean",
        "k.json5:8:42: lasts must be a list, not text",
      ])
    let text = try workbench.orrery("run k.json5").errors
    for advice in [
      "\"log-broker\"?", "new scenario kafka", "consumers: { commit:", "\n6 errors.\n",
    ] {
      #expect(text.contains(advice), "\(advice)")
    }
  }

  @Test(.needsAllFamilies) func `every unknown key shows, and so do errors below a misspelt one`()
    throws
  {
    let found = try messages(options: "red: 1, green: 2, partitons: 99, blue: 3")
    #expect(
      found == [
        #"unknown key "red""#, #"unknown key "green""#, #"unknown key "partitons""#,
        "partitions must lie between 1 and 64", #"unknown key "blue""#,
      ])
  }

  @Test(.needsAllFamilies) func `an error that depends on a guess is not reported`() throws {
    let script = #"faults: { script: [{ at: "5s", for: "1s", do: "crash", node: "n1" }] }"#
    #expect(try messages(phases: #"chaos: 9, quiet: "1s""#, rest: script).count == 1)
    let delay = #"network: { delay: { kind: "gaussian", median: "1ms", sigma_percent: 50 } }"#
    #expect(try messages(rest: delay).count == 1)
    let disk = #"disk: { sync: "1ms", model: "blocks" }, faults: { "bit-rot": { every: "1s" } }"#
    #expect(try messages(rest: disk).count == 1)
    #expect(
      try messages(roles: "broker: 1, controller: 1", options: "replication_factor: \"1\"").count
        == 1)
    #expect(
      try messages(roles: "brokers: 3, controller: 1", rest: "faults: { victims: \"brokers\" }")
        .count == 1)
    #expect(try messages(rest: "acks: 1") == [#"unknown key "acks""#])
  }

  @Test(.needsAllFamilies) func `missing quotes and commas join the list`() throws {
    let faults = "faults: { power-loss: { every: 1s\n lasts: [\"1ms\", \"2ms\"], foo: 1 } }"
    #expect(try messages(options: "flush: in-background", rest: faults).count == 5)
  }

  @Test(.needsAllFamilies) func `a product's settings join the list, also from its own file`()
    throws
  {
    try workbench.write("num.partitions=x\nmin.insync.replicas=y\n", to: "a.properties")
    let settings = #"settings: { kafka: { files: "a.properties" }, "kafka-producer": { acks: 7 } }"#
    #expect(
      try messages(options: "foo: 1", rest: settings).sorted() == [
        #"acks cannot be "7""#, "min.insync.replicas must be a whole number",
        "num.partitions must be a whole number", #"unknown key "foo""#,
      ])
  }

  @Test(.needsAllFamilies) func `the list ends after twenty errors`() throws {
    #expect(try messages(options: (1...50).map { "k\($0): 1" }.joined(separator: ",")).count == 20)
    #expect(
      try workbench.orrery("run s.json5").errors.hasSuffix(
        "20 errors, and more that are not shown.\n"))
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      ("raft/steady", "election_timeout=200ms", "system.options."),
      ("raft/steady", "chaos=90ms", "phases."),
      ("raft/steady", "server=5", "system.roles."),
      ("log-broker/promises", "partitions=3", "system.options."),
      ("log-broker/consumers-steady", "consumers.reset=latest", "system.options."),
    ])
  func `a short name stands for the one path that ends in it`(
    scenario: String, override: String, section: String
  ) throws {
    let run = { (override: String) in
      try workbench.orrery("run \(scenario)?limits.events=300&\(override) --json").output
    }
    let short = try run(override)
    #expect(short.contains(section + override))
    #expect(try short == run(section + override))
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      ("timeout=1s", "override:1:1:", "system.options.consumers.timeout, clients.timeout"),
      ("partitons=3", "override:1:1:", #"did you mean "partitions"?"#),
      ("election_timeout=1s", "override:1:1:", "system.options.controller_election_timeout"),
      ("partitions=99", "override:1:12:", "1 | partitions=99"),
      ("phases.choas=1s", "override:1:8:", #"did you mean "chaos"?"#),
      ("clients.partitions=3", "override:1:9:", "partitions is a key of system.options"),
      ("network={los:0.1}", "override:1:10:", #"did you mean "loss"?"#),
      ("chaos=1s&replication_factor=1", "override:1:1:", "1 | replication_factor=1"),
      ("red=1&clients.green=2", "override:1:1:", "2 errors."),
      ("protocol=kafka&chaos=1s", "override:1:10:", #"did you mean "log-broker"?"#),
    ])
  func `an error points at the override`(overrides: String, place: String, advice: String) throws {
    let result = try workbench.orrery("run log-broker/promises?\(overrides)")
    #expect(result.code == 65)
    #expect(result.errors.hasPrefix(place) && result.errors.contains(advice), "\(result.errors)")
  }
}
