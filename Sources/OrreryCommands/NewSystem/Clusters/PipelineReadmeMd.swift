// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineReadmeMd: SystemTemplate.File = SystemTemplate.File(
    path: "README.md",
    text: #"""
      # PostgreSQL, logical replication and Redis under Orrery

      Install it on Debian:

      ```sh
      apt-get install postgresql redis-server python3-psycopg2 python3-redis
      ```

      Run a scenario with `orrery fuzz SCENARIO.json5 --allow-scenario --for 5m`.

      | scenario | shows | cured by |
      |---|---|---|
      | `dual-writes` | the cache and the database diverge | change data capture, as in `swarm` |
      | `failover` | the cache keeps a commit that a failover loses | `synchronized_standby_slots` (PostgreSQL 17) |
      | `swarm` | the cache converges while its consumer crashes |  |

      """#)
}
