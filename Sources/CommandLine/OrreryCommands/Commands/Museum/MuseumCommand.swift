import OrreryLinux
import OrreryPlatform
import Reporting
import Terminal
import Text

/// `orrery museum`: beliefs about distributed systems, each with a guess, a failure and a remedy.
struct MuseumCommand {
  let context: CommandContext

  private var folder: String { "\(context.product.folder)/museum" }

  func run() throws(CommandFailure) -> ExitCode {
    let exhibits = try exhibits()
    guard let wish = context.arguments.words.first else { return list(exhibits) }
    if let exhibit = exhibits.first(where: { $0.name == wish || $0.number == Int(wish) }) {
      try context.requirePeople(for: "an exhibit")
      return try MuseumTour(exhibit, in: context).run()
    }
    let onPath = exhibits.filter { $0.paths.contains(wish) }
    guard onPath.isEmpty else { return list(onPath) }
    let names = exhibits.flatMap { [$0.name] + $0.paths }
    let hint =
      Suggestion.hint(for: wish, among: names) ?? "\(Program.name) museum lists all exhibits"
    throw CommandFailure(
      "\(Program.name) museum: no exhibit \"\(wish)\"\n  \(hint)\n", code: .usage)
  }

  private func exhibits() throws(CommandFailure) -> [Exhibit] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    var exhibits: [Exhibit] = []
    for file in names.sorted() where file.hasSuffix(".md") && file != "README.md" {
      let text = String(decoding: try ScenarioFile.read("\(folder)/\(file)"), as: UTF8.self)
      guard let exhibit = Exhibit(text, name: String(file.dropLast(3))) else {
        throw CommandFailure(
          badInput: "\(folder)/\(file): error: this is not the page of an exhibit\n"
            + "  \(folder)/README.md says what belongs to one\n")
      }
      exhibits.append(exhibit)
    }
    guard !exhibits.isEmpty else {
      throw CommandFailure(badInput: "\(Program.name): there is no museum in \(folder)/\n")
    }
    return exhibits
  }

  private func list(_ exhibits: [Exhibit]) -> ExitCode {
    let seen = MuseumVisits().seen
    if context.options.wantsJSON {
      context.print(
        StableJSON.line(exhibits.map { ["name": $0.name, "title": $0.title, "place": $0.place] }))
    } else if context.options.wantsPlain {
      for exhibit in exhibits { context.print("\(exhibit.name)\t\(exhibit.title)") }
    } else {
      let rows = exhibits.map {
        [seen.contains($0.name) ? "seen" : "", $0.title, $0.paths.joined(separator: ", ")]
      }
      for line in TextLayout.columns(rows) { context.print(line) }
    }
    if let next = exhibits.first(where: { !seen.contains($0.name) }) {
      context.hint("\nNext: \(Program.name) museum \(next.number)")
    }
    return .clean
  }
}

/// Which exhibits somebody has seen to the end, kept where the museum was visited.
struct MuseumVisits {
  private static var path: String { StateFolder.path(of: "museum.json") }

  /// The names of the exhibits.
  var seen: Set<String> {
    let data = FileManager.default.contents(atPath: Self.path) ?? Data()
    return (try? JSONDecoder().decode(Set<String>.self, from: data)) ?? []
  }

  /// Adds one.
  func add(_ exhibit: Exhibit) throws(CommandFailure) {
    try OutputFile.write(StableJSON.line(seen.union([exhibit.name]).sorted()) + "\n", to: Self.path)
  }
}
