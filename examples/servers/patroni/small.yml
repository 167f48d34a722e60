# The shortest lock that Patroni allows, small WAL segments, and frequent checkpoints.
bootstrap:
  initdb:
    - wal-segsize: "1"
  dcs:
    ttl: 20
    loop_wait: 4
    retry_timeout: 5
    postgresql:
      parameters:
        shared_buffers: 1MB
        min_wal_size: 2MB
        max_wal_size: 2MB
        wal_retrieve_retry_interval: 1s
