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
      | `log-gap` | a follower loses committed writes from its log | a newer version |
      | `swarm` | registers under all faults; on 3.8.0 it finds `log-gap` too |  |

      Debian 12 has 3.8.0. To test another version, such as 3.9.6, put its jars on the class path:

      ```sh
      export CLASSPATH=FOLDER/zookeeper-jute.jar:FOLDER/zookeeper.jar
      ```

      """#)
}
