import Checking
import Determinism
import Histories

/// Tells anomalies in words; `T7` is the transaction at position 7 of the history.
struct AnomalyWording {
  typealias Step = TransactionTable.Step

  let table: TransactionTable

  func id(_ transaction: Int32) -> OperationID { OperationID(Int(transaction)) }

  /// `T7`, for the transaction of a step.
  func who(_ step: Int32) -> String { "T\(table[step].transaction)" }

  func key(of step: Int32) -> Sentence {
    "key \(Subject("key", name: table.name(ofKey: table[step].key)))"
  }

  /// `read key 1 = [2 3]`, `wrote key 1 = 2` or `appended 2 to key 1`.
  func action(_ step: Int32) -> Sentence {
    let value = table.value(of: table[step])
    guard table[step].isWrite else { return "read \(key(of: step)) = \(value.excerpt)" }
    return table.datatype == .list
      ? "appended \(value: value) to \(key(of: step))" : "wrote \(key(of: step)) = \(value: value)"
  }

  /// `append of 2` or `write of 2`.
  func noun(_ write: Int32) -> Sentence {
    "\(table.datatype == .list ? "append" : "write") of \(value: table.value(of: table[write]))"
  }

  /// `T7's append of 2`.
  func owned(_ write: Int32) -> Sentence { "\(who(write))'s \(noun(write))" }

  func anomaly(_ flaw: Flaw, of kind: Flaw.Kind, named name: String) -> Anomaly {
    let operations = ([flaw.step] + flaw.others).map { id(table[$0].transaction) }.distinct
    var anomaly = Anomaly(
      name, key: table.name(ofKey: table[flaw.step].key), operations: operations,
      saying: sentence(flaw, of: kind))
    if kind == .lostUpdate {
      let (first, second) = (flaw.others[0], flaw.step)
      anomaly.cycle = [(first, second), (second, first)].map { read, other in
        let reason = Dependency(.rw, step: read)
        return edge(
          Cycle.Hop(
            source: table[read].transaction, target: table[other].transaction, reason: reason))
      }
    }
    return anomaly
  }

  private func sentence(_ flaw: Flaw, of kind: Flaw.Kind) -> Sentence {
    let read: Sentence = "\(who(flaw.step)) \(action(flaw.step))"
    let (other, value) = (flaw.others.first ?? flaw.step, table.value(flaw.value))
    return switch kind {
    case .garbageRead: "\(read), but no transaction wrote \(value: value) to that key"
    case .duplicateElements: "\(read), in which the one append of \(value: value) appears twice"
    case .cyclicVersions: cyclicVersions(flaw)
    case .abortedRead: "\(read) and so observed \(owned(other)), but \(who(other)) aborted"
    case .intermediateRead:
      "\(read), an intermediate state: \(owned(other)) was not its last to that key"
    case .dirtyUpdate:
      "\(read), in which \(owned(flaw.others[1])) committed on top of \(owned(other)), which aborted"
    case .futureRead: "\(read) and so observed its own \(noun(other)) before making it"
    case .incompatibleOrder where flaw.others.count == 2:
      "\(read), in which \(owned(flaw.others[1])) does not follow its earlier \(noun(other))"
    case .incompatibleOrder:
      "\(read) and \(who(other)) \(action(other)): neither is a prefix of the other"
    case .missedOwnWrite: "\(read), which does not reflect its own earlier \(noun(other))"
    case .nonRepeatableRead:
      "\(who(other)) \(action(other)) and then \(action(flaw.step)): a non-repeatable read"
    case .lostUpdate:
      "\(who(other)) and \(who(flaw.step)) both \(action(other)), and both committed a write to it"
    }
  }

  private func cyclicVersions(_ flaw: Flaw) -> Sentence {
    let start: Sentence = "the assumed version order of \(key(of: flaw.step)) has a cycle: "
    guard table[flaw.step].isWrite else {
      let earlier = flaw.others[0]
      return start
        + "\(who(flaw.step)) read its initial state after \(who(earlier)) \(action(earlier))"
    }
    let versions = ([flaw.step] + flaw.others + [flaw.step]).map {
      table.value(of: table[$0]).excerpt
    }
    return start + "\(versions.joined(separator: " before "))"
  }
}
