// Written by scripts/embed-example.

extension ClusterTemplate {
  static let natsReadmeMd: SystemTemplate.File = SystemTemplate.File(
    path: "README.md",
    text: #"""
      # NATS JetStream under Orrery

      Install it on Debian:

      ```sh
      apt-get install nats-server
      pip install nats-py
      ```

      Run a scenario with `orrery fuzz SCENARIO.json5 --allow-scenario --for 5m`.

      | scenario | shows | cured by |
      |---|---|---|
      | `power-loss` | messages lost when all servers lose power | `SYNC_INTERVAL: "always"`, from NATS 2.10 on |
      | `diverged-replicas` | a capsule: 2.9.10 loses messages in partitions | not seen with 2.10.27 |
      | `swarm` | kills, pauses and partitions |  |

      """#)
}
