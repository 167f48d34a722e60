// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineConsumerPy: SystemTemplate.File = SystemTemplate.File(
    path: "consumer.py",
    text: #"""
      """Copies each insert from PostgreSQL's logical replication into Redis, and only then confirms it."""
      import os
      from typing import Any

      import psycopg2.extras
      import redis

      cache = redis.Redis(os.environ["ORRERY_NODES_CACHE"], socket_timeout=1, socket_connect_timeout=1)


      def consume(message: Any) -> None:
          if "INSERT" in message.payload:
              cache.sadd("items", message.payload.rpartition(":")[2])
          message.cursor.send_feedback(flush_lsn=message.data_start)


      cursor = psycopg2.connect(
          host=os.environ["ORRERY_NODES_PRIMARY"], user="postgres", sslmode="disable", connect_timeout=2,
          connection_factory=psycopg2.extras.LogicalReplicationConnection).cursor()
      cursor.start_replication(slot_name="cache", decode=True, status_interval=1)
      print("streaming")
      cursor.consume_stream(consume)

      """#)
}
