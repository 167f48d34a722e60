import Terminal
import Exploration
import OrreryLinux
import OrreryPlatform
import Reporting

/// The runs behind the findings of campaigns, kept where those were made: `F-…` names one like `SCENARIO@SEED`.
struct KeptFindings {
  private static var path: String { StateFolder.path(of: "findings.json") }
  private static let role = "the index of findings"

  /// The latest run of each signature.
  private var runs: [String: String]

  /// Reads what is kept here; a file without a schema has the first version.
  init() throws(CommandFailure) {
    let data = FileManager.default.contents(atPath: Self.path) ?? Data()
    FileClaims.noteReading(Self.path, as: Self.role)
    try ResultsSchema.refuseUnknown(in: data, at: Self.path, line: 1)
    runs = (try? JSONDecoder().decode([String: String].self, from: data)) ?? [:]
  }

  /// Every signature with its run, in alphabetical order.
  var all: [(key: String, value: String)] { runs.sorted(by: <) }

  /// Adds what a campaign found; a folder in which nothing can be written keeps nothing.
  mutating func add(_ result: CampaignResult, of header: CampaignHeader) {
    guard !result.groups.isEmpty else { return }
    for group in result.groups where group.example.knownSeed != nil {
      runs[group.example.signature] = header.example(of: group).description
    }
    try? OutputFile.write(StableJSON.line(runs) + "\n", to: Self.path, as: Self.role)
  }

  /// The run that an argument of a command names by what it shows; other arguments are as they were.
  static func run(_ argument: ParsedValue) throws(CommandFailure) -> ParsedValue {
    guard case .finding(let signature) = argument else { return argument }
    guard let run = try KeptFindings().runs[signature].flatMap({ try? RunReference($0) }) else {
      throw CommandFailure(
        badInput: "\(Program.name): no campaign in this folder has found \(signature)\n"
          + "  \(Program.name) fuzz keeps what it finds in \(path)\n")
    }
    return .runReference(run)
  }
}

extension Finding {
  /// The reference of its scenario under which it comes first in its run.
  func focusing(_ reference: String) -> String {
    guard isFurther == true else { return reference }
    let plain: String = Finding.withoutFocus(reference)
    return plain + (plain.contains("?") ? "&" : "?") + Finding.focus + signature
  }
}
