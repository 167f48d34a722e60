import Determinism
import Histories
import ProtocolKit

/// Draws the transactions of one client.
struct ProgramSource: Sendable {
  private let workload: TransactionWorkload
  private let place: Int
  private let isRestarted: Bool
  /// Values are unique among all clients and their restarts.
  private var valueCount: Int64
  /// The client's committed writes; it goes idle only after a few, so that a run has some to judge.
  private var commitCount: Int = 0
  /// The key of its last committed write.
  private var writtenKey: UInt64?
  private var hasReadOtherCommit: Bool = false

  init(_ workload: TransactionWorkload, place: Int, incarnation: Int) {
    (self.workload, self.place, isRestarted) = (workload, place, incarnation > 0)
    valueCount = Int64(incarnation) * 10_000_000
  }

  /// The next transaction; nil for a client without a part in the schedule, or that crashed in it.
  mutating func next(_ draw: Draw, now: LocalTime) -> Program? {
    let isIdle = workload.isReadOnlyAfterHeal && now >= workload.healsAt && commitCount >= 5
    let isReadOnly = isIdle || draw.purpose(1).below(100) < workload.readOnly
    let details = draw.purpose(2)
    var program: Program
    switch workload.kind {
    case .schedule: return isRestarted ? nil : scheduled()
    case .listAppend, .rwRegister:
      program = readBack(at: now) ?? random(details, now: now, reads: isReadOnly)
    case .mixed: program = random(details, now: now, reads: isReadOnly)
    case .counter: program = counter(details, reads: isReadOnly)
    case .bank: program = bank(details, reads: isReadOnly)
    case .onCall, .booking: program = checkThenAct(details, reads: isReadOnly)
    }
    program.isReadOnly = isReadOnly
    if draw.purpose(3).below(100) < workload.rollbacks { program.ending = .rollback }
    return program
  }

  mutating func noteCommit(of steps: [Program.Step], csn: UInt64) {
    if csn > 0 { commitCount += 1 }
    guard !hasReadOtherCommit, workload.kind == .listAppend || workload.kind == .rwRegister else {
      return
    }
    let written: [UInt64] = steps.compactMap { step in
      switch step.statement {
      case .append(let key, _), .write(let key, _): key
      default: nil
      }
    }
    writtenKey = written.last ?? writtenKey
    hasReadOtherCommit = steps.contains { step in
      step.answer.result.rows.contains { $0.value != nil && !written.contains($0.key) }
    }
  }

  /// With short-lived keys no two transactions may meet, which would leave isolation undecided.
  private func readBack(at now: LocalTime) -> Program? {
    guard now >= workload.readsBackAt, !hasReadOtherCommit, let writtenKey else { return nil }
    return Self.transaction(of: [.read(writtenKey)])
  }

  private static func transaction(of statements: [Statement]) -> Program {
    Program(
      function: "txn", input: .list(statements.map { Program.microOperation($0) }),
      opening: statements, report: .microOperations)
  }

  private func scheduled() -> Program? {
    let statements = workload.schedule.places(of: place).map {
      workload.schedule.steps[$0].statement
    }
    guard let ending = statements.last else { return nil }
    return Program(
      function: "transaction", input: .keyword("T\(place + 1)"), opening: statements.dropLast(),
      report: .dependencies, ending: ending)
  }

  /// The live keys slide upwards, so that lists stay short and inserts keep happening.
  private mutating func random(_ draw: Draw, now: LocalTime, reads isReadOnly: Bool) -> Program {
    let interval = max(1, workload.keyLifetime.count / Int64(workload.keys))
    let first = UInt64(max(0, now.nanoseconds) / interval)
    var statements: [Statement] = []
    statements.reserveCapacity(Int(workload.statements))
    for number in 0...draw.below(workload.statements) {
      let draw = draw.purpose(number + 1)
      let key = first + draw.purpose(1).below(workload.keys)
      let reads = isReadOnly || draw.purpose(2).below(2) == 0
      if workload.kind == .mixed {
        statements.append(mixed(draw.purpose(3), key: key, reads: reads, locks: !isReadOnly))
      } else if reads {
        statements.append(.read(key))
      } else {
        valueCount += 1
        let value = valueCount * Int64(workload.clients) + Int64(place)
        statements.append(workload.kind == .listAppend ? .append(key, value) : .write(key, value))
      }
    }
    guard workload.kind != .mixed else {
      return Program(function: "transaction", opening: statements, report: .dependencies)
    }
    return Self.transaction(of: statements)
  }

  /// Small values, so that a compare-and-set often matches.
  private func mixed(_ draw: Draw, key: UInt64, reads: Bool, locks: Bool) -> Statement {
    let (one, other) = (draw.purpose(1).below(3), draw.purpose(2).below(3))
    if reads { return .select(key..<key + 1 + one, forUpdate: locks && other == 0) }
    return switch draw.below(5) {
    case 0: .increment(key, by: 1)
    case 1: .compareAndSet(key, expected: Int64(one), new: Int64(other))
    case 2: .delete(key)
    default: .write(key, Int64(one))
    }
  }

  private func counter(_ draw: Draw, reads: Bool) -> Program {
    let (key, protection) = (draw.below(workload.keys), workload.protection)
    if reads {
      return Program(function: "read", key: .key(key), opening: [.read(key)], report: .counter)
    }
    let isAtomic = protection == .atomic
    let read = Statement.select(key.alone, forUpdate: protection == .forUpdate)
    return Program(
      function: "increment", key: .key(key), opening: [isAtomic ? .increment(key, by: 1) : read],
      decision: isAtomic ? .nothing : .writeBack(comparing: protection == .compareAndSet),
      report: .counter)
  }

  /// Transfers use atomic increments, so only an audit can go wrong.
  private func bank(_ draw: Draw, reads: Bool) -> Program {
    if reads {
      return Program(
        function: "read", opening: (0..<workload.keys).map(Statement.read), report: .balances)
    }
    let source = draw.purpose(1).below(workload.keys)
    let target = (source + 1 + draw.purpose(2).below(workload.keys - 1)) % workload.keys
    let amount = Int64(1 + draw.purpose(3).below(10))
    return Program(
      function: "transfer", input: .list([.key(source), .key(target), .integer(amount)]),
      opening: [.increment(source, by: -amount), .increment(target, by: amount)], report: .nothing)
  }

  private func checkThenAct(_ draw: Draw, reads: Bool) -> Program {
    let first = draw.purpose(1).below(workload.keys) * TransactionWorkload.stride
    let isShift = workload.kind == .onCall
    let range = first..<first + (isShift ? 2 : 8)
    let own = first + draw.purpose(2).below(UInt64(range.count))
    let query = Statement.select(range, forUpdate: !reads && workload.protection == .forUpdate)
    if reads {
      return Program(function: "read", key: .key(first), opening: [query], report: .occupancy)
    }
    let undoes = draw.purpose(3).below(5) < 2
    if undoes, isShift {
      return Program(
        function: "return", key: .key(first), opening: [.write(own, 1)], report: .nothing)
    }
    let lock = Statement.increment(first + TransactionWorkload.stride - 1, by: 1)
    return Program(
      function: isShift ? "leave" : undoes ? "cancel" : "book", key: .key(first),
      opening: workload.protection == .materialized ? [lock, query] : [query],
      decision: isShift ? .leave(own) : undoes ? .cancel : .book(own), report: .occupancy)
  }
}
