// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperReadmeMd: SystemTemplate.File = SystemTemplate.File(
    path: "README.md",
    text: #"""
      # ZooKeeper under Orrery

      Install it on Debian:

      ```sh
      apt-get install libzookeeper-java default-jre-headless python3-kazoo
      ```

      Run a scenario with `orrery fuzz SCENARIO.json5 --allow-scenario --for 5m`.

      | scenario | shows | cured by |
      |---|---|---|
      | `stale-reads` | stale reads at a follower | `BEFORE_READ: "sync"` |
      | `paused-leader` | stale reads despite `sync` | `BEFORE_READ: "write"` |
      | `first-snapshot` | a new server does not restart after a power loss | `TRUST_EMPTY: "true"` |
      | `swarm` | registers under all faults |  |

      """#)
}
