// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisReadmeMd: SystemTemplate.File = SystemTemplate.File(
    path: "README.md",
    text: #"""
      # Redis or Valkey under Orrery

      Install it on Debian:

      ```sh
      apt-get install redis-server python3-redis
      ```

      Run a scenario with `orrery fuzz SCENARIO.json5 --allow-scenario --for 5m`.

      | scenario | shows | cured by |
      |---|---|---|
      | `failover` | writes lost at a Sentinel failover | nothing; `MIN_REPLICAS: "1"` bounds the loss |
      | `appendfsync` | writes lost at a power loss | `APPENDFSYNC: "always"` |
      | `lock` | a lock held twice after a failover | nothing |
      | `swarm` | one safe server under all faults |  |

      """#)
}
