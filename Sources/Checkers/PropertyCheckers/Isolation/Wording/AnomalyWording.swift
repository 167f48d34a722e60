import Checking
import Determinism
import Histories

/// The writer of the texts of isolation anomalies, in which `T7` is the transaction at index 7 of the history.
///
/// A step is one read or write of a transaction, given by its index in the `TransactionTable`.
struct AnomalyWording {
  typealias Step = TransactionTable.Step

  let table: TransactionTable

  /// Returns the operation of the history that is the transaction with this index.
  func id(_ transaction: Int32) -> OperationID { OperationID(Int(transaction)) }

  /// Names the transaction that a step belongs to, as in `T7`.
  func who(_ step: Int32) -> StructuredText { "\(transaction: table[step].transaction)" }

  /// Names the key that a step reads or writes, as in `key 1`.
  func key(of step: Int32) -> StructuredText {
    "key \(Subject("key", name: table.name(ofKey: table[step].key)))"
  }

  /// Describes what a step did, as in `read key 1 = [2 3]`, `wrote key 1 = 2` or `appended 2 to key 1`.
  func action(_ step: Int32) -> StructuredText {
    let value = table.value(of: table[step])
    guard table[step].isWrite else {
      let result: StructuredText = keyValue(value) ?? StructuredText(value.excerpt)
      return "read \(key(of: step)) = \(result)"
    }
    return table.datatype == .list
      ? "appended \(value: value) to \(key(of: step))"
      : "wrote \(key(of: step)) = \(written(value))"
  }

  /// Describes a write as a noun phrase, as in `append of 2` or `write of 2`.
  func noun(_ write: Int32) -> StructuredText {
    let value: Value = table.value(of: table[write])
    return table.datatype == .list ? "append of \(value: value)" : "write of \(written(value))"
  }

  /// Returns a reference to the value of a register, or nil if the value is not an integer.
  private func keyValue(_ value: Value) -> StructuredText? {
    guard case .integer(let number) = value else { return nil }
    return "\(reference: .keyValue(number))"
  }

  /// Names a value that was written to a register, and records it as a subject.
  private func written(_ value: Value) -> StructuredText {
    guard let reference = keyValue(value) else { return "\(value: value)" }
    let subject: Sentence = "\(about: Subject("value", name: value))"
    return "\(reference)\(subject)"
  }

  /// Describes a write together with its transaction, as in `T7's append of 2`.
  func owned(_ write: Int32) -> StructuredText { "\(who(write))'s \(noun(write))" }

  /// Describes a flaw, which is an anomaly that a few steps show without a search for cycles.
  func anomaly(_ flaw: Flaw, of kind: Flaw.Kind, named name: String) -> Anomaly {
    let operations = ([flaw.step] + flaw.others).map { id(table[$0].transaction) }.distinct
    var anomaly = Anomaly(
      name, key: table.name(ofKey: table[flaw.step].key), operations: operations,
      describedBy: sentence(flaw, of: kind))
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

  /// Returns the text of the anomaly that a flaw shows.
  private func sentence(_ flaw: Flaw, of kind: Flaw.Kind) -> StructuredText {
    let read: StructuredText = "\(who(flaw.step)) \(action(flaw.step))"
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

  /// Describes a key whose inferred order of versions contradicts itself.
  private func cyclicVersions(_ flaw: Flaw) -> StructuredText {
    let start: StructuredText = "the assumed version order of \(key(of: flaw.step)) has a cycle: "
    guard table[flaw.step].isWrite else {
      let earlier = flaw.others[0]
      return
        "\(start)\(who(flaw.step)) read its initial state after \(who(earlier)) \(action(earlier))"
    }
    let versions = ([flaw.step] + flaw.others + [flaw.step]).map {
      table.value(of: table[$0]).excerpt
    }
    return "\(start)\(versions.joined(separator: " before "))"
  }
}
