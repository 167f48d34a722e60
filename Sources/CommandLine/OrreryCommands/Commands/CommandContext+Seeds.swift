import Terminal

extension CommandContext {
  /// The scenarios that the words of a subcommand name, and their one seed: `SCENARIO@SEED` or `--seed`.
  func scenarios(withSeedIn words: [String]) throws(CommandFailure) -> ([String], seed: UInt64?) {
    let runs: [RunReference?] = words.map {
      product.path(ofScenario: $0) != nil ? nil : try? RunReference($0)
    }
    guard let seed = runs.compactMap(\.self).first?.seed else { return (words, arguments[.seed]) }
    guard arguments[.seed] == nil else {
      throw CommandFailure("\(verb): SCENARIO@SEED and --seed exclude each other\n", code: .usage)
    }
    guard runs.allSatisfy({ $0?.seed == seed }) else {
      throw CommandFailure(
        "\(verb): all scenarios have the same seed\n  name it once, with --seed N\n", code: .usage)
    }
    return (runs.compactMap { $0?.scenario }, seed)
  }
}
