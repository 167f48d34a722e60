import Determinism
import Exploration
import OrreryPlatform
import OrreryWorkers
import Reporting
import Scenarios
import Terminal

/// The stories at the end of a campaign: one for each signature, of its first example.
struct CampaignStories {
  /// With more signatures than this, stories are brief: nothing is tested and nothing drawn.
  private static let mostInFull = 3
  /// The most stories that a campaign tells.
  static let most = 10

  /// The time that shrinking may take for each finding; nil to shrink none.
  var timeToShrink: Nanoseconds?
  private let result: CampaignResult
  private let context: CommandContext
  private let files: [ScenarioFile]
  private let servers: ServerFindings

  init(
    _ result: CampaignResult, in context: CommandContext, files: [ScenarioFile],
    servers: ServerFindings
  ) {
    self.servers = servers
    self.result = result
    self.context = context
    self.files = files
  }

  /// A story as one record of a campaign's output.
  private struct Record: Encodable {
    let kind = "story"
    let signature: String
    let seed: String
    let shapes: [FindingShapes.Shape]
    let story: Story?
  }

  /// Makes findings small and tells their stories, as far as either is wanted.
  ///
  /// Returns the headline of each signature whose story is about its example, and not about a smaller run.
  func tell() throws(CommandFailure) -> [String: String] {
    var headlines: [String: String] = [:]
    for (place, group) in result.groups.enumerated() where !Interrupt.isRequested {
      guard let whole = files.first(where: { $0.scenario.name == group.scenario }) else { continue }
      // Only for real servers does one rerun tell the stories of all findings in a run.
      let isFurther: Bool = group.example.isFurther == true
      guard group.example.hasStory, !isFurther || whole.runsServers else { continue }
      let shapes = isFurther ? [] : shapes(of: group, in: whole)
      if context.options.wantsPlain { continue }
      let (seed, story) = try story(of: group, in: whole, small: shapes.first, place: place)
      guard story != nil || !shapes.isEmpty else { continue }
      if shapes.isEmpty { headlines[group.example.signature] = story?.headline }
      if context.options.wantsJSON {
        let fields: Record = Record(
          signature: group.example.signature, seed: SeedText.format(seed), shapes: shapes,
          story: story)
        let record = RunnerRecord(fields, in: context) {
          if let story { StoryTelling($0).show(story, seed: seed, hasDiagram: isInFull) }
        }
        context.print(StableJSON.line(record))
      } else {
        context.print("\n\(heading(group))")
        show(shapes)
        if let story { telling.show(story, seed: seed, hasDiagram: isInFull) }
        if let story, shapes.isEmpty, !isFurther {
          telling.suggestCommands(after: story, of: seed, in: whole)
        }
      }
    }
    return headlines
  }

  private var isInFull: Bool {
    result.groups.count { $0.example.isFurther != true } <= Self.mostInFull
  }
  private var telling: StoryTelling { StoryTelling(context) }

  /// The story of the small run if there is one, or of the example; nil if unwanted or given up.
  private func story(
    of group: CampaignResult.Group, in whole: ScenarioFile, small shape: FindingShapes.Shape?,
    place: Int
  ) throws(CommandFailure) -> (seed: UInt64, story: Story?) {
    let seed = shape?.seed ?? group.example.seed
    // A run that died with its process left nothing to tell.
    guard telling.isWanted, place < Self.most, group.example.property != "no-trap" else {
      return (seed, nil)
    }
    do throws(CommandFailure) {
      if whole.runsServers, shape == nil {
        return (seed, try servers.story(of: group.example, in: whole))
      }
      let small = try shape.map { (shape) throws(CommandFailure) in
        try context.product.scenario(shape.capsule)
      }
      return (seed, try telling.story(of: seed, in: small ?? whole, isTested: isInFull))
    } catch {
      guard error.isCutOff else { throw error }
      guard !Interrupt.isRequested else { return (seed, nil) }
      let command = CommandText.line(["explain", group.example.signature])
      StandardError.write("\(error.text)  \(command) explains it\n")
      return (seed, nil)
    }
  }

  /// The small runs behind a finding, if the command line gives time to look for them.
  private func shapes(
    of group: CampaignResult.Group, in file: ScenarioFile
  ) -> [FindingShapes.Shape] {
    // Every attempt at a run without end would take longer than there is for all.
    guard let patience = timeToShrink, !group.example.isExhaustion else { return [] }
    guard !file.limits.isOver else {
      StandardError.write(WorkLimits.cutOff("shrinking \(group.example.signature)").text)
      return []
    }
    do {
      return try FindingShapes(of: group, in: file, within: patience, in: context).shapes
    } catch {
      // The finding stands, and its reports are still to be written.
      StandardError.write(error.text)
      return []
    }
  }

  private func show(_ shapes: [FindingShapes.Shape]) {
    for shape in shapes {
      let needs = shape.needs.isEmpty ? "no fault" : shape.needs.joined(separator: ", ")
      context.print("shrunk: \(CommandText.replay(shape.capsule))  (needs \(needs))")
    }
    guard shapes.count > 1 else { return }
    context.print("These runs need different faults: there may be several bugs behind them.")
  }

  private func heading(_ group: CampaignResult.Group) -> String {
    let run = RunReference(scenario: group.scenario, seed: group.example.seed)
    return "== \(group.example.signature)  \(run)"
  }
}
