/// `SCENARIO@SEED` and `SCENARIO --replay SEED`, which every verb that takes a scenario or a run understands.
extension ParsedArguments {
  /// The options that choose a campaign's seeds, and so contradict the request for one particular run.
  private static let seedOptions: [String] = [
    OptionName.seed.text, OptionName.seeds.text, OptionName.seedFrom.text, OptionName.runs.text,
  ]

  /// The arguments with each seed where the verb reads it.
  ///
  /// A verb that takes a run gets `SCENARIO@SEED`. One that takes a scenario gets `--seeds N..N` if it makes
  /// many runs, since its `--seed` only derives theirs, and otherwise `--seed N`. `isScenario` says whether a
  /// word names a file as it stands, with an `@` in its name.
  func withSeedsInPlace(isScenario: (String) -> Bool) throws(UsageError) -> ParsedArguments {
    guard command.takes(.seed) else { return self }
    let replayed: UInt64? = try replayedSeed()
    var changed: ParsedArguments = self
    var named: [RunReference] = []
    var hasUnseeded: Bool = false
    for (index, value) in positionals.enumerated() {
      switch (command.positionals[min(index, command.positionals.count - 1)].kind, value) {
      case (.runReference, .text(let word)):
        guard let seed = replayed ?? self[.seed] else { continue }
        changed.positionals[index] = .runReference(RunReference(scenario: word, seed: seed))
      case (.runReference, .runReference): try refuseOtherSeeds()
      case (.scenario, .runReference(let run)):
        changed.positionals[index] = .text(run.scenario)
        named.append(run)
      case (.scenario, .text(let word)):
        guard let run = try? RunReference(word), !isScenario(word) else {
          hasUnseeded = true
          continue
        }
        changed.positionals[index] = .text(run.scenario)
        named.append(run)
      default: continue
      }
    }
    guard let run = named.first else { return replayed.map(changed.limited) ?? changed }
    try refuseOtherSeeds()
    guard !hasUnseeded,
      named.allSatisfy({ $0.seed == run.seed })
    else {
      throw UsageError(
        "all scenarios of a campaign have the same seeds", hint: "name them with --seeds A..B",
        verb: command.name)
    }
    return changed.limited(to: run.seed)
  }

  /// Returns the seed of `--replay`, or nil if that is not given or if the verb is `test`, which reads it itself.
  private func replayedSeed() throws(UsageError) -> UInt64? {
    guard command.takes(.replay), command.name != CommandSpecification.test.name,
      let seed = self[.replay]
    else { return nil }
    try refuse(Self.seedOptions + [FlagName.balance.rawValue], beside: "--replay")
    return seed
  }

  /// Returns the arguments with the option that makes the verb run only this seed.
  private func limited(to seed: UInt64) -> ParsedArguments {
    var changed: ParsedArguments = self
    if command.takes(.seeds) {
      changed.values[OptionName.seeds.text] = .seedRange(seed...seed)
    } else {
      changed.values[OptionName.seed.text] = .unsigned(seed)
    }
    return changed
  }

  private func refuseOtherSeeds() throws(UsageError) {
    try refuse(Self.seedOptions + [OptionName.replay.text], beside: "SCENARIO@SEED")
  }

  private func refuse(_ rivals: [String], beside given: String) throws(UsageError) {
    guard let rival = givenOptions.first(where: rivals.contains) else { return }
    throw UsageError(
      "\(given) and --\(rival) exclude each other", hint: "omit one of them", verb: command.name)
  }
}

extension CommandSpecification {
  /// Whether the verb declares an option.
  func takes<Value>(_ option: OptionName<Value>) -> Bool {
    options.contains { $0.name == option.text }
  }
}

extension OptionSpecification {
  /// `--replay SEED`, for the verbs that take a scenario or a run.
  static let replay: OptionSpecification = .value(
    .replay, "SEED", .seed, help: "Use the run with this seed, as SCENARIO@SEED does.")

  /// `--seed N` on a verb that takes a single run, where it means the same as `--replay`.
  ///
  /// The commands read the seed from this option, however the user has given it.
  static let seedOfRun: OptionSpecification = value(.seed, "N", .seed, help: replay.help)
    .superseded(by: .replay)
}
