import Checking
import Determinism
import Exploration
import Histories
import ProtocolKit
import Simulation

/// What is wrong with a run, and why it is wrong.
struct StoryVerdict {
  private let record: RunRecord
  /// The rule's or the checker's description of the violation, with the names that the story uses.
  private let description: String

  init(_ record: RunRecord, description: String) {
    self.record = record
    self.description = description
  }

  /// The object that the certificate is about.
  var key: String? {
    record.evidence?.explanation?.key.flatMap { $0 == .none ? nil : "\($0)" }
  }

  /// The sentences in which the rule or the checker describes the violation.
  private var detail: [String] {
    withoutLog.split(separator: ". ").reduce(into: []) {
      sentences, part in
      // The ellipsis of an abbreviated list ends no sentence, nor does a line of a quoted log.
      guard let last = sentences.last, last.hasSuffix("..") || part.hasPrefix("| ") else {
        return sentences.append(String(part))
      }
      sentences[sentences.count - 1] += ". " + part
    }
  }

  /// The description without its quote of a real program's log, which the steps of a story quote where it matters.
  private var withoutLog: String {
    guard let quote = record.outcome.finding?.subject?.log?.text else { return description }
    return description.replacing("; " + quote, with: "")
  }

  /// What is wrong, in one sentence.
  var headline: String {
    guard let evidence = record.evidence, let finding = record.outcome.finding else { return "" }
    guard let explanation = evidence.explanation else {
      return StoryWords.sentence(detail.first ?? finding.kind)
    }
    let culprit = operation(explanation.operation)
    let function = culprit.invocation.function
    let answer = OperationWords(culprit).answer
    guard case .ok(let value) = culprit.completion, culprit.invocation.input == .none else {
      let request = OperationWords(culprit).request()
      return "No order of the operations lets \"\(request)\" return \(answer)."
    }
    let others = (evidence.essential?.operations ?? []).map(operation).filter { $0 != culprit }
    if value == .none, others.contains(where: { $0.invocation.input != .none }) {
      return "A \(function) returned nothing although something had been written."
    }
    if others.contains(where: { $0.invocation.input.mentions(value) }), others.count > 1 {
      return "A \(function) returned a stale value: \(answer) had been overwritten before it began."
    }
    if record.failedWrite != nil {
      return "A \(function) returned \(answer), whose write was reported as failed."
    }
    return "A \(function) returned \(answer), which no order of the operations allows."
  }

  /// Why it is wrong, in sentences.
  var reasons: [String] {
    guard let evidence = record.evidence else { return [] }
    guard let explanation = evidence.explanation else {
      // The first sentence is the headline.
      let rest =
        detail.dropFirst().map(StoryWords.sentence) + [evidence.rationale].compactMap(\.self)
      guard let finding = record.outcome.finding else { return rest }
      guard record.cycle.isEmpty else {
        return rest + [
          "So each must come before the next, which no order allows (\(finding.kind))."
        ]
      }
      if evidence.essential != nil,
        record.world.hasHosts || record.world.cluster.naming == .maelstrom
      {
        let words: WorkloadWords = WorkloadWords(record: record)
        let own: [String] = [words.promise, words.extentOfLoss].compactMap(\.self)
        guard own.isEmpty else { return rest + own }
      }
      guard rest.isEmpty else { return rest }
      return evidence.essential == nil
        ? [StoryWords.sentence(finding.kind)]
        : ["The anomaly is \"\(finding.kind)\"; list checkers describes the property."]
    }
    guard let essential = evidence.essential else {
      return [StoryWords.sentence(evidence.detail.text)]
    }
    return order + [choice(explanation)] + (essential.forgotten > 0 ? [certainty(essential)] : [])
  }

  /// In which order the operations must have happened, by their times.
  private var order: [String] {
    // A failed write has no place in any linearization.
    let failed = record.failedWrite
    let operations = record.toldOperations.filter { $0 != failed }.map(operation)
    guard operations.count > 1 else { return [] }
    let facts = zip(operations, operations.dropFirst()).compactMap { earlier, later -> String? in
      guard let end = earlier.completedAt, end < later.invokedAt,
        let ended = earlier.completionTime, let began = later.invocationTime
      else { return nil }
      if record.isUntimed { return "\(name(earlier)) ended before \(name(later)) began." }
      return "\(name(earlier)) ended at \(StoryWords.time(ended)), before "
        + "\(name(later)) began at \(StoryWords.time(began))."
    }
    let isTotal = facts.count == operations.count - 1
    return facts.map(StoryWords.sentence)
      + (isTotal ? ["So every linearization has them in this order."] : [])
  }

  /// What the object could be, and that it cannot give this answer.
  private func choice(_ explanation: Explanation) -> String {
    let culprit = operation(explanation.operation)
    let object = key.map { "key \($0)" } ?? "the object"
    // The value whose write the story shows comes first.
    let shown: String? = (record.world.hasHosts ? record.missedWrite : nil).map {
      "\(operation($0).written)"
    }
    let all: [String] = explanation.possibleStates
    let states = (all.filter { $0 == shown } + all.filter { $0 != shown }).prefix(4)
    let more = explanation.possibleStateCount - states.count
    let list = Sentence.list(
      Array(states) + (more > 0 ? ["\(more) more"] : []), with: "or")
    let answer = OperationWords(culprit).answer
    let caveat = explanation.possibleStateCount > 1 ? ", counting pending operations" : ""
    return "When the \(culprit.invocation.function) took effect, \(object) could only be \(list)"
      + "\(caveat), so it cannot return \(answer)."
  }

  /// How sure that is.
  private func certainty(_ essential: EssentialOperations) -> String {
    let isOne = essential.forgotten == 1
    let others = isOne ? "one other operation" : "\(essential.forgotten) other operations"
    return essential.isSufficient
      ? "No placement of the \(others) makes the history valid."
      : "The verdict also rests on the \(isOne ? "result" : "results") of \(others) before it."
  }

  private func operation(_ id: OperationID) -> Operation {
    record.history.operations[id.position]
  }

  private func name(_ operation: Operation) -> String {
    let answer = OperationWords(operation).answer
    let request = OperationWords(operation).request(namesKey: key == nil)
    return answer == "ok" ? "\"\(request)\"" : "\"\(request) -> \(answer)\""
  }
}

extension Value {
  /// Whether a value is this one, or has it among its parts.
  func mentions(_ value: Value) -> Bool {
    if self == value { return true }
    guard case .list(let parts) = self else { return false }
    return parts.contains { $0.mentions(value) }
  }
}
