/// How to understand what files leave open.
public struct HistoryReadingOptions: Hashable, Sendable {
  /// What a value such as `[1 2]` is, in the vocabulary of Jepsen.
  public enum Keys: Hashable, Sendable {
    /// The value itself: a `cas` from 1 to 2.
    case whole
    /// The pair `[key value]` of Jepsen's independent tests: a 2 for the object 1.
    case independent
    /// A pair of key and value if some read was invoked with `[key nil]`, or all values are
    /// `[key transaction]`; else whole.
    case evident
  }

  /// How a completion without an invocation is treated.
  public enum LoneCompletions: Hashable, Sendable {
    /// An error.
    case refused
    /// An operation that began and ended at that instant, as in Elle's hand-written histories.
    case instantaneous
    /// An error, unless there is no invocation at all: then the history consists of completions, and
    /// nothing is known about when operations began.
    case evident
  }

  /// What puts events in order.
  public enum Order: String, Hashable, Sendable, CaseIterable {
    /// Their places in the file.
    case file
    /// Their `:index`.
    case index
    /// Their `:time`; events of one instant keep the order of the file.
    case time
  }

  /// What a value such as `[1 2]` is.
  public var keys: Keys
  /// How a completion without an invocation is treated.
  public var loneCompletions: LoneCompletions
  /// What puts events in order.
  public var order: Order
  /// Whether transactions with different keys of their own belong to different stores.
  ///
  /// If nil, they do unless the key is a `:key` of Jepsen's and no write occurs under two keys.
  public var separatesStores: Bool?
  /// New names for functions, by their names in the file.
  public var renames: [String: String]
  /// Whether a failed `cas` says that the value was another one; else it may have failed otherwise.
  var failedSwapsAnswer = false
  /// Whether the values of sessions may stay in `HistoryFile.sessions` until they are unpacked.
  package var packsSessions: Bool = false

  /// Creates options.
  public init(
    keys: Keys = .whole, loneCompletions: LoneCompletions = .refused, order: Order = .file,
    renames: [String: String] = [:]
  ) {
    self.keys = keys
    self.loneCompletions = loneCompletions
    self.order = order
    self.renames = renames
  }
}
