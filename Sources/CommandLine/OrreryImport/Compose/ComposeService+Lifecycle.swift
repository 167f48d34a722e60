import Determinism
import OrreryImages
import OrreryUserFiles
import Supervisor
import Text

/// Converts a Compose service's dependencies, health check, restart policy and ports into their equivalents in Orrery's
/// scenario file.
extension ComposeService {
  /// Docker's default for the retries of a health check.
  private static let defaultRetries: Int64 = 3
  /// The cap on a health check's `retries` when `startupTime` multiplies them by its interval, which keeps the product
  /// from overflowing.
  private static let mostRetries: Int64 = 1_000
  /// The highest limit on restarts (Compose's `restart_policy.max_attempts`) that Orrery's scenario file accepts.
  private static let mostRestarts: Int = 1_000_000
  /// The cap on a duration from the Compose file, an hour, which keeps sums of durations from overflowing.
  private static let longestMilliseconds: Double = 3_600_000

  /// The cap on a Compose health check's `interval` in the simulation; a longer one would only delay noticing that a
  /// service is ready again.
  private static let longestInterval: Nanoseconds = .seconds(5)

  /// Whether the service runs once and exits, as a migration does, judged by another's `service_completed_successfully`
  /// condition on it.
  ///
  /// It is valid only after `convertReadiness`.
  var isJob: Bool { keys[["ready", "exit"]] != nil }

  /// The time for which Compose would let the service's health check fail before it gives up.
  var startupTime: Nanoseconds {
    let retries: Int64 =
      resolved[["healthcheck", "retries"]]?.scalar.flatMap { Int64($0) } ?? Self.defaultRetries
    return (duration(at: ["healthcheck", "start_period"]) ?? .zero)
      + (duration(at: ["healthcheck", "interval"]) ?? .zero)
      * min(max(retries, 0), Self.mostRetries)
  }

  /// Converts Compose's `depends_on` and `healthcheck` into the start order (`after`, `after_start`) and readiness
  /// check (`ready`) of Orrery's scenario file.
  mutating func convertReadiness(among all: [ComposeService]) {
    let present: [(name: String, condition: String)] = dependencies.filter {
      all.map(\.name).contains($0.name)
    }
    for (key, isStart) in [("after", false), ("after_start", true)] {
      set(
        key,
        all: present.filter { ($0.condition == "service_started") == isStart }.map {
          Self.role(of: $0.name)
        })
    }
    if all.flatMap(\.dependencies).contains(where: {
      $0 == (name, "service_completed_successfully")
    }) {
      return set("ready", .object(of: [("exit", .flag(true))]))
    }
    // Compose only shows the result of a check that no service waits for.
    let isAwaited: Bool = all.flatMap(\.dependencies).contains { $0 == (name, "service_healthy") }
    let optional: [(String, JSON5Value)] = isAwaited ? [] : [("required", .flag(false))]
    if hasImageCheck, !isAwaited { set("ready", .object(of: optional)) }
    guard let check = written[["healthcheck"]] else { return }
    let test: [String] =
      check[["test"]].map { $0.scalar.map { ["CMD-SHELL", $0] } ?? $0.scalars } ?? []
    guard resolved[["healthcheck", "disable"]]?.scalar != "true", test.first != "NONE" else {
      return set("ready", .object(of: [("healthcheck", .flag(false))]))
    }
    guard let command = ContainerImage.Health(test: test).command else { return }
    let interval: Nanoseconds = duration(at: ["healthcheck", "interval"]) ?? Self.longestInterval
    set(
      "ready",
      .object(
        of: [
          ("command", .list(command.map { .text(project.concealing($0)) })),
          ("every", .duration(min(interval, Self.longestInterval))),
        ] + (duration(at: ["healthcheck", "timeout"]).map { [("timeout", .duration($0))] } ?? [])
          + optional))
  }

  var restartDelay: Nanoseconds? { duration(at: ["deploy", "restart_policy", "delay"]) }

  /// Converts Compose's `restart`, or `deploy.restart_policy` which overrides it, into the service's restart options in
  /// Orrery's scenario file.
  mutating func convertRestarts() {
    let short: [String] = (resolved[["restart"]]?.scalar ?? "").split(separator: ":").map(
      String.init)
    var condition: String = short.first ?? "no"
    var attempts: String? = short.dropFirst().first
    if let policy = resolved[["deploy", "restart_policy"]] {
      condition = policy[["condition"]]?.scalar ?? "any"
      attempts = policy[["max_attempts"]]?.scalar
    }
    guard !["no", "none", "false"].contains(condition) else { return }
    set("restart", .flag(true))
    if condition == "on-failure" { set("restart_after_success", .flag(false)) }
    var fields: [(String, JSON5Value)] = []
    if let restartDelay { fields.append(("delay", .duration(restartDelay))) }
    if let most = attempts.flatMap({ Int($0) }), most > 0 {
      fields.append(("max_attempts", .integer(min(most, Self.mostRestarts))))
    }
    if let window = duration(at: ["deploy", "restart_policy", "window"]), window > .zero {
      fields.append(("window", .duration(window)))
    }
    set("restart_policy", fields.isEmpty ? nil : .object(of: fields))
  }

  /// Converts Compose's `stop_grace_period` and `ports` into `stop_grace` and `publish` in Orrery's scenario file.
  ///
  /// UDP ports and random host ports are dropped, and reported as harmless.
  mutating func convertRunning() {
    set("stop_grace", duration(at: ["stop_grace_period"]).map(JSON5Value.duration))
    var published: [String] = []
    for (_, port) in resolved[["ports"]]?.children ?? [] {
      let target: String = (port[["target"]] ?? port).scalar ?? ""
      guard let local = port[["published"]]?.scalar?.prefix(while: \.isNumber), !local.isEmpty,
        port[["protocol"]]?.scalar ?? "tcp" == "tcp"
      else {
        harmlessOmissions.append("publishing \(target) on a random or UDP port")
        continue
      }
      published.append("\(local):\(target)")
    }
    set("publish", all: published)
  }

  /// Returns the duration, such as `1m30s`, at a path of keys in the Compose service, capped at an hour; nil if it is
  /// not set.
  private func duration(at path: [String]) -> Nanoseconds? {
    let units: [Substring: Double] = ["h": 3_600_000, "m": 60_000, "s": 1_000, "ms": 1]
    return resolved[path]?.scalar.map { text in
      let parts: [Double] = text.prefix(64).matches(of: /([0-9.]+)([a-z]+)/).map {
        (Double($0.1) ?? 0) * (units[$0.2] ?? 0)
      }
      return .milliseconds(Int64(min(parts.reduce(0, +), Self.longestMilliseconds)))
    }
  }
}
