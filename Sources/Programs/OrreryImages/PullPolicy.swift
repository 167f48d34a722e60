/// When an image may come from its registry: Compose's `pull_policy`.
package enum PullPolicy: Hashable, Sendable, Comparable {
  // Where roles share an image, the least of their policies applies.
  case never
  /// Pulls unless the last pull is more recent than this, whatever an engine has.
  case refresh(seconds: Int)
  case missing

  private static let units: [Substring: Int] = [
    "w": 604_800, "d": 86_400, "h": 3_600, "m": 60, "s": 1,
  ]

  package init?(named name: String) {
    switch name {
    case "never", "build": self = .never
    case "missing", "if_not_present": self = .missing
    case "always", "refresh": self = .refresh(seconds: 0)
    case "daily": self = .refresh(seconds: 86_400)
    case "weekly": self = .refresh(seconds: 604_800)
    default:
      guard name.wholeMatch(of: /every_(?:[0-9]{1,9}[wdhms]){1,5}/) != nil else { return nil }
      let parts: [Int] = name.matches(of: /([0-9]+)([wdhms])/).map {
        (Int($0.1) ?? 0) * (Self.units[$0.2] ?? 0)
      }
      self = .refresh(seconds: parts.reduce(0, +))
    }
  }
}
