// Written by scripts/embed-example.

/// The folders of `examples/servers`.
enum ClusterTemplate {
  static let all: [(name: String, files: [SystemTemplate.File])] = [
    (
      "etcd",
      [
        etcdReadmeMd, etcdDriverPy, etcdGuaranteesSwarmJson5, etcdGuaranteesPy, etcdLockJson5,
        etcdSerializableReadsJson5, etcdSingleNodeJson5, etcdStartEtcdSh, etcdSwarmJson5,
        etcdThreeNodesJson5,
      ]
    ),
    (
      "nats",
      [
        natsReadmeMd, natsDivergedReplicasJson5, natsDriverPy, natsPowerLossJson5, natsStartNatsSh,
        natsSwarmJson5,
      ]
    ),
    (
      "pipeline",
      [
        pipelineReadmeMd, pipelineApplicationPy, pipelineConsumerPy, pipelineDualWritesJson5,
        pipelineFailoverJson5, pipelineSetupSh, pipelineStartPostgresSh, pipelineSwarmJson5,
      ]
    ),
    (
      "postgres",
      [
        postgresReadmeMd, postgresDriverPy, postgresIsolationJson5, postgresPromotionJson5,
        postgresSetupSh, postgresStartPostgresSh, postgresSwarmJson5,
        postgresSynchronousCommitJson5,
      ]
    ),
    (
      "redis",
      [
        redisReadmeMd, redisAppendfsyncJson5, redisDriverPy, redisFailoverJson5, redisLockJson5,
        redisStartRedisSh, redisStartSentinelSh, redisSwarmJson5,
      ]
    ),
    ("tutorial", [tutorialDriverPy, tutorialPowerLossJson5, tutorialServerPy]),
    (
      "zookeeper",
      [
        zookeeperReadmeMd, zookeeperDriverPy, zookeeperFirstSnapshotJson5, zookeeperLogGapJson5,
        zookeeperPausedLeaderJson5, zookeeperSetupSh, zookeeperStaleReadsJson5,
        zookeeperStartZookeeperSh, zookeeperSwarmJson5,
      ]
    ),
  ]
}
