import Checking
import Determinism
import Histories

/// The transactions of a history as numbers; a transaction's number is its operation's position.
struct TransactionTable {
  /// What the keys hold.
  enum Datatype { case list, register }

  /// How a transaction ended.
  enum Outcome: UInt8 {
    case ok, failed, unknown
    /// Its client does not know, but a committed read returned one of its writes.
    case observed
  }

  struct Transaction {
    var steps: Range<Int32>
    let process: Int32
    let invokedAt: Int32
    let completedAt: Int32
    var outcome: Outcome

    var isCommitted: Bool { outcome == .ok || outcome == .observed }
  }

  /// A write, or a read of a transaction that ended `ok`; a version is known by its write's step.
  struct Step {
    let transaction: Int32
    let key: Int32
    /// The code of the value; for a read of a list, the number of its branch.
    var value: UInt32
    /// For a read of a list its length; for an append its place in its branch, or -1.
    var length: Int32 = -1
    /// For a read, the write of another transaction that it observed, or `initial`, or `nothing`.
    var source: Int32 = Step.nothing
    /// The step of the same transaction on the same key before this one, or `nothing`.
    var previous: Int32 = Step.nothing
    let isWrite: Bool
    /// For a write, whether its transaction writes the key no more.
    var isFinal: Bool = true

    /// Key and value in one word.
    fileprivate var version: UInt64 { UInt64(key) << 32 | UInt64(value) }

    static var initial: Int32 { -1 }
    static var nothing: Int32 { -2 }
  }

  /// The longest of some reads of a list that are prefixes of each other.
  struct Branch {
    var elements: [UInt32]
    /// The read that returned all of it.
    var read: Int32
    /// The branch of the same key that this one contradicts, or -1.
    let rival: Int32
  }

  /// How many branches of a key a read is compared with; more exist only in invalid histories.
  private static var mostBranchesTried: Int { 4 }

  let datatype: Datatype
  var transactions: [Transaction] = []
  var steps: [Step] = []
  private(set) var branches: [Branch] = []
  /// The latest branch of each key, or -1.
  private(set) var latestBranch: [Int32] = []
  private(set) var processCount: Int = 0
  private var processes: NumberTable = NumberTable()
  private var codes: ValueCodes
  private var keyCodes: [UInt32] = []
  private var keyNumbers: NumberTable = NumberTable()
  /// The step that wrote each value to each key.
  private var writes: CompactIndex
  /// For a write that repeats the value of a failed one, that failed write.
  private var failedAttempts: NumberTable = NumberTable()
  private(set) var hasRetries: Bool = false
  /// The latest step and the latest write on each key.
  private var latest: [(step: Int32, write: Int32)] = []

  /// Creates a table without transactions that has room for so many writes.
  init(_ datatype: Datatype, codes: ValueCodes = ValueCodes(), writes: Int = 0) {
    (self.datatype, self.codes, self.writes) = (datatype, codes, CompactIndex(entries: writes))
  }

  var keyCount: Int { keyCodes.count }

  func name(ofKey key: Int32) -> Value { codes[keyCodes[Int(key)]] }

  func value(_ code: UInt32) -> Value { codes[code] }

  mutating func code(of value: Value) -> UInt32 { codes.code(of: value) }

  subscript(step: Int32) -> Step {
    get { steps[Int(step)] }
    _modify { yield &steps[Int(step)] }
  }

  /// The transaction that a step belongs to.
  func owner(of step: Int32) -> Transaction { transactions[Int(self[step].transaction)] }

  /// The step that wrote a value to a key.
  func write(of value: UInt32, to key: Int32) -> Int32? {
    let version = UInt64(key) << 32 | UInt64(value)
    return writes.entry(for: version) { steps[$0].version == version }.map { Int32($0) }
  }

  /// The failed write whose value a retry repeats.
  func failedAttempt(before write: Int32) -> Int32? {
    hasRetries ? failedAttempts[UInt64(write)].map { Int32($0) } : nil
  }

  /// The elements that a read of a list returned.
  func elements(of read: Step) -> ArraySlice<UInt32> {
    branches[Int(read.value)].elements[..<Int(read.length)]
  }

  /// What a read returned, or a write wrote.
  func value(of step: Step) -> Value {
    datatype == .list && !step.isWrite ? .list(elements(of: step).map(value)) : value(step.value)
  }

  // MARK: Building

  /// Adds the next operation as a transaction; the steps that are added next are its own.
  mutating func begin(_ operation: Operation) -> Int32 {
    // The table keeps the key with all bits set for itself, and -1 is a likelier process than this.
    let name = UInt64(bitPattern: operation.invocation.process.number) ^ 1 << 63
    let process = processes[name] ?? UInt32(processCount)
    if process == processCount {
      processes[name] = process
      processCount += 1
    }
    let outcome: Outcome =
      switch operation.completion {
      case .ok: .ok
      case .fail: .failed
      case .info: .unknown
      }
    transactions.append(
      Transaction(
        steps: Int32(steps.count)..<Int32(steps.count), process: Int32(process),
        invokedAt: Int32(operation.invokedAt),
        completedAt: outcome == .ok ? Int32(clamping: operation.end) : .max, outcome: outcome))
    return Int32(transactions.count - 1)
  }

  mutating func number(ofKey code: UInt32) -> Int32 {
    if let number = keyNumbers[UInt64(code)] { return Int32(number) }
    keyNumbers[UInt64(code)] = UInt32(keyCodes.count)
    keyCodes.append(code)
    latest.append((Step.nothing, Step.nothing))
    latestBranch.append(-1)
    return Int32(keyCodes.count - 1)
  }

  /// Adds a write, and returns an earlier one of the same value if both may have committed.
  mutating func addWrite(of value: UInt32, to key: Int32, by transaction: Int32) -> Int32? {
    let step = Int32(steps.count)
    let overwritten = latest[Int(key)].write
    if overwritten >= transactions[Int(transaction)].steps.lowerBound {
      self[overwritten].isFinal = false
    }
    latest[Int(key)].write = step
    add(Step(transaction: transaction, key: key, value: value, isWrite: true))
    let earlier = write(of: value, to: key)
    if let earlier {
      // A retry may repeat the values of an attempt that failed.
      if owner(of: step).outcome == .failed { return nil }
      guard owner(of: earlier).outcome == .failed else { return earlier }
      (failedAttempts[UInt64(step)], hasRetries) = (UInt32(earlier), true)
    }
    writes.enter(Int(step), for: self[step].version, replacing: earlier.map { Int($0) })
    return nil
  }

  mutating func addRead(of value: UInt32, from key: Int32, by transaction: Int32) {
    add(Step(transaction: transaction, key: key, value: value, isWrite: false))
  }

  mutating func addRead(of list: [UInt32], from key: Int32, by transaction: Int32) {
    let branch = UInt32(branch(for: list, of: key))
    let length = Int32(list.count)
    add(Step(transaction: transaction, key: key, value: branch, length: length, isWrite: false))
  }

  private mutating func add(_ step: Step) {
    var step = step
    let (first, key) = (transactions[Int(step.transaction)].steps.lowerBound, Int(step.key))
    if latest[key].step >= first { step.previous = latest[key].step }
    latest[key].step = Int32(steps.count)
    steps.append(step)
    transactions[Int(step.transaction)].steps = first..<Int32(steps.count)
  }

  /// The branch that a list is a prefix of, after extending or creating it.
  private mutating func branch(for list: [UInt32], of key: Int32) -> Int {
    var branch = Int(latestBranch[Int(key)])
    for _ in 0..<Self.mostBranchesTried where branch >= 0 {
      let known = branches[branch].elements.count
      if list.agrees(with: branches[branch].elements) {
        if list.count > known {
          branches[branch].elements += list[known...]
          branches[branch].read = Int32(steps.count)
        }
        return branch
      }
      branch = Int(branches[branch].rival)
    }
    branches.append(
      Branch(elements: list.map(\.self), read: Int32(steps.count), rival: latestBranch[Int(key)]))
    latestBranch[Int(key)] = Int32(branches.count - 1)
    return branches.count - 1
  }
}

extension [UInt32] {
  /// Whether one of two lists is a prefix of the other.
  fileprivate func agrees(with other: [UInt32]) -> Bool {
    for place in 0..<Swift.min(count, other.count) where self[place] != other[place] {
      return false
    }
    return true
  }
}
