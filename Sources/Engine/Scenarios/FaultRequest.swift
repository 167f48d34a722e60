import Determinism
package import Simulation
package import Text

/// A fault that a test program asks for during its run.
package struct FaultRequest: Sendable {
  /// The mark that each request reaches, so that an outcome tells how many there were.
  package static let mark: String = "fault-requested"
  /// The most steps of a flapping partition.
  private static let mostSteps: Int64 = 10_000

  /// What it asks for.
  package let kind: FaultKind
  /// Their times count from the request.
  package let entries: [FaultPlan.Entry]
  /// Whether it says how long it lasts.
  package let hasLength: Bool
  /// The value that names its kind, for errors.
  package let action: StrictValue

  /// Reads an entry of a script without `at`; one without `for` lasts as long as any may.
  package init(_ source: SourceText, in scenario: Scenario) throws(ScenarioError) {
    let written: JSON5Value = try JSON5Parser.parse(source)
    var section: StrictObject = try StrictValue(written, label: "a fault", in: source).peek()
    if let time = section.optional("at") {
      throw time.failure("a fault that a test asks for begins at once", hint: "remove at")
    }
    action = try section.required("do", example: #""crash""#)
    kind = try action.choice(of: "fault", as: FaultKind.self)
    let longest: Nanoseconds = WorldConfiguration.longestSteering
    let length: StrictValue? = section.optional("for")
    let span: Nanoseconds = try length?.duration() ?? longest
    if let length, span > longest { throw length.failure("for must be at most 1h") }
    if let period = section.optional("period"),
      span.count / max(1, try period.duration().count) > Self.mostSteps
    {
      throw period.failure(
        "this would flap more than \(Self.mostSteps) times", hint: "give a shorter for")
    }
    hasLength = length != nil
    // In a row of restarts, `for` is the length of each, so it stays required.
    let isOpen: Bool = !hasLength && !kind.has(.rolls)
    let whole: JSON5Value = isOpen ? written.setting("for", to: .duration(longest)) : written
    entries = try FaultSection.scripted(
      StrictValue(whole.setting("at", to: .text("0s")), label: "a fault", in: source),
      in: scenario.cluster, chaos: .start + longest,
      disk: scenario.system.faultyDisk(in: scenario.world))
  }
}
