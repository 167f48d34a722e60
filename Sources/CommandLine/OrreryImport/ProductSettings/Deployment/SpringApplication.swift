import OrreryBase
import Text

/// A Spring Boot application's configuration, merged from files such as `application.yml`, its environment and its
/// arguments, to find its client settings.
struct SpringApplication {
  /// The settings of one document in a YAML or properties file of Spring.
  struct Document {
    /// The listed file that has the document, or that imports it; it decides the document's rank.
    let path: String
    let values: [ProductValue]
    var isImported: Bool = false
    /// The conditions of the documents that import this one.
    var inherited: [[String]] = []
    /// Why one of the document's imports cannot be followed.
    var refusal: ScenarioError?

    /// Lists of profile expressions; the document applies if one expression of each list holds.
    var conditions: [[String]] {
      ([[fileProfile].compactMap(\.self), SpringProfiles.conditions(of: values)] + inherited)
        .filter { !$0.isEmpty }
    }

    /// Returns a document that this one imports, perhaps from the variant of a file for a profile.
    func importing(_ values: [ProductValue], for profile: String?) -> Document {
      Document(
        path: path, values: values, isImported: true,
        inherited: conditions + [[profile].compactMap(\.self)])
    }

    var fileProfile: String? { SpringProfiles.profile(ofFile: path) }

    /// Whether the document is from an `application.yml` or `application-PROFILE.yml`, which Spring's properties files
    /// override.
    var isYAMLOfSpring: Bool { path.fileName.hasPrefix("application") && path.hasSuffix("ml") }

    /// The cloud platform to which the document is limited; Orrery cannot know the platform, so it ignores such a
    /// document.
    var platform: String? {
      values.first { $0.name.normalizedName == "springconfigactivateoncloudplatform" }?.text
    }
  }

  let profiles: SpringProfiles
  private(set) var assignments: [Assignment] = []
  /// Why an import of an active document cannot be followed.
  private(set) var refusal: ScenarioError?
  /// The names that the application's placeholders, such as `${app.acks}`, refer to, in lower case and without
  /// punctuation.
  private(set) var used: Set<String> = []

  /// Whether a name is a Spring Boot property.
  ///
  /// `spring.json.*` and `spring.deserializer.*` are not, since serializers read those from Kafka's own configuration.
  static func has(_ name: String) -> Bool {
    let name: String = name.lowercased()
    return (name.hasPrefix("spring.") || name.hasPrefix("spring_"))
      && !name.hasPrefix("spring.json.") && !name.hasPrefix("spring.deserializer.")
  }

  /// Returns the variables, system properties and arguments that a container gives an application, lowest precedence
  /// first.
  static func environment(of container: Container) -> [ProductValue] {
    let options: [ProductValue] = ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS"]
      .compactMap(container.variable).flatMap { $0.words() }
    let words: [ProductValue] = Array(container.commands.joined())
    let json: String = "SPRING_APPLICATION_JSON"
    return container.environment.filter { $0.name != json }
      + (options + words).compactMap { $0.assignment(after: "-D") }
      + (container.variable(json)?.embeddedSettings ?? [])
      + words.compactMap { $0.assignment(after: "--") }
  }

  init(_ given: [Document], environment: [ProductValue]) {
    let documents: [Document] = given.filter(\.isYAMLOfSpring) + given.filter { !$0.isYAMLOfSpring }
    let common: [ProductValue] =
      documents.filter { $0.platform == nil && $0.conditions.isEmpty }.flatMap(\.values)
      + environment
    var placeholders: Placeholders = Placeholders(.spring, variables: common)
    let profiles: SpringProfiles = SpringProfiles(
      common.filter { $0.name.normalizedName.hasPrefix("springprofiles") }.map {
        placeholders.resolved($0)
      })
    self.profiles = profiles
    let active: [Document] = documents.filter { obstacle(to: $0) == nil }
    refusal = active.lazy.compactMap(\.refusal).first
    // The file of a profile replaces the common ones, and those of the profiles before it.
    let ordered: [Document] = ([nil] + profiles.active).flatMap { profile in
      active.filter { $0.fileProfile == profile }
    }
    let written: [ProductValue] = ordered.flatMap(\.values)
    used = placeholders.used
    placeholders = Placeholders(.spring, variables: written + environment)
    let properties: [ProductValue] = (written + environment.filter { Self.has($0.name) })
      .map { placeholders.resolved($0) }
    used.formUnion(placeholders.used)
    let bound: [Assignment] = SpringBinding.assignments(of: properties)
    assignments = bound + SpringBinding.defaults(besides: bound, of: properties)
    for document in documents {
      guard let obstacle = obstacle(to: document) else { continue }
      assignments += SpringBinding.assignments(of: document.values).map { assignment in
        var inactive: Assignment = assignment
        inactive.obstacle = obstacle
        return inactive
      }
    }
  }

  /// Returns why Spring would skip a YAML or properties document, such as an inactive profile, in words for a warning;
  /// nil if the document applies.
  private func obstacle(to document: Document) -> String? {
    if let platform = document.platform { return "it is only for the platform \(platform)" }
    return document.conditions.first { !$0.contains(where: profiles.satisfy) }.map {
      "the profile \($0.joined(separator: ", ")) is not active; "
        + "to change that, set \"\(SpringProfiles.key)\" in the section"
    }
  }
}
