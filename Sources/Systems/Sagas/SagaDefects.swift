import ProtocolKit

/// Known bugs of sagas, as switches; all off gives sagas as published.
struct SagaDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Creates a set of defects.
  init(rawValue: UInt32) {
    self.rawValue = rawValue
  }

  /// A step is asked for before the log says so on the disk: after a loss of power it is never compensated.
  static let asksBeforeLogged = SagaDefects(rawValue: 1 << 0)

  /// A service forgets that it compensated a step that it never saw, and carries it out when it comes.
  static let noTombstone = SagaDefects(rawValue: 1 << 1)

  /// A service gives back what was never taken.
  static let compensatesNothing = SagaDefects(rawValue: 1 << 2)

  /// A step that is asked for again is carried out again.
  static let stepNotIdempotent = SagaDefects(rawValue: 1 << 3)

  /// A compensation that is asked for again is carried out again.
  static let compensationNotIdempotent = SagaDefects(rawValue: 1 << 4)

  /// Compensations run in the order of the steps.
  static let compensatesForwards = SagaDefects(rawValue: 1 << 5)

  /// A step without an answer counts as not done, so it is not compensated.
  static let skipsUnanswered = SagaDefects(rawValue: 1 << 6)

  /// An orchestrator gives up and compensates behind the pivot, too.
  static let ignoresPivot = SagaDefects(rawValue: 1 << 7)

  /// A compensation without an answer is given up like a step.
  static let givesUpCompensating = SagaDefects(rawValue: 1 << 8)

  /// Every defect with the name that scenarios use, in the order of introduction.
  static let catalogue: [(slug: String, defect: SagaDefects)] = [
    ("saga-compensation-lost", .asksBeforeLogged),
    ("saga-step-after-compensation", .noTombstone),
    ("saga-compensates-nothing", .compensatesNothing),
    ("saga-step-twice", .stepNotIdempotent),
    ("saga-compensation-twice", .compensationNotIdempotent),
    ("saga-compensates-forwards", .compensatesForwards),
    ("saga-skips-unanswered-step", .skipsUnanswered),
    ("saga-ignores-pivot", .ignoresPivot),
    ("saga-gives-up-compensating", .givesUpCompensating),
  ]

  /// The rules that would end a run at the first step of a bug, before its harm shows.
  static let waivers: [DefectWaiver<SagaDefects>] = [
    DefectWaiver(.asksBeforeLogged, waives: [SagaRule.saidIsDurable]),
    DefectWaiver(.ignoresPivot, waives: [SagaRule.consistentLog]),
  ]
}
