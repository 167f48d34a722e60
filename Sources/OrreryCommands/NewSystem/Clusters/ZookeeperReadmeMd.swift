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
      | `stale-reads` | stale reads at a follower | `SYNC: "1"` |
      | `swarm` | registers under all faults |  |

      """#)
}
