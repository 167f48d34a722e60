import Terminal

extension CommandSpecification {
  static let new = CommandSpecification(
    "new", summary: "Create a scenario, a real cluster or a Swift package",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .choice(["scenario", "cluster", "system"]), help: "What to create."),
      PositionalSpecification(
        "NAME",
        help:
          "A product such as kafka, a server such as etcd, a Compose file, or the package's name."),
      PositionalSpecification(
        "FILE", isRequired: false, isRepeated: true,
        help:
          "For a scenario: your configuration files, such as server.properties, application.yml or compose.yml. "
          + "For a cluster: further Compose files, and archives of images."
      ),
    ],
    options: [
      .value(
        .orrery, "WHERE", .text,
        help: "The Orrery dependency: a directory (default: this build's sources) or URL@VERSION."),
      .value(
        .exitCodeFrom, "SERVICE", .text, help: "The service of a Compose file that is the test."),
      .value(
        .profile, "NAMES", .text, help: "The Compose profiles to enable, separated by commas."),
      .value(
        .envFile, "FILES", .text,
        help: "The files with Compose's variables in place of .env, separated by commas."),
    ],
    example: "\(Program.name) new scenario kafka server.properties", isForPeople: true)
}
