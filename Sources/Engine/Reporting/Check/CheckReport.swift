public import Exploration
public import Checking
import Determinism
public import Histories

/// The verdict on a history as machines read it.
public struct CheckReport: Encodable, Sendable {
  /// How many operations ended how.
  public struct Counts: Encodable, Sendable {
    /// All operations.
    public var total = 0
    /// Operations that happened.
    public var ok = 0
    /// Operations that certainly did not happen.
    public var fail = 0
    /// Operations with an unknown fate.
    public var info = 0

    fileprivate mutating func count(_ operation: Operation) {
      total += 1
      switch operation.completion {
      case .ok: ok += 1
      case .fail: fail += 1
      case .info: info += 1
      }
    }
  }

  /// Why a history is invalid.
  public struct ExplanationReport: Encodable, Sendable {
    /// The object at fault, where there are several.
    public var key: String?
    /// The first operation that no order allows.
    public var operation: OperationReport
    /// How many operations on the same object completed before it.
    public var completed_before: Int
    /// The longest valid prefix: a legal order of the operations before it, by place in the history.
    public var valid_prefix: [Int]
    /// The states in which the object can be before it.
    public var possible_states: [String]
    /// How many such states there are.
    public var possible_state_count: Int
    /// A smallest part of the history that is invalid in the same way, if it was looked for.
    public var minimal: [OperationReport]?
    /// What a few operations contradict each other about, where a monitor found them.
    public var conflict: AnomalyReport?
  }

  /// A legal order of the operations on one object.
  public struct OrderReport: Encodable, Sendable {
    /// The object, or null when all were judged together.
    public var key: String?
    /// Operations in the order in which they take effect, by place in the history.
    public var order: [Int]
    /// The first of them in words, for people.
    public var beginning: [String]

    private enum CodingKeys: CodingKey { case key, order }
  }

  /// One thing that should not be in the history.
  public struct AnomalyReport: Encodable, Sendable {
    /// Its name.
    public var name: String
    /// The object at fault, where there are several.
    public var key: String?
    /// What happened, in a sentence.
    public var text: String
    /// The operations that show it.
    public var operations: [OperationReport]
    /// The dependencies of its cycle, if it has one.
    public var cycle: [CycleEdgeReport]?
    /// The opening of `text` without the list of the cycle's edges, or nil if it lists none; JSON omits it.
    var gist: String?

    private enum CodingKeys: CodingKey { case name, key, text, operations, cycle }
  }

  /// Something counted or measured.
  public struct FactReport: Encodable, Sendable {
    /// What it is.
    public var name: String
    /// The value as EDN writes it.
    public var value: String
  }

  /// The version of this schema.
  public let schema = "orrery/1"
  /// The file by the name that the user gave it, to tell several apart.
  public var file: String?
  /// `valid`, `invalid` or `unknown`.
  public let verdict: Outcome.Verdict
  /// The property that was examined.
  public let checker: String
  /// The model, for properties that need one.
  public let model: String?
  /// What the history holds.
  public let operations: Counts
  /// The proof of a valid history.
  public let linearization: [OrderReport]?
  /// The reason of an invalid one.
  public let explanation: ExplanationReport?
  /// What should not be there.
  public let anomalies: [AnomalyReport]
  /// How many more anomalies were counted than are listed, if any: checkers list the first of each kind.
  public let unlisted_anomalies: Int?
  /// What was counted or measured.
  public let facts: [FactReport]
  /// What would help to decide an undecided one, or may be wrong about an invalid one.
  public let advice: String?
  /// What was assumed about the file.
  public let notices: [String]
  /// How many events belong to no client, such as those of a nemesis.
  public let other_events: Int
  /// The events of the nemesis, if there are any.
  public let nemesis: [NemesisReport]?
  /// Which isolation levels hold, if the history is one of transactions.
  public let isolation: IsolationReport?

  /// Describes an assessment of a file's history.
  public init(_ assessment: Assessment, of file: HistoryFile, checker: String, model: String?) {
    self.init(assessment, of: file, checker: checker, model: model, notices: [], triesHints: true)
  }

  /// Describes an assessment with further notes; trying hints costs up to another verdict.
  package init(
    _ assessment: Assessment, of file: HistoryFile, checker: String, model: String?,
    notices: [String], triesHints: Bool
  ) {
    let history = file.history
    let isSilent = assessment.outcome == .valid && assessment.anomalies.isEmpty
    let narrator = Narrator(file, locates: !isSilent)
    let idleness = assessment.outcome == .valid ? NemesisReport.notice(about: file) : nil
    let isIsolated = assessment.outcome == .valid && assessment.isolation != nil
    let turns = isIsolated ? IsolationReport.notice(about: file) : nil
    let notes = assessment.isolation?.notes ?? []
    self.notices = file.notices + notices + notes + [idleness, turns].compactMap(\.self)
    isolation = assessment.isolation.map(IsolationReport.init)
    nemesis = NemesisReport.all(of: file)
    unlisted_anomalies = Self.unlisted(in: assessment)
    other_events = file.foreignEvents
    self.checker = checker
    self.model = model
    var counts = Counts()
    for operation in history.operations { counts.count(operation) }
    operations = counts
    switch assessment.outcome {
    case .valid:
      verdict = .valid
      advice = nil
    case .invalid:
      verdict = .invalid
      advice = assessment.explanation.flatMap { explanation in
        guard triesHints, let model else { return nil }
        return ModelHint.text(for: explanation, in: history, model: model)
      }
    case .unknown(let help):
      verdict = .unknown
      advice = assessment.structuredAdvice.map(narrator.inLines) ?? help
    }
    linearization = assessment.linearization.map { Self.orders($0, narrator: narrator) }
    explanation = assessment.explanation.map { ExplanationReport($0, narrator: narrator) }
    anomalies = assessment.anomalies.map { AnomalyReport($0, narrator: narrator) }
    facts = assessment.facts.map { FactReport(name: $0.name, value: $0.value.description) }
  }

  private static let mostWords = 12

  private static func orders(
    _ linearization: Linearization, narrator: Narrator
  ) -> [OrderReport] {
    linearization.partitions.map { partition in
      OrderReport(
        key: partition.key.flatMap(name(of:)), order: partition.order.map(\.position),
        beginning: partition.order.prefix(mostWords).map { narrator.unplaced($0).text })
    }
  }

  /// Checkers that cut their lists count each kind in a fact such as `lost-count`.
  private static func unlisted(in assessment: Assessment) -> Int? {
    let count = assessment.facts.reduce(0) { sum, fact in
      let listed = assessment.anomalies.count { "\($0.name)-count" == fact.name }
      return listed == 0 ? sum : sum + max(0, Int(fact.value.integer ?? 0) - listed)
    }
    return count > 0 ? count : nil
  }

  /// The name of a key; histories about one object have none.
  fileprivate static func name(of key: Value) -> String? {
    key == .none ? nil : key.description
  }
}

extension CheckReport.ExplanationReport {
  fileprivate init(_ explanation: Explanation, narrator: Narrator) {
    key = explanation.key.flatMap(CheckReport.name(of:))
    operation = narrator.operation(explanation.operation)
    completed_before = explanation.completedBefore
    valid_prefix = explanation.linearization.map(\.position)
    possible_states = explanation.possibleStates
    possible_state_count = explanation.possibleStateCount
    minimal = explanation.minimal.map { $0.map(narrator.operation) }
    conflict = explanation.conflict.map {
      CheckReport.AnomalyReport(
        Anomaly("conflict", operations: $0.operations, text: $0.reason), narrator: narrator)
    }
  }
}

extension CheckReport.AnomalyReport {
  fileprivate init(_ anomaly: Anomaly, narrator: Narrator) {
    name = anomaly.name
    key = anomaly.key.flatMap(CheckReport.name(of:))
    text = narrator.inLines(anomaly.structuredText)
    gist = anomaly.gist
    operations = anomaly.operations.map(narrator.operation)
    cycle = anomaly.cycle.isEmpty ? nil : anomaly.cycle.map(CycleEdgeReport.init)
  }
}
