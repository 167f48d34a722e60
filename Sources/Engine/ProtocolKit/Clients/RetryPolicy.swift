/// What a client does when no answer comes in time.
public enum RetryPolicy: String, Hashable, Sendable, CaseIterable {
  /// Ask again under the same identity, so that a command happens once at the most.
  case sameIdentity = "same-identity"
  /// Give the operation up as unknown, and ask for the same thing as a new operation.
  case newIdentity = "new-identity"
  /// Give the operation up as unknown.
  case never
}
