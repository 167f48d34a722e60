import Checking
import Histories

/// What a committed transaction read and wrote, with the server's commit sequence numbers.
///
/// In a history it is `[[:r low high snapshot] [:w key] [:commit csn]]`, with `high` included.
struct AccessRecord {
  private(set) var reads: [(range: Range<UInt64>, snapshot: UInt64)] = []
  private(set) var writes: [UInt64] = []
  private(set) var csn: UInt64 = 0

  init(_ steps: [Program.Step], csn: UInt64) {
    self.csn = csn
    for (statement, answer) in steps {
      if statement.reads { reads.append((statement.range, answer.snapshot.horizon)) }
      let wrote =
        if case .increment = statement { !answer.result.rows.isEmpty } else {
          answer.result == .updated(true)
        }
      if wrote, !writes.contains(statement.range.lowerBound) {
        writes.append(statement.range.lowerBound)
      }
    }
  }

  init(_ value: Value) {
    for part in (value.elements ?? []).compactMap(\.elements) {
      let numbers = part.compactMap(\.integer).map { UInt64($0) }
      switch part.first {
      case .keyword("r"): reads.append((numbers[0]..<numbers[1] + 1, numbers[2]))
      case .keyword("w"): writes.append(numbers[0])
      default: csn = numbers[0]
      }
    }
  }

  var value: Value {
    let part = { (name: String, numbers: [UInt64]) in
      Value.list([.keyword(name)] + numbers.map(Value.key))
    }
    return .list(
      reads.map { part("r", [$0.range.lowerBound, $0.range.upperBound - 1, $0.snapshot]) }
        + writes.map { part("w", [$0]) } + [part("commit", [csn])])
  }
}
