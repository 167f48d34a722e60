// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisStartSentinelSh: SystemTemplate.File = SystemTemplate.File(
    path: "start-sentinel.sh",
    text: #"""
      #!/bin/sh
      set -eu
      if ! test -s sentinel.conf; then
        cat >sentinel.conf <<END
      sentinel resolve-hostnames yes
      sentinel monitor main ${ORRERY_NODES_REDIS%%,*} 6379 2
      sentinel down-after-milliseconds main 2000
      sentinel failover-timeout main 5000
      END
        sync
      fi
      exec "$(command -v redis-server || command -v valkey-server)" sentinel.conf --sentinel

      """#)
}
