import Checking
import Determinism
import Exploration
import Histories
import Simulation

/// What a violation is about: the terms, entries and tokens in its sentence and the keys and values
/// of its operations, but not the nodes.
struct Topics {
  let subjects: [Subject]
  /// The transactions of the cycle that shows the violation, if the protocol's notes know them as subjects.
  private let cycle: [Subject]

  init(of record: RunRecord) {
    let operations = record.toldOperations.map {
      record.history.operations[$0.position]
    }
    let all = (record.evidence?.detail.subjects ?? []) + operations.flatMap(\.subjects)
    var seen: Set<Subject> = []
    subjects = all.filter { $0.kind != "node" && seen.insert($0).inserted }
    cycle = record.cycle.isEmpty ? [] : subjects.filter { $0.kind == "transaction" }
  }

  /// Whether the transaction that a sentence names first, and so tells of, is not one of the cycle.
  func isOutsideCycle(_ sentence: Sentence) -> Bool {
    guard let kind = cycle.first?.kind else { return false }
    return sentence.subjects.first { $0.kind == kind }.map { !cycle.contains($0) } ?? false
  }

  /// Whether a sentence speaks only of other things of the same kinds, such as other keys.
  func isAboutOthers(_ sentence: Sentence) -> Bool {
    matches(sentence) == 0 && sentence.subjects.contains(where: hasKind)
  }

  /// Whether, of some kind, a sentence speaks only of other things: of this key, but another value.
  func strays(_ sentence: Sentence) -> Bool {
    let shared = sentence.subjects.filter(subjects.contains).map(\.kind)
    return sentence.subjects.contains { hasKind($0) && !shared.contains($0.kind) }
  }

  /// How many of the subjects a sentence speaks of.
  func matches(_ sentence: Sentence) -> Int { subjects.count(where: sentence.subjects.contains) }

  /// The first of the sentences that speak of the most subjects; nil if none speaks of any.
  func mostTelling(of sentences: [Sentence]) -> Sentence? {
    sentences.filter { matches($0) > 0 }.max { matches($0) < matches($1) }
  }

  /// Whether the violation is about anything of the same kind.
  func hasKind(_ other: Subject) -> Bool { subjects.contains { $0.kind == other.kind } }

  /// Whether a note of the protocol speaks of the same.
  func occur(in note: TraceNote) -> Bool {
    guard case .told(let sentence) = note else { return false }
    return sentence.subjects.contains(where: subjects.contains)
  }
}

extension Operation {
  /// A result with more parts than this is a listing, and says nothing about any one of them.
  private static let mostValues: Int = 3

  /// Its key, and the values that it writes or returns.
  fileprivate var subjects: [Subject] {
    var values = [invocation.input]
    if case .ok(let result) = completion { values.append(result) }
    let parts = values.map(\.leaves).filter { $0.count <= Self.mostValues }.joined()
    let key = invocation.key == .none ? [] : [Subject("key", name: "\(invocation.key)")]
    return key + parts.map { Subject("value", name: "\($0)") }
  }
}

extension Value {
  fileprivate var leaves: [Value] {
    if case .list(let parts) = self { return parts.flatMap(\.leaves) }
    return self == .none ? [] : [self]
  }
}
