public import Checking
public import Determinism
public import Histories

/// A question about what clients saw, by the name that reports and findings use.
public struct HistoryJudge: Sendable {
  /// The property, such as `linearizable`.
  public let property: String
  /// Whether it can be asked only about a run that came to its end.
  public let needsWholeRun: Bool
  /// Whether the system promises it as it is configured; what is not promised is asked by name only.
  public let isPromised: Bool
  /// Whether what is wrong with the beginning of a history is wrong with all of it.
  let isPrefixClosed: Bool
  /// The setting that waives it where it is not promised.
  public private(set) var waiver: String?
  /// Whether reports leave it out unless it is asked for: another judge implies it, or it only looks for losses.
  public private(set) var isOptional: Bool = false
  /// The anomalies that mean a loss of acknowledged data; every run looks for them, promised or not.
  public private(set) var lossAnomalies: [String] = []
  var examine: @Sendable (History) throws(SpecificationError) -> Assessment

  /// Creates a judge.
  public init(
    _ property: String, needsWholeRun: Bool = false, isPromised: Bool = true,
    isPrefixClosed: Bool = false,
    examine: @escaping @Sendable (History) throws(SpecificationError) -> Assessment
  ) {
    self.property = property
    self.needsWholeRun = needsWholeRun
    self.isPromised = isPromised
    self.isPrefixClosed = isPrefixClosed
    self.examine = examine
  }

  /// The same judge, with the setting that reports name where it is not promised.
  public func waived(by setting: @autoclosure () -> String) -> HistoryJudge {
    var judge = self
    if !isPromised { judge.waiver = setting() }
    return judge
  }

  /// The same judge, reported only where a scenario asks for it.
  public var optional: HistoryJudge {
    var judge = self
    judge.isOptional = true
    return judge
  }

  /// The same judge, with its assessment amended, such as by the subjects that a story is to follow.
  public func amending(_ amend: @escaping @Sendable (inout Assessment, History) -> Void)
    -> HistoryJudge
  {
    var judge = self
    judge.examine = { [examine] (history) throws(SpecificationError) in
      var assessment = try examine(history)
      amend(&assessment, history)
      return assessment
    }
    return judge
  }

  /// The same judge, with the anomalies that mean a loss of acknowledged data.
  public func detectingLoss(as anomalies: [String]) -> HistoryJudge {
    var judge = self
    judge.lossAnomalies = anomalies
    return judge
  }
}

/// Which properties are judged besides the machine's own rules.
public struct ScenarioJudges: Sendable {
  /// The property that forbids every loss of acknowledged data.
  public static let lossProperty: String = "no-data-loss"
  /// The property that bounds the time without service.
  public static let outageProperty: String = "availability"

  /// What is asked about what clients saw, in this order.
  public var histories: [HistoryJudge]
  /// Whether operations must complete after the faults have healed.
  public var progress: Bool
  /// The places that some run of a campaign must reach.
  public var goals: [String]
  /// The places that no run may reach.
  public var forbidden: [String]
  /// The functions that may wait for another client however long it takes.
  public var waitingFunctions: [String]
  /// The judges that are not promised, or that the scenario leaves out.
  public var unasked: [HistoryJudge] = []
  /// Whether a loss of acknowledged data is a violation even where the settings allow it.
  public var failsOnLoss: Bool = false
  /// The longest time without service that is no violation; nil for any.
  public var maxOutage: Nanoseconds?

  /// Whether some judge would notice a loss.
  var watchesLosses: Bool { (histories + unasked).contains { !$0.lossAnomalies.isEmpty } }

  /// Creates a bench of judges.
  public init(
    histories: [HistoryJudge], progress: Bool, goals: [String], forbidden: [String] = [],
    waitingFunctions: [String] = []
  ) {
    (self.forbidden, self.waitingFunctions) = (forbidden, waitingFunctions)
    self.histories = histories
    self.progress = progress
    self.goals = goals
  }
}
