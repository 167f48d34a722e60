/// The active profiles of a Spring application, which decide what files and documents apply.
struct SpringProfiles {
  /// The most active profiles, which bounds the work for groups that name further groups.
  private static let mostProfiles: Int = 64
  /// The most tokens of an expression that are evaluated, which bounds the depth of recursion.
  private static let mostTokens: Int = 64

  /// The property that names the active profiles, which a product's section in the scenario may set too.
  static let key: String = "spring.profiles.active"

  /// The names of the active profiles; later ones take precedence.
  private(set) var active: [String] = []

  /// Finds the active profiles and their groups in the properties that apply under every profile.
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

  /// Returns the profile expressions of a document, of which one must hold for it to apply; none if it always applies.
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

  /// Evaluates tokens from left to right up to a closing parenthesis.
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
