/// How the value of a field appears in the text of a decoded message.
enum FieldDisplay: Equatable, Sendable {
  case hidden
  /// The value stands alone, as in `orders`.
  case bare
  /// The value follows a label, as in `partition 2`.
  case labelled(String)

  /// The words for a value; nil if the field is hidden or the value is empty.
  func words(for value: String) -> String? {
    guard !value.isEmpty else { return nil }
    return switch self {
    case .hidden: nil
    case .bare: value
    case .labelled(let label): "\(label) \(value)"
    }
  }
}
