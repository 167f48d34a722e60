import Determinism
import ProtocolKit

/// What the consumers of a log do with records, and when they say that they are done with them.
struct ConsumerOptions: ValidatedConfiguration {
  /// Where records take effect.
  enum Effect: String, Hashable, Sendable, CaseIterable {
    /// At an outside store that does whatever it is asked, as often as it is asked.
    case counter
    /// At a payment service that knows every payment by its idempotency key for a while.
    case payments
    /// At an outside store that remembers the offset in the same transaction.
    case transaction
    /// In the log itself: results are written in one transaction with the offset.
    case results
  }

  /// When a consumer commits the offset behind the records that it has read.
  enum Commit: String, Hashable, Sendable, CaseIterable {
    /// Once they have taken effect: what is interrupted is done again.
    case afterProcessing = "after-processing"
    /// Before it begins with them: what is interrupted is never done.
    case beforeProcessing = "before-processing"
    /// In the first poll after each interval, and before a rebalance: what earlier polls have returned.
    case auto
  }

  /// How the group shares partitions.
  var group = GroupOptions()
  var effect = Effect.payments
  var commit = Commit.afterProcessing
  var autoCommitInterval: Nanoseconds = .milliseconds(100)
  /// Which records of transactional producers it reads.
  var isolation: Isolation = .uncommitted
  /// After how many of a thousand commits it seeks back to the commit before, while faults last.
  var rewindsOf1000: UInt64 = 0
  /// Where a consumer begins when its group has no offset.
  var reset = OffsetReset.earliest
  /// How many records it takes from one poll to the next, and so commits at once, at the most.
  var pollRecords = 8
  /// How long it works on a record.
  var work = Nanoseconds.microseconds(200)
  /// How long it works on a record that is hard.
  var stall = Nanoseconds.zero
  /// Out of a thousand records, how many are hard.
  var stallsOf1000: UInt64 = 0
  /// Until when records are hard: to be stuck is a fault, and those end.
  var stallsEnd = LocalTime(nanoseconds: .max)
  /// The harsh extreme of `poll_interval` or `poll_records` that the seed drew, as a setting writes it.
  var pollExtreme: String?
  /// How long it waits for an answer before it asks again.
  var timeout = Nanoseconds.milliseconds(50)
  /// How long a payment service remembers an idempotency key.
  var dedupeWindow = Nanoseconds.seconds(60)
  /// Known bugs that are switched on.
  var defects: ConsumerDefects = []

  /// The extremes of `poll_interval` and `poll_records` with which a batch is more likely to outlast the interval.
  static let harshPollInterval: Nanoseconds = .milliseconds(100)
  static let harshPollRecords: Int = 32

  init() {}

  /// Returns the drawn setting that has given these options one of the harsh extremes, if any.
  func harshPollExtreme(among drawn: [String]) -> String? {
    let names: [String] =
      (group.pollInterval == Self.harshPollInterval ? ["poll_interval"] : [])
      + (pollRecords == Self.harshPollRecords ? ["poll_records"] : [])
    return drawn.last { setting in
      names.contains { setting.hasPrefix("system.options.consumers.\($0)=") }
    }
  }

  /// A session ends unless a few signs of life get through, and a rebalance waits for any member that still works.
  var complaint: ConfigurationComplaint? {
    if group.session < group.heartbeat * 3 {
      return ConfigurationComplaint(
        "session", text: "must be at least three times heartbeat",
        hint: "a single lost heartbeat must not end it")
    }
    if effect == .results, commit != .afterProcessing {
      return ConfigurationComplaint(
        "commit", text: "must be after-processing where results go back to the log",
        hint: "leave it out: offsets are committed together with the results")
    }
    if let complaint = rewindComplaint { return complaint }
    guard group.pollInterval < group.session else { return nil }
    return ConfigurationComplaint(
      "poll_interval", text: "must be at least session",
      hint: "a consumer may be silent for its session before it is given up")
  }

  private var rewindComplaint: ConfigurationComplaint? {
    guard rewindsOf1000 > 0 else { return nil }
    if group.commitCheck == .owner {
      return ConfigurationComplaint(
        "rewinds_of_1000", text: "needs a coordinator that stores lower offsets",
        hint: "add commit_check: \"generation\"")
    }
    guard commit != .afterProcessing || effect == .results else { return nil }
    return ConfigurationComplaint(
      "rewinds_of_1000", text: "needs explicit commits outside of transactions",
      hint: "use commit: \"after-processing\" and an effect other than \"results\"")
  }
}
