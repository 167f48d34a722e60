// Written by scripts/embed-example.

extension ClusterTemplate {
  static let postgresReadmeMd: SystemTemplate.File = SystemTemplate.File(
    path: "README.md",
    text: #"""
      # PostgreSQL under Orrery

      Install it on Debian:

      ```sh
      apt-get install postgresql python3-psycopg2
      ```

      Run a scenario with `orrery fuzz SCENARIO.json5 --allow-scenario --for 5m`.

      | scenario | shows | cured by |
      |---|---|---|
      | `isolation` | write skew at repeatable read | `ISOLATION: "serializable"` |
      | `synchronous-commit` | commits lost at a power loss | `SYNCHRONOUS_COMMIT: "on"` |
      | `promotion` | commits lost when a standby is promoted | `SYNCHRONOUS_STANDBY: "*"` |
      | `swarm` | list-append, a bank and a set under all faults |  |

      """#)
}
