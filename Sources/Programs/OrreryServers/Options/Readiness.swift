import Determinism
import Text

/// The key `ready` of a role: all that it names must hold.
struct Readiness: Hashable, Sendable {
  /// How long a container gets of which nothing is known, or of which only the start is awaited.
  static let settling: Int64 = 10_000_000_000

  private(set) var port: UInt16?
  var line: String?
  /// A health check, which must exit with 0.
  var command: [String]?
  private(set) var interval: Nanoseconds = .seconds(2)
  private(set) var timeout: Nanoseconds = .seconds(30)
  /// Whether the program is a job, such as a migration, which is ready when it has exited with 0.
  private(set) var isExit: Bool = false
  /// Whether `exit: false` says that it is no job.
  private(set) var isServer: Bool = false
  /// Whether the boot fails if the health check never passes.
  private(set) var isCheckRequired: Bool = true
  private(set) var usesImageCheck: Bool = true
  /// What an image says, if the role says nothing: its health check, or else the ports that it may open.
  var imageCheck: [String]?
  var likelyPorts: [UInt16]?

  var isStated: Bool { port != nil || line != nil || command != nil || isExit }
  var hasCheck: Bool { command != nil || imageCheck != nil }

  init() {}

  init(_ section: inout StrictObject) throws(ScenarioError) {
    port = try section.optional("port")?.integer(in: 1...65_535)
    line = try section.optional("log")?.text()
    command = try section.optional("command")?.command()
    interval = max(
      try section.value("every", default: .duration(interval)).duration(), .milliseconds(100))
    timeout = max(
      try section.value("timeout", default: .duration(timeout)).duration(), .milliseconds(100))
    let exits: Bool? = try section.optional("exit")?.boolean()
    isExit = exits == true
    isServer = exits == false
    usesImageCheck = try section.value("healthcheck", default: .flag(true)).boolean()
    isCheckRequired = try section.value("required", default: .flag(true)).boolean()
  }

  /// Replaces the health check by the wait for a port, as if the role had none.
  mutating func abandonCheck() { (command, imageCheck, likelyPorts) = (nil, nil, []) }
}
