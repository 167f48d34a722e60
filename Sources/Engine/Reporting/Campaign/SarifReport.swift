import Determinism
package import Exploration
import OrreryBase
import ProtocolKit

/// What a campaign found in SARIF 2.1.0, which code-scanning services show beside the code.
///
/// Each property is a rule and each signature a result, at the failed test's line or at the beginning of the scenario.
package struct SarifReport: Encodable {
  /// A text by itself, as the format has it.
  struct Text: Encodable { let text: String }

  struct Rule: Encodable {
    let id: String
    let shortDescription: Text
    let fullDescription: Text
    let help: Text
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
    let baselineState: String?
  }

  struct Notification: Encodable {
    let level: String
    let message: Text
  }

  struct Invocation: Encodable {
    let executionSuccessful: Bool
    let toolExecutionNotifications: [Notification]
  }

  /// What is no result, because a service would show each as an alert.
  struct Properties: Encodable {
    let standings: [CampaignReview.Property]
    let losses: [CampaignReview.Loss]
    let duplicates: [CampaignReview.Loss]
    let reorderings: [CampaignReview.Loss]
    let longestOutage: CampaignReview.LongestOutage?
  }

  struct Run: Encodable {
    let tool: Tool
    let invocations: [Invocation]
    let results: [Result]
    let properties: Properties
  }

  let version = "2.1.0"
  let runs: [Run]

  private enum CodingKeys: String, CodingKey {
    case version, runs
    case schema = "$schema"
  }

  /// Describes a campaign; `replay` is the command that repeats the example of a group, `file` where its
  /// scenario lies, seen from the root of the repository.
  package init(
    _ result: CampaignResult, besides checks: [SideCheck] = [],
    replay: (CampaignResult.Group) -> String,
    file: (CampaignResult.Group) -> String?
  ) {
    self.init(CampaignReview(result, besides: checks), replay: replay, file: file)
  }

  /// The same with known findings as warnings, and with the work that is missing.
  package init(
    _ review: CampaignReview, replay: (CampaignResult.Group) -> String,
    file: (CampaignResult.Group) -> String?
  ) {
    let alerts = Alert.all(of: review, replay: replay, file: file)
    let names = alerts.map(\.rule).withoutRepeats
    runs = [
      Run(
        tool: Tool(driver: Driver(name: "orrery", rules: names.map(Self.rule))),
        invocations: [Self.invocation(of: review)], results: alerts.map(Self.result),
        properties: Properties(
          standings: review.properties, losses: review.losses,
          duplicates: review.allowed(.duplication), reorderings: review.allowed(.reordering),
          longestOutage: review.longestOutage))
    ]
  }

  private static func rule(named name: String) -> Rule {
    Rule(
      id: name, shortDescription: Text(text: "A run violates \(name)."),
      fullDescription: Text(
        text: "A deterministic simulation violates \(name). "
          + "Runs with the same likely cause are one result."),
      help: Text(
        text: "The command at the end of the message repeats the run and explains the violation."))
  }

  private static func result(of alert: Alert) -> Result {
    var digest = Digest()
    for part in [alert.rule, alert.identity] { digest.absorb(part) }
    let place = PhysicalLocation(
      artifactLocation: Artifact(uri: uri(of: alert.place?.file ?? alert.scenario)),
      region: Region(startLine: alert.place?.line ?? 1))
    // GitHub matches by `primaryLocationLineHash` alone. If that is absent it hashes the line, which
    // is the same for all findings of a scenario.
    return Result(
      ruleId: alert.rule, level: alert.isTolerated ? "warning" : "error",
      message: Text(text: "\(alert.text)\n\(alert.replay)"),
      locations: [Location(physicalLocation: place)],
      partialFingerprints: [
        "signature/v1": alert.identity, "primaryLocationLineHash": "\(digest):1",
      ],
      baselineState: alert.isKnown.map { $0 ? "unchanged" : "new" })
  }

  private static func invocation(of review: CampaignReview) -> Invocation {
    let verdict: CommandVerdict = review.verdict
    let notes = review.properties.filter { !$0.waivers.isEmpty || $0.assumption != nil }
      .map { "\($0.name) in \($0.scenario): \($0.words)" }
    let levels = [
      (verdict.isInconclusive ? "error" : "warning", verdict.gaps.map(\.text)),
      ("warning", review.allowedAnomalies.map { "\($0.text)\n\($0.replay)" }),
      ("note", verdict.remarks.map(\.text) + notes + [review.untalliedNote].compactMap(\.self)),
    ]
    return Invocation(
      executionSuccessful: !verdict.isInconclusive,
      toolExecutionNotifications: levels.flatMap { level, texts in
        texts.map { Notification(level: level, message: Text(text: $0)) }
      })
  }

  /// A path as a URI reference: all but slashes and the unreserved characters of RFC 3986 are encoded.
  private static func uri(of path: String) -> String {
    path.utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      let isPlain = character.isLetter || character.isNumber || "-._~/".contains(character)
      return byte < 0x80 && isPlain ? String(character) : byte.percentEncoded
    }.joined()
  }

  /// Writes the document with its schema.
  package func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode("https://json.schemastore.org/sarif-2.1.0.json", forKey: .schema)
    try container.encode(version, forKey: .version)
    try container.encode(runs, forKey: .runs)
  }
}
