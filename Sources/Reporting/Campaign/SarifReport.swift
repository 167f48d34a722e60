public import Exploration

/// What a campaign found in SARIF 2.1.0, which code-scanning services show beside the code.
///
/// Each property is a rule and each signature a result, at the beginning of the scenario's file.
public struct SarifReport: Encodable {
  /// A text by itself, as the format has it.
  struct Text: Encodable { let text: String }

  struct Rule: Encodable {
    let id: String
    let shortDescription: Text
  }

  struct Driver: Encodable {
    let name: String
    let rules: [Rule]
  }

  struct Tool: Encodable { let driver: Driver }

  struct Artifact: Encodable { let uri: String }

  struct Region: Encodable { let startLine: Int }

  struct PhysicalLocation: Encodable {
    let artifactLocation: Artifact
    let region: Region
  }

  struct Location: Encodable { let physicalLocation: PhysicalLocation }

  struct Result: Encodable {
    let ruleId: String
    let level: String
    let message: Text
    let locations: [Location]
    /// Equal for findings with the same likely cause, so that a service knows them again.
    let partialFingerprints: [String: String]
  }

  struct Run: Encodable {
    let tool: Tool
    let results: [Result]
  }

  let version = "2.1.0"
  let runs: [Run]

  private enum CodingKeys: String, CodingKey {
    case version, runs
    case schema = "$schema"
  }

  /// Describes a campaign; `replay` is the command that repeats the example of a group, `file` where its
  /// scenario lies, seen from the root of the repository.
  public init(
    _ result: CampaignResult, besides checks: [SideCheck] = [],
    replay: (CampaignResult.Group) -> String,
    file: (CampaignResult.Group) -> String?
  ) {
    let alerts = Alert.all(of: result, besides: checks, replay: replay, file: file)
    let properties = alerts.map(\.rule).reduce(into: [String]()) {
      if !$0.contains($1) { $0.append($1) }
    }
    let rules = properties.map {
      Rule(id: $0, shortDescription: Text(text: "A run violates \($0)."))
    }
    let results = alerts.map { alert in
      let place = Artifact(uri: alert.file ?? alert.scenario)
      return Result(
        ruleId: alert.rule, level: "error",
        message: Text(text: "\(alert.text)\n\(alert.replay)"),
        locations: [
          Location(
            physicalLocation: PhysicalLocation(
              artifactLocation: place, region: Region(startLine: 1)))
        ], partialFingerprints: ["signature/v1": alert.identity])
    }
    runs = [Run(tool: Tool(driver: Driver(name: "orrery", rules: rules)), results: results)]
  }

  /// Writes the document with its schema.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode("https://json.schemastore.org/sarif-2.1.0.json", forKey: .schema)
    try container.encode(version, forKey: .version)
    try container.encode(runs, forKey: .runs)
  }
}
