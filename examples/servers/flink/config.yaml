jobmanager.rpc.address: jobmanager
rest.address: jobmanager
parallelism.default: 2
taskmanager.numberOfTaskSlots: 2
taskmanager.load-balance.mode: SLOTS
state.checkpoints.dir: file:///checkpoints
execution.checkpointing.interval: 1s
execution.checkpointing.timeout: 10s
execution.checkpointing.tolerable-failed-checkpoints: 1000
execution.shutdown-on-application-finish: false
restart-strategy.type: fixed-delay
restart-strategy.fixed-delay.attempts: 1000

# For HIGH_AVAILABILITY=zookeeper.
high-availability.storageDir: file:///checkpoints/ha
high-availability.zookeeper.quorum: zookeeper:2181
zookeeper.sasl.disable: true
# Otherwise a JobManager that restarts after the job has finished runs it again.
job-result-store.delete-on-commit: false
# A dispatcher that is stopping would wait for ever for a retry; see README.md.
cleanup-strategy.type: none

# Short timeouts in milliseconds, for several failovers in a run.
heartbeat.interval: 1000
heartbeat.timeout: 3000
cluster.registration.error-delay: 500
# A TaskManager can miss the new leader after its ZooKeeper session has expired. It then exits after this time.
taskmanager.registration.timeout: 15000
high-availability.zookeeper.client.session-timeout: 5000
high-availability.zookeeper.client.retry-wait: 1000

# Flink's own start script would compute these, in a further JVM.
taskmanager.cpu.cores: 1
taskmanager.memory.task.heap.size: 128m
taskmanager.memory.managed.size: 0m
taskmanager.memory.network.min: 8m
taskmanager.memory.network.max: 8m
taskmanager.memory.jvm-overhead.min: 192m
taskmanager.memory.jvm-overhead.max: 192m
taskmanager.memory.jvm-metaspace.size: 256m
taskmanager.memory.framework.heap.size: 128m
taskmanager.memory.framework.off-heap.size: 128m
taskmanager.memory.task.off-heap.size: 0m
