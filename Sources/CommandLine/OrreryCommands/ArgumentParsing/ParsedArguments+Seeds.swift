/// `SCENARIO@SEED` and `SCENARIO --seed N`, which every verb that takes a scenario or a run understands.
extension ParsedArguments {
  /// The arguments with each seed where the verb reads it.
  ///
  /// A verb that takes a run gets `SCENARIO@SEED`. One that takes a scenario gets `--seeds N..N` if it makes
  /// many runs, since its `--seed` only derives theirs, and otherwise `--seed N`. `isScenario` says whether a
  /// word names a file as it stands, with an `@` in its name.
  func withSeedsInPlace(isScenario: (String) -> Bool) throws(UsageError) -> ParsedArguments {
    guard command.takes(.seed) else { return self }
    var changed: ParsedArguments = self
    var named: [RunReference] = []
    var hasUnseeded: Bool = false
    for (place, value) in positionals.enumerated() {
      switch (command.positionals[min(place, command.positionals.count - 1)].kind, value) {
      case (.runReference, .text(let word)):
        guard let seed = self[.seed] else { continue }
        changed.positionals[place] = .runReference(RunReference(scenario: word, seed: seed))
      case (.runReference, .runReference(let run)): try refuseOtherSeeds(beside: run)
      case (.scenario, .runReference(let run)):
        changed.positionals[place] = .text(run.scenario)
        named.append(run)
      case (.scenario, .text(let word)):
        guard let run = try? RunReference(word), !isScenario(word) else {
          hasUnseeded = true
          continue
        }
        changed.positionals[place] = .text(run.scenario)
        named.append(run)
      default: continue
      }
    }
    guard let run = named.first else { return changed }
    try refuseOtherSeeds(beside: run)
    guard !hasUnseeded,
      named.allSatisfy({ $0.seed == run.seed })
    else {
      throw UsageError(
        "all scenarios of a campaign have the same seeds", hint: "name them with --seeds A..B",
        verb: command.name)
    }
    if command.takes(.seeds) {
      changed.values[OptionName.seeds.text] = .seedRange(run.seed...run.seed)
    } else {
      changed.values[OptionName.seed.text] = .unsigned(run.seed)
    }
    return changed
  }

  private func refuseOtherSeeds(beside run: RunReference) throws(UsageError) {
    let rivals: [String] = [
      OptionName.seed.text, OptionName.seeds.text, OptionName.seedFrom.text, OptionName.runs.text,
    ]
    guard let rival = givenOptions.first(where: rivals.contains) else { return }
    throw UsageError(
      "SCENARIO@SEED and --\(rival) exclude each other", hint: "omit one of them",
      verb: command.name)
  }
}

extension CommandSpecification {
  /// Whether it declares an option.
  func takes<Value>(_ option: OptionName<Value>) -> Bool {
    options.contains { $0.name == option.text }
  }
}

extension OptionSpecification {
  /// For verbs that take a run.
  static let seedOfRun: OptionSpecification = .value(
    .seed, "N", .seed, help: "The seed of a scenario that is named without @SEED.")
}
