import Text

/// Tests that start containers, which no node can; such a failure says nothing about the test.
package enum MissingDocker {
  /// What Testcontainers says in Java, Node.js, Python, Go, .NET and Rust, and what Docker's client says.
  package static let signs: [String] = [
    "Could not find a valid Docker environment", "attempts to find a Docker environment failed",
    "Could not find a working container runtime strategy", "No Docker client strategy found",
    "Error while fetching server API version", "rootless Docker not found",
    "failed to create Docker provider", "checked path: $XDG_RUNTIME_DIR",
    "Docker is either not running or misconfigured", "Socket not found: /var/run/docker.sock",
    "Cannot connect to the Docker daemon", "failed to connect to the docker API",
    "docker.errors.DockerException",
  ]

  /// Whether a text has one of the signs.
  static func isMentioned(in text: String?) -> Bool { signs.contains { text?.has($0) == true } }

  /// Says why a run is undecided; `tests` lists those that need Docker, if they are known.
  static func doubt(about program: SuiteProgram, tests: String?) -> String {
    let remedy: String =
      !program.hasWorkspace
      ? "make each container a role with publish" : "start the servers with --with instead"
    let names: String = tests.map { " (\($0))" } ?? ""
    return
      "the tests\(names) need Docker, as Testcontainers does, and a simulated machine has none; "
      + "\(remedy), and let the tests use those on localhost when a variable such as "
      + "DATABASE_URL is set, or leave those tests out"
  }
}
