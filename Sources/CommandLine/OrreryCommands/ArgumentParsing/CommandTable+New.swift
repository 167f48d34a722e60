import Terminal

extension CommandSpecification {
  static let new = CommandSpecification(
    "new", summary: "Create a scenario, a real cluster or a Swift package",
    positionals: [
      PositionalSpecification(
        "WHAT", kind: .choice(["scenario", "cluster", "system"]),
        help:
          "A scenario for a built-in model of a product, a cluster of real servers, or a Swift package "
          + "for a system of your own: scenario, cluster or system."),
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
        help:
          "Where a new Swift package gets Orrery from: a directory (default: this build's sources) or "
          + "URL@VERSION."),
      .value(
        .exitCodeFrom, "SERVICE", .text, help: "The service of a Compose file that is the test."),
      .value(
        .profile, "NAMES", .text, help: "The Compose profiles to enable, separated by commas."),
      .value(
        .envFile, "FILES", .text,
        help:
          "Read Compose's variables from these files instead of .env; separate them with commas."),
    ],
    example: "\(Program.name) new scenario kafka server.properties", isForPeople: true)
}
