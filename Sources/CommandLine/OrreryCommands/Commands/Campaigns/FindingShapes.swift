import Terminal
import Determinism
import Exploration
import OrreryLinux
import OrreryPlatform
import OrreryWorkers
import Scenarios

/// The small runs behind one signature, told apart by the faults that they need.
///
/// Findings are grouped by what is violated and how, which may be the work of several bugs. So once the example
/// has been made small, runs are looked at in which a fault that it needs hit nothing: whatever broke
/// those, needs something else.
struct FindingShapes {
  /// A run that was made small.
  struct Shape: Encodable {
    /// The troubles that it cannot do without.
    let needs: [String]
    /// Where its capsule is kept.
    let capsule: String
    /// The seed of that capsule.
    let seed: UInt64

    private enum CodingKeys: CodingKey { case needs, capsule }
  }

  /// The most runs of one signature that are made small.
  private static let most = 5

  private let group: CampaignResult.Group
  private let file: ScenarioFile
  private let context: CommandContext
  private let deadline: Date
  /// What was found, each with other needs than the others.
  private(set) var shapes: [Shape] = []
  private var attempts = 0

  /// Looks for the shapes of a signature until the time is over.
  init(
    of group: CampaignResult.Group, in file: ScenarioFile, within patience: Nanoseconds,
    in context: CommandContext
  ) throws(CommandFailure) {
    self.group = group
    self.file = file
    self.context = context
    deadline = Date(timeIntervalSinceNow: patience.timeInterval)
    try look(at: group.example.seed)
    var seeds = [group.example.seed]
    while attempts < Self.most, let seed = unexplained(besides: seeds), !isOver {
      seeds.append(seed)
      try look(at: seed)
    }
  }

  private var isOver: Bool { file.limits.isOver || Date() >= deadline }

  /// A run that cannot have the shape of another one, because something that it needs hit nothing.
  private func unexplained(besides seeds: [UInt64]) -> UInt64? {
    shapes.lazy.flatMap(\.needs).compactMap(group.exemplar).map(\.seed)
      .first { !seeds.contains($0) }
  }

  private mutating func look(at seed: UInt64) throws(CommandFailure) {
    attempts += 1
    let maker = CapsuleMaker(context: context, deadline: deadline)
    let run = RunReference(scenario: file.reference, seed: seed)
    guard let result = try maker.capsule(of: run, in: file) else { return }
    let number = shapes.isEmpty ? "" : "-\(shapes.count + 1)"
    let path = StateFolder.path(
      of: "failures/\(group.example.signature)\(number)\(CapsuleFile.suffix)")
    try OutputFile.write(CapsuleForm.capsule.text(of: result), to: path)
    // A capsule that is written is reported, however late; reading it took a worker no time.
    let needs = try context.limited(by: WorkLimits()).product.scenario(path).experiment.owedEvidence
    guard !shapes.contains(where: { $0.needs == needs }) else {
      try? FileManager.default.removeItem(atPath: path)
      return
    }
    shapes.append(Shape(needs: needs, capsule: path, seed: result.capsule.seed))
  }
}
