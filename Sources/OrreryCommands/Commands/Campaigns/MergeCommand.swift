import Exploration
import Foundation
import Reporting
import Terminal

/// `orrery merge`: what the parts of a campaign found, as if one machine had made all runs.
struct MergeCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    var parts: [RecordedCampaign] = []
    for path in context.arguments.words.flatMap(ResultsFile.paths) {
      parts.append(try RecordedCampaign(path))
    }
    try requireOneCampaign(parts)
    guard let result = Self.merged(parts) else {
      throw CommandFailure(
        badInput: "\(parts[0].path):1:1: error: no run of this campaign was recorded\n"
          + "  it goes on with: \(parts[0].header.resumption(from: parts[0].path))\n")
    }
    let replay = parts[0].header.replay
    let text = CampaignText(
      result, in: context, effort: TextLayout.counted(parts.count, noun: "part"), replay: replay)
    text.write()
    text.writeNextStep()
    try CampaignOutputs(context).write(result, of: parts[0].header)
    let isWhole = showMissing(parts)
    return .worst([RunCommand.code(of: result.verdict), isWhole ? .clean : .inconclusive])
  }

  /// What all parts found; nil if none of them had come to anything.
  private static func merged(_ parts: [RecordedCampaign]) -> CampaignResult? {
    let results = parts.compactMap { $0.record?.standing.result }
    return results.first.map { first in
      results.dropFirst().reduce(into: first) { $0.merge($1) }
    }
  }

  /// Refuses parts of different campaigns, and one part given twice.
  private func requireOneCampaign(_ parts: [RecordedCampaign]) throws(CommandFailure) {
    for (place, part) in parts.enumerated() {
      guard part.header.isOfSameCampaign(as: parts[0].header),
        part.header.digests == parts[0].header.digests, part.limits.runs == parts[0].limits.runs
      else {
        throw CommandFailure(
          badInput:
            "\(part.path):1:1: error: this is a part of another campaign than \(parts[0].path)\n"
            + "  scenarios, their texts, seeds, limits and the number of parts must be the same\n")
      }
      if let twin = parts[..<place].first(where: { $0.header.part == part.header.part }) {
        throw CommandFailure(
          badInput: "\(part.path):1:1: error: part \(part.header.part) is in \(twin.path) as well\n"
            + "  leave one of them out\n")
      }
    }
  }

  /// Says which parts are not here, or not to their end; true if there are none.
  private func showMissing(_ parts: [RecordedCampaign]) -> Bool {
    let count = parts[0].header.part.count
    let missing = (1...count).map { CampaignPart($0, of: count) }
      .filter { part in !parts.contains { $0.header.part == part } }
    if !missing.isEmpty {
      StandardError.write("not here: \(missing.map(\.description).joined(separator: ", "))\n")
    }
    let cutOff = parts.filter { !$0.isOver }
    for part in cutOff {
      StandardError.write(
        "\(part.path) was cut off; to go on: \(part.header.resumption(from: part.path))\n")
    }
    return missing.isEmpty && cutOff.isEmpty
  }
}
