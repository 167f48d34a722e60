/// The rules for the options that name output files: `--output` and `--results`.
extension ParsedArguments {
  /// The endings of the data formats that Orrery writes through other options than `--output`.
  private static let dataSuffixes: [String] = [".json", ".jsonl", ".edn", ".xml", ".sarif"]

  /// Refuses to write an HTML page to a file whose name promises data, as in `fuzz --output found.jsonl`.
  ///
  /// The page would replace the file, which may hold the results of an earlier campaign. Verbs that had
  /// `--output` in an earlier release accept any name, as they did then.
  func refusePageNamedLikeData() throws(UsageError) {
    guard command.options.contains(where: { $0.formerName == OptionSpecification.formerPageName }),
      let path = self[.output], let suffix = Self.dataSuffixes.first(where: path.hasSuffix)
    else { return }
    let alternative: String = command.takes(.results) ? ", or use --results for JSON records" : ""
    throw UsageError(
      "--output writes an HTML page, not a \(suffix) file",
      hint: "name a .html file\(alternative)", verb: command.name)
  }

  /// Returns the arguments with `--results DIR/` moved to the hidden option `--out`, where `fuzz` reads a folder.
  func withResultsFolderInPlace() -> ParsedArguments {
    guard command.takes(.out), self[.out] == nil, let path = self[.results], path.hasSuffix("/")
    else { return self }
    var changed: ParsedArguments = self
    changed.values[OptionName.results.text] = nil
    changed.values[OptionName.out.text] = .text(path == "/" ? path : String(path.dropLast()))
    return changed
  }
}

extension OptionSpecification {
  /// What earlier releases called `--output` on the verbs for which an HTML page is optional.
  fileprivate static let formerPageName: String = "page"

  /// Returns `--output FILE` for a verb that writes an HTML page on request.
  static func page(help: String) -> OptionSpecification {
    output(.output, letter: "o", .page, help: help).formerly(formerPageName)
  }
}
