import PropertyCheckers
import Checking
public import Exploration
public import Histories

extension HistoryJudge {
  /// A history as a checker is to see it, and which operation of the whole one each of its operations was.
  public typealias View = (history: History, origins: [OperationID])

  /// Asks the checker of a name, such as `once?guarantee=at-most`; there has to be one.
  ///
  /// It sees the whole history, unless `view` makes something else of it.
  public init(
    _ declaration: System.Judge, by name: String, needsWholeRun: Bool = false,
    isPromised: Bool = true, of view: (@Sendable (History) -> View)? = nil
  ) {
    guard let checker = Checkers.named(name) else { preconditionFailure("no checker \(name)") }
    self.init(declaration.name, needsWholeRun: needsWholeRun, isPromised: isPromised) {
      (history) throws(SpecificationError) in
      guard let view else { return try checker.check(history) }
      let (seen, origins) = view(history)
      var assessment = try checker.check(seen)
      for place in assessment.anomalies.indices {
        // Its words count the operations of the view.
        assessment.anomalies[place].cycle = []
        assessment.anomalies[place].operations = assessment.anomalies[place].operations.map {
          origins[$0.position]
        }
      }
      return assessment
    }
  }
}
