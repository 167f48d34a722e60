import Determinism
import ProtocolKit

/// Numbered plans, and which of them a record is made from: a name server's configuration, for one.
///
/// Plans are published, applied to the record, and cleaned away when they are old. A record whose plan
/// was cleaned away is empty. After the public account of the outage of Amazon DynamoDB in us-east-1 on
/// 19 and 20 October 2025.
struct PlanStore: ReplicatedApplication {
  /// What changes the store.
  enum Command: Hashable, Sendable {
    /// Add the next plan.
    case publish
    /// Make the record from a plan, if that is newer than the record's, or in any case.
    case apply(plan: UInt64, ifNewer: Bool)
    /// Delete all plans below one, sparing the record's, or in any case.
    case clean(below: UInt64, sparesActive: Bool)
  }

  /// What reads the store.
  enum Query: Hashable, Sendable {
    /// The newest plan, and the one of the record.
    case plans
    /// The record.
    case record
  }

  /// What the store answers.
  enum Response: Hashable, Sendable {
    /// The newest plan, and the one of the record; zero if there is none.
    case plans(newest: UInt64, active: UInt64)
    /// The plan that the record is made from; nil if the record is empty.
    case record(UInt64?)
    /// The command was carried out, or its condition did not hold.
    case done(Bool)
  }

  /// The plans that were not cleaned away.
  private(set) var plans: ContiguousArray<UInt64> = []
  /// The newest plan.
  private(set) var newest: UInt64 = 0
  /// The plan of the record; zero before the first.
  private(set) var active: UInt64 = 0

  /// Creates a store without plans.
  init() {}

  /// Carries out a command.
  mutating func apply(_ command: Command) -> Response {
    switch command {
    case .publish:
      newest += 1
      plans.append(newest)
      return .done(true)
    case .apply(let plan, let ifNewer):
      guard !ifNewer || plan > active else { return .done(false) }
      active = plan
      return .done(true)
    case .clean(let bound, let sparesActive):
      plans.removeAll { $0 < bound && !(sparesActive && $0 == active) }
      return .done(true)
    }
  }

  /// Answers a query.
  func answer(_ query: Query) -> Response {
    switch query {
    case .plans: .plans(newest: newest, active: active)
    case .record: .record(plans.contains(active) ? active : nil)
    }
  }

  /// Shows the plans and which of them count.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(newest, active)
    for plan in plans { visitor.visit(plan) }
  }

  /// What a command did to the record.
  func telling(
    of command: Command, to earlier: PlanStore, response: Response
  ) -> Sentence? {
    switch (command, response) {
    case (.apply(let plan, _), .done(true)):
      """
      the store activates plan \(Self.subject(plan)) in place of plan \
      \(Self.subject(earlier.active))
      """
    case (.apply(let plan, _), .done(false)):
      "the store rejects plan \(Self.subject(plan)): plan \(Self.subject(active)) is active"
    case (.clean(let bound, _), _) where earlier.plans.contains(active) && !plans.contains(active):
      """
      the store deletes all plans below \(Self.subject(bound)), including the active plan \
      \(Self.subject(active))
      """
    case (.clean(let bound, _), _) where earlier.plans != plans:
      "the store deletes the inactive plans below \(Self.subject(bound))"
    default: nil
    }
  }

  /// The plan that a command applies, or below which it deletes.
  static func subjects(of command: Command) -> [Subject] {
    switch command {
    case .publish: []
    case .apply(let plan, _), .clean(let plan, _): [subject(plan)]
    }
  }

  /// A plan, as stories follow it.
  static func subject(_ plan: UInt64) -> Subject { Subject("plan", name: plan) }
}

extension PlanStore.Command: BinaryCodable {
  /// Reads a command.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .publish
    case 2: self = .apply(plan: try reader.readNumber(), ifNewer: try reader.readFlag())
    case 3: self = .clean(below: try reader.readNumber(), sparesActive: try reader.readFlag())
    default: throw reader.failure("a command of a plan store")
    }
  }
}

extension PlanStore.Command: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .publish: visitor.visit(case: 1)
    case .apply(let plan, let ifNewer): visitor.visit(case: 2, plan, ifNewer)
    case .clean(let bound, let sparesActive): visitor.visit(case: 3, bound, sparesActive)
    }
  }

  /// The command in words.
  var description: String {
    switch self {
    case .publish: "publish a plan"
    case .apply(let plan, let ifNewer): "apply plan \(plan)\(ifNewer ? " if it is newer" : "")"
    case .clean(let bound, let sparesActive):
      "delete plans below \(bound)\(sparesActive ? " except the active one" : "")"
    }
  }
}

extension PlanStore.Query: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: self == .plans ? 1 : 2)
  }

  /// The query in words.
  var description: String { self == .plans ? "list plans" : "read the record" }
}

extension PlanStore.Response: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .plans(let newest, let active): visitor.visit(case: 1, newest, active)
    case .record(let plan): visitor.visit(case: 2, plan)
    case .done(let isDone): visitor.visit(case: 3, isDone)
    }
  }

  /// The response in words.
  var description: String {
    switch self {
    case .plans(let newest, let active): "plan \(newest) is the newest, \(active) is active"
    case .record(let plan): plan.map { "the record of plan \($0)" } ?? "an empty record"
    case .done(let isDone): isDone ? "done" : "refused"
    }
  }
}
