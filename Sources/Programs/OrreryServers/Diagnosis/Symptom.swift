import Determinism
import OrreryBase
import ProtocolKit
import Supervisor

/// What is wrong with a program, as two predicates that complete a sentence about its node.
struct Symptom {
  /// The predicate that is the same for every seed, from which the signature is computed.
  let kind: String
  /// The predicate for this run, with its values.
  let detail: String
  /// The other facts that are known, such as the failed test or that the program hangs.
  var facts: FindingSubject = FindingSubject()
}

extension Symptom {
  /// Creates the symptom of a failed test.
  init(_ test: FailedTest) {
    self.init(kind: test.symptom, detail: test.detail)
    facts.test = test
  }

  /// Creates the symptom of failed tests that their runner has counted and not named.
  ///
  /// Their number is part of the signature, so that a baseline does not hide one more.
  init(unnamedFailures count: Int) {
    let kind: String =
      "failed \(count) \(count == 1 ? "test" : "tests") that its runner did not name"
    self.init(kind: kind, detail: kind)
    facts.unnamedFailures = count
  }

  /// Creates the symptom of a program that has stopped making progress.
  init(hang kind: String, detail: String) {
    self.init(kind: kind, detail: detail)
    facts.isHang = true
    facts.isSilence = true
  }

  /// Creates the symptom of threads that wait for each other's locks.
  init(deadlockOf places: [ThreadPlace]) {
    self.init(
      kind: "deadlocked" + places.functions.asPlaces, detail: "is in a deadlock: \(places.words)")
  }
}

extension [String] {
  /// The end of a kind that names these functions, whichever threads were in them.
  var asPlaces: String { isEmpty ? "" : " in \(Sentence.list(withoutRepeats.sorted()))" }
}

extension [ThreadPlace.Frame] {
  var words: String {
    prefix(3).map { $0.function + ($0.source.map { " (\($0))" } ?? "") }.joined(separator: " from ")
  }

  /// The innermost function, unless that only wraps a lock, and so is the same for all deadlocks.
  fileprivate var function: String? {
    let wrappers: [String] = [
      "lock", "rlock", "rdlock", "wrlock", "mutexlock", "acquire", "wait", "enter",
    ]
    let names: [String] = map(\.function)
    return names.first { !wrappers.contains($0.split { !$0.isLetter }.last?.lowercased() ?? "") }
      ?? names.first
  }
}

extension [ThreadPlace] {
  /// Those of the blocked threads, or else of all.
  var functions: [String] {
    (contains(where: \.isBlocked) ? filter(\.isBlocked) : self).compactMap(\.frames.function)
  }

  /// A clause for each thread, the blocked ones first; alike threads are counted.
  var words: String {
    let all: [ThreadPlace] = filter(\.isBlocked) + filter { !$0.isBlocked }
    let texts: [String] = all.map {
      ($0.frames.isEmpty ? "" : ", in \($0.frames.words),") + " waits \($0.wait)"
    }
    let kinds: [String] = texts.withoutRepeats
    let clauses: [String] = kinds.prefix(8).map { text in
      let names: [String] = zip(all, texts).filter { $1 == text }.map(\.0.name)
      return names[0] + (names.count > 1 ? " (like \(names.count - 1) more)" : "") + text
    }
    return (clauses + (kinds.count > 8 ? ["others wait elsewhere"] : [])).joined(separator: "; ")
  }
}
