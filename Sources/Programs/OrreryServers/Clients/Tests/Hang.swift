import Determinism
import OrreryBase
import Supervisor

/// Where the threads of a test that has not ended are, by its runtime's traceback or else by their native stacks.
struct Hang {
  let survey: ProgramSurvey
  let traceback: Traceback
  private let dump: StackDump
  /// Empty if the traceback of one thread tells all.
  private let places: [ThreadPlace]

  init(survey: ProgramSurvey, native: [ThreadPlace], lines: [String]) {
    (self.survey, traceback, dump) = (survey, Traceback(lines), StackDump(lines))
    places =
      traceback.function == nil
      ? native.filter { !$0.frames.isEmpty } : dump.places.count > 1 ? dump.places : []
  }

  /// Threads that still poll are elsewhere with each seed, so they count only if nothing else is known.
  var kind: String {
    let isSettled: Bool = survey.isStuck || places.contains(where: \.isBlocked)
    if let function = traceback.function, places.isEmpty || !isSettled {
      return "hung in \(function)"
    }
    return "hung" + (places.functions + [traceback.test].compactMap(\.self)).asPlaces
  }

  var words: String {
    [placeOfTest, places.isEmpty ? nil : places.words, survey.words].compactMap(\.self).joined(
      separator: "; ")
  }

  private var placeOfTest: String? { traceback.words.map { "it is in \($0)" } }

  /// Nil unless it is certain; `cycle` is what the supervisor has found.
  func deadlock(of cycle: [ThreadPlace]) -> Symptom? {
    if dump.isCycle, !dump.places.isEmpty { return Symptom(deadlockOf: dump.places) }
    guard !cycle.isEmpty else {
      return survey.isStuck
        ? Symptom(hang: kind, detail: "is in a deadlock, since nothing can wake it: \(words)") : nil
    }
    let symptom: Symptom = Symptom(deadlockOf: cycle)
    return Symptom(
      kind: symptom.kind, detail: symptom.detail + (placeOfTest.map { "; \($0)" } ?? ""))
  }
}

extension ProgramSurvey {
  /// What its threads wait in, as a clause; alike threads are counted.
  var words: String {
    guard waits.count > 1 else { return waits.first.map { "it waits in \($0)" } ?? "it computes" }
    let kinds: [String] = waits.withoutRepeats
    let counted: [String] = kinds.prefix(8).map { kind in
      let count: Int = waits.count { $0 == kind }
      return count == 1 ? kind : "\(kind) (\(count) threads)"
    }
    return
      "its threads wait in \(Sentence.list(counted + (kinds.count > 8 ? ["other calls"] : [])))"
  }
}
