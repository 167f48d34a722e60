import OrreryBase
import OrreryUserFiles

/// The active profiles of a Spring application, which decide what files and documents apply.
struct SpringProfiles {
  /// The limit on the number of active Spring profiles, which bounds the work for profile groups that name further
  /// groups.
  private static let mostProfiles: Int = 64
  /// The most tokens of a profile expression such as `prod & !eu` that are evaluated, which bounds the depth of
  /// recursion.
  private static let mostTokens: Int = 64

  /// The name of the Spring property that lists the active profiles; the user may also set it in the `settings` of
  /// Orrery's scenario file.
  static let key: String = "spring.profiles.active"

  /// The names of the active profiles; later ones take precedence.
  private(set) var active: [String] = []

  /// Works out the active profiles from `spring.profiles.active`, `.include`, `.default` and `.group.*`.
  ///
  /// `properties` are those of the application that apply whatever profile is active.
  init(_ properties: [ProductValue]) {
    let names: (String) -> [String] = { key in
      let own: [ProductValue] = properties.filter { $0.name.normalizedName == key.normalizedName }
        .suffix(1)
      let items: [ProductValue] = properties.filter { $0.name.hasPrefix(key + "[") }
      return (own.isEmpty ? items : own).flatMap(Self.items(of:))
    }
    var pending: [String] = names("spring.profiles.include") + names(Self.key)
    if pending.isEmpty { pending = names("spring.profiles.default") }
    if pending.isEmpty { pending = ["default"] }
    while !pending.isEmpty, active.count < Self.mostProfiles {
      let profile: String = pending.removeFirst()
      guard !active.contains(profile) else { continue }
      active.append(profile)
      pending = names("spring.profiles.group." + profile) + pending
    }
  }

  /// Returns the profile in the name of a file such as `application-test.yml`, or nil if the name has none.
  static func profile(ofFile path: String) -> String? {
    path.fileName.wholeMatch(of: /(?:application|bootstrap)-(.+)\.(?:ya?ml|properties)/).map {
      String($0.1)
    }
  }

  /// Returns the profile expressions in a YAML or properties document's `spring.config.activate.on-profile` or
  /// `spring.profiles`.
  ///
  /// Spring uses the document if one of them holds, or if there are none.
  static func conditions(of document: [ProductValue]) -> [String] {
    document.filter {
      ["springconfigactivateonprofile", "springprofiles"].contains(
        String($0.name.prefix { $0 != "[" }).normalizedName)
    }.flatMap(items(of:))
  }

  /// Whether the active profiles satisfy an expression such as `prod & !(eu | us)`.
  func satisfy(_ expression: String) -> Bool {
    var tokens: ArraySlice<Substring> = expression.matches(of: /[()&|!]|[^\s()&|!]+/).map(\.output)
      .prefix(Self.mostTokens)
    return evaluate(&tokens)
  }

  /// Evaluates the tokens of a profile expression such as `prod & !eu` from left to right, up to a closing parenthesis.
  ///
  /// Spring allows no mixture of `&` and `|` without parentheses, so neither binds tighter.
  private func evaluate(_ tokens: inout ArraySlice<Substring>) -> Bool {
    var result: Bool = operand(&tokens)
    while let sign = tokens.popFirst(), sign != ")" {
      let next: Bool = operand(&tokens)
      result = sign == "&" ? result && next : result || next
    }
    return result
  }

  private func operand(_ tokens: inout ArraySlice<Substring>) -> Bool {
    guard let token = tokens.popFirst() else { return false }
    return token == "!"
      ? !operand(&tokens) : token == "(" ? evaluate(&tokens) : active.contains(String(token))
  }

  private static func items(of list: ProductValue) -> [String] {
    list.text.split(separator: ",").map { String($0.withoutBlanks) }.filter { !$0.isEmpty }
  }
}
