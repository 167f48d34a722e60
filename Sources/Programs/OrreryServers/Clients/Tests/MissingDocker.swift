import Supervisor
import Text

/// A suite that starts containers, which no node can; its failures say nothing about its tests.
enum MissingDocker {
  /// What Testcontainers says in Java, Node.js, Python, Go, .NET and Rust, and what Docker's client says.
  private static let signs: [String] = [
    "Could not find a valid Docker environment", "attempts to find a Docker environment failed",
    "Could not find a working container runtime strategy", "No Docker client strategy found",
    "Error while fetching server API version", "rootless Docker not found",
    "failed to create Docker provider", "checked path: $XDG_RUNTIME_DIR",
    "Docker is either not running or misconfigured", "Socket not found: /var/run/docker.sock",
    "Cannot connect to the Docker daemon", "failed to connect to the docker API",
    "docker.errors.DockerException",
  ]

  /// Why the run of a node with that log is undecided; nil if it shows no such suite.
  static func doubt(about node: HostedNode, logging lines: [String]) -> String? {
    guard lines.contains(where: { line in signs.contains { line.has($0) } }) else { return nil }
    let remedy: String =
      node.program.layout.workspace == nil
      ? "make each container a role with publish" : "start the servers with --with instead"
    return "the tests need Docker, as Testcontainers does, and a simulated machine has none; "
      + "\(remedy), and let the tests use those on localhost when a variable such as "
      + "DATABASE_URL is set, or leave those tests out"
  }
}
