import Determinism
import OrreryImages
import Supervisor
import Text

/// The image of a role, and what the role says in place of the image's own settings.
struct RoleImage: Hashable, Sendable {
  let reference: String
  let pullPolicy: PullPolicy
  let hasEntrypoint: Bool
  /// The first words of its commands.
  let head: [String]
  /// Those of the image, once that is known.
  var entrypoint: [String] = []
  var command: [String] = []

  /// Nil without the key `image`.
  init?(in section: inout StrictObject, layout: inout NodeLayout) throws(ScenarioError) {
    let reference: String? = try section.optional("image")?.text()
    let values: [StrictValue?] = [
      section.optional("entrypoint", otherwise: "the image's"),
      section.optional("workdir", otherwise: "the image's"),
      section.optional("pull_policy", otherwise: #""missing""#),
    ]
    let entrypoint: [String]? = try values[0]?.words()
    (layout.image, layout.directory) = (reference, try values[1]?.text())
    pullPolicy = try values[2]?.pullPolicy() ?? .missing
    guard let reference else {
      if let stray = values.compactMap(\.self).first {
        throw stray.failure("\(stray.label) needs an image", hint: "add image, or remove it")
      }
      return nil
    }
    (self.reference, hasEntrypoint) = (reference, entrypoint != nil)
    head = [ContainerImage.commandPrefix + reference] + (entrypoint ?? []).drop(while: \.isEmpty)
  }

  /// As in Docker, another entrypoint also drops the image's command.
  func completing(_ words: [String]) -> [String] {
    hasEntrypoint ? words : entrypoint + (words.isEmpty ? command : words)
  }
}

extension StrictValue {
  fileprivate func pullPolicy() throws(ScenarioError) -> PullPolicy {
    let name: String = try text()
    guard let policy = PullPolicy(named: name) else {
      throw failure(
        "unknown pull_policy \"\(name)\"",
        hint: "use missing, never, build, always, daily, weekly or every_12h")
    }
    return policy
  }
}

extension ServerProgram {
  /// Fills in what the role leaves to its image.
  mutating func adopt(_ settings: ContainerImage.Settings) {
    image?.entrypoint = settings.entrypoint ?? []
    image?.command = settings.command ?? []
    stopSignal = stopSignal ?? settings.stopSignal.flatMap(StopSignal.init(named:))
    guard !readiness.isStated else { return }
    readiness.imageCheck = readiness.usesImageCheck ? settings.health?.command : nil
    if readiness.imageCheck == nil {
      readiness.likelyPorts = settings.exposedPorts + published.map(\.port)
    }
  }
}
