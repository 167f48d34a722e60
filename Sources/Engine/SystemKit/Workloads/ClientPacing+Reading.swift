import Determinism
public import ProtocolKit
import Scenarios
import Simulation
import Text
import Workloads

/// The keys of `clients` that set the pace; they mean the same in every workload that has them.
extension ClientPacing {
  fileprivate typealias Option = ConfigurationOption<ClientPacing>

  fileprivate static let rateOption: Option = .integer("rate", \.rate, in: 0...100_000)
  fileprivate static let backoffOption: Option = pause("timeout_backoff", \.backoff)
  fileprivate static let maxOption: Option = pause("timeout_backoff_max", \.backoffMax)
  fileprivate static let jitterOption: Option = .flag("timeout_backoff_jitter", \.hasJitter)
  fileprivate static let backoffOptions: [Option] = [backoffOption, maxOption, jitterOption]
  fileprivate static let budgetOption: Option = Option("retry_budget") {
    (value, pacing) throws(ScenarioError) in
    pacing.budget = try value.unlessUnlimited?.ratio()
  }

  fileprivate static let options: [Option] = [rateOption] + backoffOptions + [budgetOption]

  /// The names of those keys.
  static let keys: [String] = options.map(\.name)

  /// With a rate, the usual few sequential users would turn most arrivals away.
  ///
  /// Their three keys would also leave a checker with hundreds of concurrent writes to each.
  static let openLoopDefaults: (concurrency: Int, operations: Int, keys: UInt64) = (
    64, 100_000, 100
  )

  private static func pause(
    _ name: String, _ path: any WritableKeyPath<ClientPacing, Nanoseconds> & Sendable
  ) -> Option {
    Option(name) { (value, pacing) throws(ScenarioError) in
      pacing[keyPath: path] = try value.duration()
    } written: {
      .duration($0[keyPath: path])
    }
  }
}

extension ConfigurationOption {
  /// `rate`, for clients that call `Effects.awaitNextOperation`; the simulator takes the value.
  public static var rate: Self { checking(ClientPacing.rateOption) }

  /// `timeout_backoff`, for clients that call `Effects.awaitAnswer`; the simulator takes the value.
  public static var timeoutBackoff: Self { checking(ClientPacing.backoffOption) }

  /// `timeout_backoff_max`, likewise.
  public static var timeoutBackoffMax: Self { checking(ClientPacing.maxOption) }

  /// `timeout_backoff_jitter`, likewise.
  public static var timeoutBackoffJitter: Self { checking(ClientPacing.jitterOption) }

  /// `retry_budget`, likewise.
  public static var retryBudget: Self { checking(ClientPacing.budgetOption) }

  /// All keys of the pace, for clients that need to know the values themselves.
  ///
  /// A rate calls `opening`, which changes defaults; so list these before the options that it changes.
  public static func pacing(
    _ path: any WritableKeyPath<Configuration, ClientPacing> & Sendable,
    opening: @escaping @Sendable (inout Configuration) -> Void = { _ in }
  ) -> [Self] {
    ClientPacing.options.map { option in
      Self(option.name) { (value, configuration) throws(ScenarioError) in
        let rate: Int = configuration[keyPath: path].rate
        try option.read(value, &configuration[keyPath: path])
        if configuration[keyPath: path].rate > rate { opening(&configuration) }
      } written: {
        option.written($0[keyPath: path])
      }
      .withoutExtremes()
    }
  }

  private static func checking(_ option: ClientPacing.Option) -> Self {
    Self(option.name) { (value, _) throws(ScenarioError) in
      var pacing: ClientPacing = ClientPacing()
      try option.read(value, &pacing)
    } written: { _ in
      option.written(ClientPacing())
    }
    .withoutExtremes()
  }
}

extension Scenario {
  /// The capacities and the pace, once the workload has accepted the section about clients.
  func loadConfiguration() throws(ScenarioError) -> LoadConfiguration {
    var load: LoadConfiguration = LoadConfiguration()
    load.capacities = world.capacities
    let kinds: [FaultKind] =
      profile.entries.map(\.parameters.kind) + script.entries.map(\.fault.kind)
    if let spike = kinds.first(where: { $0.has(.addsLoad) }), arrivalRate == nil {
      throw clients.failure(
        "the fault \(spike) needs simulated clients with a rate",
        hint: "set clients.rate in a workload that has it; see docs/guides/data-loss.md")
    }
    guard !system.isOfServers, !system.isMaelstrom else {
      guard hasCapacity else { return load }
      throw system.protocolValue.failure(
        "external programs cannot be given a capacity", hint: "remove the section capacity")
    }
    var section: StrictObject = try clients.peek()
    for option in ClientPacing.options {
      // A user's own workload may have a key of that name in another form.
      if let value = section.optional(option.name) { try? option.read(value, &load.pacing) }
    }
    let asksToTheEnd: Bool = [KeyValueWorkload.name, DatabaseWorkload.name].contains(workloadName)
    if !asksToTheEnd, hasCapacity || load.pacing.isUsed { load.steadyUntil = changesEnd }
    return load
  }

  /// Says so if an error is about a key of the pace that this workload does not have.
  func explainingPace(_ error: ScenarioError) -> ScenarioError {
    guard !system.isOfServers, error.allowedKeys.contains("workload"), let key = error.unknownKey,
      ClientPacing.keys.contains(key), var section = try? clients.peek(),
      let value = section.optional(key)
    else { return error }
    let own: [String] = ClientPacing.keys.filter(error.allowedKeys.contains)
    return value.failure(
      "the clients of the workload \"\(workloadName)\" cannot have \(key)",
      hint: (own.isEmpty ? "" : "they have \(own.joined(separator: ", ")); ")
        + "docs/guides/data-loss.md lists the workloads that can")
  }
}
