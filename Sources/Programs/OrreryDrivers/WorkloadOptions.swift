package import Determinism
import PropertyCheckers
package import ProtocolKit
package import Scenarios
import Simulation
package import SystemKit
package import Text

/// The section `clients`: a workload, with the defaults of Maelstrom's flags.
package struct WorkloadOptions: ValidatedConfiguration {
  package enum Name: String, CaseIterable {
    case echo
    case uniqueIDs = "unique-ids"
    case broadcast
    case growOnlySet = "g-set"
    case growOnlyCounter = "g-counter"
    case counter = "pn-counter"
    case register = "lin-kv"
    case kafka
    case listAppend = "txn-list-append"
    case readWriteRegister = "txn-rw-register"
    /// Those that only the drivers of real servers have.
    case durableSet = "set"
    case watch, queue, bank, lock, jobs, topic

    package static let ofMaelstrom: [Name] = allCases.prefix { $0 != .durableSet }

    /// Whether clients read once more after the cluster has recovered.
    package var hasFinalPhase: Bool {
      [
        .broadcast, .growOnlySet, .growOnlyCounter, .counter, .kafka, .durableSet, .watch, .queue,
        .topic,
      ].contains(self)
    }

    /// Whether a driver holds what a copy of it cannot share: a lock, a consumer's position or a transaction.
    package var hasSession: Bool { [.lock, .kafka, .topic].contains(self) }

    /// Whether drivers work through the quiet phase, and then read every key that they have written.
    package var hasSweep: Bool { self == .register || self == .listAppend }

    /// Whether the final reads of drivers go to every server, also to one without a client.
    package var readsEveryServer: Bool { hasSweep || self == .durableSet }

    var isTransactional: Bool { self == .listAppend || self == .readWriteRegister }
  }

  /// Whether drivers keep their `rate`, or have it only around faults and recoveries.
  package enum Pacing: String, CaseIterable {
    case steady, bursts
    /// As `steady`, until nothing has changed for half a minute.
    case tapering
  }

  /// For how long final operations may begin.
  package static let finalTime: Nanoseconds = .seconds(10)

  package var workload: Name
  /// Maelstrom's concurrency.
  package var count: Int = 1
  /// So many operations begin in each span `per`, on average.
  var rate: Int = 5
  var per: Nanoseconds = .seconds(1)
  package var pacing: Pacing = .steady
  package var timeout: Nanoseconds
  package var recovery: Nanoseconds = .seconds(10)
  var availability: Ratio?
  package var topology: Topology = .grid
  var consistencyModels: [IsolationLevel] = [.strictSerializable]
  var keyCount: Int = 10
  var maxTransactionLength: Int = 4
  var maxWritesPerKey: Int = 16
  /// Whether a stale read of `set` is a violation.
  var isLinearizable: Bool = false
  /// Whether the drivers of `lin-kv` get `cas` requests.
  var hasCompareAndSet: Bool = true
  /// The bounds of `padding`, if the scenario gives them.
  var valueBytes: ClosedRange<Int>?
  private(set) var isOfDrivers: Bool = false
  /// How long a client works while it holds the lock or has a transaction open, or a job takes, at most.
  package var work: Nanoseconds = .milliseconds(500)
  /// Whether the resource behind the lock refuses a stale fencing token.
  var isFenced: Bool = false
  /// The longest delay of a job.
  package var delay: Nanoseconds = .zero
  /// How long after the heal, or after it may run, a job must be done.
  package var deadline: Nanoseconds = .seconds(30)
  /// What replaces the deadline for a job's own wait, once the cluster has had that to recover.
  package var maxWait: Nanoseconds?
  /// When the faults heal; only the judge of jobs asks.
  package var heal: Nanoseconds = .zero
  /// Nil unless Orrery's own driver performs the operations.
  package var http: HTTPMapping?
  package var topic: TopicOptions = TopicOptions()

  package init(of scenario: Scenario) throws(ScenarioError) {
    var section = try scenario.clients.peek()
    let value: StrictValue = try section.required("workload")
    _ = try value.choice(of: "workload", among: Name.ofMaelstrom.map(\.rawValue))
    workload = try value.choice(of: "workload")
    timeout = .seconds(workload == .register ? 1 : 5)
    var options = self
    try scenario.clients.object { (section) throws(ScenarioError) in
      _ = try (section.required("workload"), section.required("count", example: "5"))
      try section.read(Self.known(to: options.workload), into: &options)
    }
    self = options
  }

  /// The defaults for drivers of real servers.
  package init(ofDrivers workload: Name) {
    (self.workload, rate, timeout) = (workload, workload == .jobs ? 2 : 20, .seconds(5))
    isOfDrivers = true
    if workload == .topic { work = TopicOptions.work }
  }

  /// The mean time between two operations; nil if there are none.
  package var interval: Nanoseconds? { rate == 0 ? nil : per / Int64(rate) }

  /// How long after the heal clients must go on, so that some jobs are held to `max_wait`.
  ///
  /// That is the deadline and about ten more submissions, for which a slow rate gets at most a minute.
  package var probingTime: Nanoseconds {
    maxWait == nil ? .zero : deadline + min(interval ?? .zero, .seconds(6)) * 10
  }

  package var complaint: ConfigurationComplaint? {
    guard interval ?? .seconds(1) < .microseconds(1) else { return nil }
    return ConfigurationComplaint("rate", text: "must not exceed a million operations a second")
  }

  /// How long after the time limit the last operation may end; a poll and its commit are two requests.
  package var windDown: Nanoseconds {
    let operation = timeout * (workload == .kafka ? 2 : 1)
    guard workload.hasFinalPhase else { return operation }
    return operation * 2 + recovery + (workload == .kafka ? Self.finalTime : .zero)
  }

  package func makeWorkload(nodeCount: Int) -> any Workload {
    switch workload {
    case .register where isOfDrivers:
      DriverRegisterWorkload(
        nodeCount: nodeCount, workerCount: count,
        compares: hasCompareAndSet && http?.hasCompareAndSet != false)
    case .echo: EchoWorkload()
    case .uniqueIDs: UniqueIDWorkload()
    case .broadcast: SetWorkload.broadcast
    case .growOnlySet: SetWorkload.growOnly
    case .growOnlyCounter: CounterWorkload(deltas: 0..<5)
    case .counter: CounterWorkload(deltas: -5..<5)
    case .register: RegisterWorkload(nodeCount: nodeCount, workerCount: count)
    case .kafka: KafkaWorkload(self)
    case .listAppend: TransactionWorkload(writing: "append", options: self)
    case .readWriteRegister: TransactionWorkload(writing: "w", options: self)
    case .durableSet: DriverSetWorkload()
    case .watch: SetWorkload.watched
    case .queue: QueueWorkload()
    case .bank: BankWorkload()
    case .lock: LockWorkload(self)
    case .jobs: JobsWorkload(self)
    case .topic: TopicWorkload(self)
    }
  }

  /// The keys that mean something to a workload.
  package static func known(to workload: Name) -> [ConfigurationOption<WorkloadOptions>] {
    var options: [ConfigurationOption<WorkloadOptions>] = [
      .integer("count", \.count, in: 1...1_024), .integer("rate", \.rate, in: 0...1_000_000_000),
      Self.span("per", \.per), Self.span("timeout", \.timeout),
      ConfigurationOption("availability") { (value, options) throws(ScenarioError) in
        options.availability = try value.share()
      },
    ]
    if workload.hasFinalPhase { options.append(Self.span("recovery", \.recovery)) }
    if workload == .lock { options += [Self.span("work", \.work), .flag("fencing", \.isFenced)] }
    if workload == .jobs { options += Self.ofJobs }
    if workload == .topic { options += TopicOptions.known }
    if workload == .durableSet { options.append(.flag("linearizable", \.isLinearizable)) }
    if workload == .broadcast { options.append(.choice("topology", \.topology)) }
    if workload.isTransactional || workload == .kafka {
      options.append(.integer("key_count", \.keyCount, in: 1...10_000))
      options.append(.integer("max_writes_per_key", \.maxWritesPerKey, in: 1...1_000_000_000))
    }
    guard workload.isTransactional else { return options }
    return options + [
      .integer("max_txn_length", \.maxTransactionLength, in: 1...1_000), Self.models,
    ]
  }

  /// The keys that only the drivers of real servers have.
  package static func knownToDrivers(of workload: Name) -> [ConfigurationOption<WorkloadOptions>] {
    [ValueSizes.option] + (workload == .register ? [.flag("cas", \.hasCompareAndSet)] : [])
  }

  /// A positive span that a run can last.
  private static func span(
    _ name: String, _ path: any WritableKeyPath<WorkloadOptions, Nanoseconds> & Sendable
  ) -> ConfigurationOption<WorkloadOptions> {
    ConfigurationOption(name) { (value, options) throws(ScenarioError) in
      options[keyPath: path] = try value.duration()
      guard options[keyPath: path] > .zero else {
        throw value.failure("\(name) must be greater than zero")
      }
    } written: {
      .duration($0[keyPath: path])
    }
  }

  private static var ofJobs: [ConfigurationOption<WorkloadOptions>] {
    [
      ConfigurationOption("work") { (value, options) throws(ScenarioError) in
        options.work = try value.duration()
      } written: {
        .duration($0.work)
      },
      ConfigurationOption("delay") { (value, options) throws(ScenarioError) in
        options.delay = try value.duration()
      } written: {
        .duration($0.delay)
      },
      Self.span("deadline", \.deadline),
      ConfigurationOption("max_wait") { (value, options) throws(ScenarioError) in
        options.maxWait = try value.duration()
        guard options.maxWait == .zero else { return }
        throw value.failure("max_wait must be greater than zero")
      },
    ]
  }

  private static var models: ConfigurationOption<WorkloadOptions> {
    ConfigurationOption("consistency_models") { (value, options) throws(ScenarioError) in
      let names = IsolationLevel.allCases.map(\.rawValue) + IsolationLevel.aliases.map(\.name)
      options.consistencyModels = try value.list { (model) throws(ScenarioError) in
        IsolationLevel(named: try model.choice(of: "level", among: names))
      }.compactMap(\.self)
      guard options.consistencyModels.isEmpty else { return }
      throw value.failure(
        "consistency_models must name a level", hint: #"such as ["serializable"]"#)
    } written: {
      .list($0.consistencyModels.map { .text($0.rawValue) })
    }
  }
}
