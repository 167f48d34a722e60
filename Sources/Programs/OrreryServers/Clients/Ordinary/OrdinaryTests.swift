import Determinism
import OrreryCapture
import OrrerySuites
import Simulation
import Text

/// The key `clients.ordinary_tests`: the tests assume healthy servers, so an error under a fault is no finding.
struct OrdinaryTests: Sendable {
  /// How many tests the runner announces; with none, the whole suite counts as one test.
  private(set) var count: Int = 0
  /// The mean activity of the cluster during a test without faults, as `TestEpisodes` measures it.
  ///
  /// If it is nil, faults are not aimed at tests.
  private(set) var activity: UInt64?
  /// Whether the suite runs again after the heal.
  private(set) var repeats: Bool = true
  /// The tests that fail in a second pass even without faults, by their names in the log.
  private(set) var unrepeatable: [String] = []
  /// The tests that fail in the first pass even without faults, which are left out of the verdict.
  private(set) var failing: [String] = []
  /// How many tests the second pass skips without faults; nil if that is not known.
  private(set) var skipped: Int?
  /// Whether an error under a fault is a finding all the same.
  private(set) var isStrict: Bool = false
  /// The faults of the requests that the run without faults has shown.
  let rounds: FaultRounds
  /// The places of that run's courses, by the names of their tests.
  private(set) var courses: SortedMap<String, Int> = SortedMap()

  init(_ section: inout StrictObject) throws(ScenarioError) {
    count = try section.optional("count")?.integer(in: 0...1 << 30) ?? count
    activity = (try section.optional("activity")?.integer(in: 1...1 << 40) as Int?).map(UInt64.init)
    repeats = try section.value("repeat", default: .flag(repeats)).boolean()
    unrepeatable = try section.optional("unrepeatable")?.words() ?? []
    failing = try section.optional("failing")?.words() ?? []
    skipped = try section.optional("skipped")?.integer(in: 0...1 << 30)
    isStrict = try section.value("strict", default: .flag(isStrict)).boolean()
    rounds = FaultRounds(for: try RequestSurvey(&section))
    for (place, course) in rounds.survey.courses.enumerated() { courses[course.test] = place }
  }
}

extension ServerOptions {
  func requireOneSuite(at clients: StrictValue) throws(ScenarioError) {
    guard ordinaryTests != nil, let place = clients.values(of: "ordinary_tests").first else {
      return
    }
    guard case .testPrograms = self.clients, cluster.clients.count == 1, variations != nil else {
      throw place.failure(
        "ordinary_tests needs one test program, and system.options.variations",
        hint: "orrery test --faults writes such a scenario")
    }
  }
}
