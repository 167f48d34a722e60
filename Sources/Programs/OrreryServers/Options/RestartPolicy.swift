import Determinism
import Text

/// The key `restart_policy` of a role: how soon and how often a server with `restart` starts again.
struct RestartPolicy: Hashable, Sendable {
  private(set) var delay: Nanoseconds = Nanoseconds(ProgramExit.restartDelay)
  private(set) var mostAttempts: Int?
  /// How long a restart counts as an attempt; nil for ever.
  private(set) var window: Nanoseconds?

  init() {}

  init(_ section: inout StrictObject) throws(ScenarioError) {
    delay = max(
      try section.value("delay", default: .duration(delay)).duration(), .milliseconds(100))
    mostAttempts = try section.optional("max_attempts", otherwise: "unlimited")?.integer(
      in: 1...1_000_000)
    window = try section.optional("window", otherwise: "the whole run")?.duration()
  }
}
