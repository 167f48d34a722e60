import Histories
import OrreryCapture

extension JSON {
  /// Masks its strings, except under some keys; keys and numbers stay, since verdicts depend on them.
  func masking(_ secrets: Secrets, except kept: [String] = []) -> JSON {
    guard !secrets.isEmpty else { return self }
    switch self {
    case .list(let elements): return .list(elements.map { $0.masking(secrets) })
    case .object(let members):
      return .object(
        members.map { ($0.key, kept.contains($0.key) ? $0.value : $0.value.masking(secrets)) })
    case .scalar:
      guard let string else { return self }
      return .text(secrets.masking(string))
    }
  }
}
