/// The rule for the name of an HTML page.
extension ParsedArguments {
  /// The endings of the data formats that Orrery writes through other options than `--output`.
  private static let dataSuffixes: [String] = [".json", ".jsonl", ".edn", ".xml", ".sarif"]

  /// Refuses to write an HTML page to a file whose name promises data, as in `fuzz --output found.jsonl`.
  func refusePageNamedLikeData() throws(UsageError) {
    guard
      command.options.contains(where: {
        $0.name == OptionName.output.text && $0.outputKind == .page
      }),
      let path = self[.output], let suffix = Self.dataSuffixes.first(where: path.hasSuffix)
    else { return }
    let alternative: String = command.takes(.results) ? ", or use --results for JSON records" : ""
    throw UsageError(
      "--output writes an HTML page, not a \(suffix) file",
      hint: "name a .html file\(alternative)", verb: command.name)
  }
}

extension OptionSpecification {
  /// Returns `--output FILE` for a verb that writes an HTML page on request.
  static func page(help: String) -> OptionSpecification {
    output(.output, letter: "o", .page, help: help)
  }
}
