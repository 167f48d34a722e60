import Determinism
import ProtocolKit

/// What the clients of a transactional store do.
struct TransactionWorkload: Sendable, ValidatedConfiguration {
  enum Kind: String, Sendable, CaseIterable {
    case listAppend = "list-append"
    case rwRegister = "rw-register"
    /// Increments of counters: lost updates.
    case counter
    /// Transfers, and audits that read one account at a time: read skew.
    case bank
    /// A doctor leaves a shift if another is on call: write skew.
    case onCall = "on-call"
    /// A room is booked if it has no booking: phantoms.
    case booking
    /// Random statements of every kind.
    case mixed
    /// A fixed interleaving.
    case schedule
  }

  /// What the application does about a race between its read and its write.
  enum Protection: String, Sendable, CaseIterable {
    case none
    case forUpdate = "for-update"
    case atomic
    case compareAndSet = "compare-and-set"
    /// It first updates a row that stands for the whole shift or room.
    case materialized
  }

  static let balance: Int64 = 100
  /// Each shift or room has this many keys: doctors or bookings first, its materialized row last.
  static let stride: UInt64 = 10

  let kind: Kind
  var clients: Int = 4
  var operations: Int = 1_000
  /// Live keys, counters, accounts, shifts or rooms.
  var keys: UInt64 = 3
  /// How long a key is used before a fresh one replaces it.
  var keyLifetime: Nanoseconds = .milliseconds(200)
  var statements: UInt64 = 4
  var protection: Protection = .none
  /// Percentages of the transactions.
  var readOnly: UInt64 = 25
  var rollbacks: UInt64 = 5
  var thinkShortest: Nanoseconds = .milliseconds(1)
  var thinkLongest: Nanoseconds = .milliseconds(20)
  /// The longest think time between two statements.
  var statementThink: Nanoseconds = .zero
  var timeout: Nanoseconds = .milliseconds(50)
  var attempts: Int = 10
  /// How often a transaction that the server aborted runs again as the same operation.
  var retries: Int = 0
  /// Whether all transactions are read-only from `healsAt` on, so that no new commit repairs anything.
  var isReadOnlyAfterHeal: Bool = false
  var healsAt: LocalTime = LocalTime(nanoseconds: .max)
  /// From when a client that has never read another transaction's write reads its own last one.
  var readsBackAt: LocalTime = LocalTime(nanoseconds: .max)
  var schedule: Schedule = Schedule()

  var protections: [Protection] {
    switch kind {
    case .counter: [.none, .forUpdate, .atomic, .compareAndSet]
    case .onCall, .booking: [.none, .forUpdate, .materialized]
    case .listAppend, .rwRegister, .bank, .mixed, .schedule: [.none]
    }
  }

  var initialRows: [Row] {
    let row = { (key: UInt64, number: Int64) in Row(key: key, value: .number(number)) }
    let groups = (0..<keys).map { $0 * Self.stride }
    return switch kind {
    case .listAppend, .rwRegister, .mixed: []
    case .counter: (0..<keys).map { row($0, 0) }
    case .bank: (0..<keys).map { row($0, Self.balance) }
    case .onCall: groups.flatMap { [row($0, 1), row($0 + 1, 1), row($0 + Self.stride - 1, 0)] }
    case .booking: groups.map { row($0 + Self.stride - 1, 0) }
    case .schedule: schedule.rows
    }
  }

  var complaint: ConfigurationComplaint? {
    if kind == .bank, keys < 2 {
      return ConfigurationComplaint(
        "keys", text: "must be at least 2: a transfer needs two accounts", hint: "set keys to 2")
    }
    return kind == .schedule ? schedule.complaint(clients: clients) : nil
  }
}
