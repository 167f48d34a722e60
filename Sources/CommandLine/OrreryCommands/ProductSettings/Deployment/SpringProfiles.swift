/// Which of Spring's profiles are active.
struct SpringProfiles {
  /// The key that names them, which a section of the scenario may set too.
  static let key: String = "spring.profiles.active"

  /// Later ones take precedence.
  private(set) var active: [String] = []

  /// From the properties that apply whatever the profile; later ones replace earlier ones.
  init(_ properties: [ProductValue]) {
    let names: (String) -> [String] = { key in
      let own: [ProductValue] = properties.filter { $0.name.squashed == key.squashed }.suffix(1)
      let items: [ProductValue] = properties.filter { $0.name.hasPrefix(key + "[") }
      return (own.isEmpty ? items : own).flatMap(Self.items(of:))
    }
    var pending: [String] = names("spring.profiles.include") + names(Self.key)
    if pending.isEmpty { pending = names("spring.profiles.default") }
    if pending.isEmpty { pending = ["default"] }
    while !pending.isEmpty, active.count < 64 {
      let profile: String = pending.removeFirst()
      guard !active.contains(profile) else { continue }
      active.append(profile)
      pending = names("spring.profiles.group." + profile) + pending
    }
  }

  /// The profile that the name of a file such as `application-test.yml` is for.
  static func profile(ofFile path: String) -> String? {
    path.fileName.wholeMatch(of: /(?:application|bootstrap)-(.+)\.(?:ya?ml|properties)/).map {
      String($0.1)
    }
  }

  /// The expressions of which one must hold for a document to count; none if it always does.
  static func conditions(of document: [ProductValue]) -> [String] {
    document.filter {
      ["springconfigactivateonprofile", "springprofiles"].contains(
        String($0.name.prefix { $0 != "[" }).squashed)
    }.flatMap(items(of:))
  }

  /// Whether an expression such as `prod & !(eu | us)` holds.
  func satisfy(_ expression: String) -> Bool {
    var tokens: ArraySlice<Substring> = expression.matches(of: /[()&|!]|[^\s()&|!]+/).map(\.output)
      .prefix(64)
    return evaluate(&tokens)
  }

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
