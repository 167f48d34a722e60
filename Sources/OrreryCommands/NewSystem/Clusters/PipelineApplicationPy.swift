// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineApplicationPy: SystemTemplate.File = SystemTemplate.File(
    path: "application.py",
    text: #"""
      """A test program: inserts items, then expects the cache to hold exactly those of the database."""
      import contextlib
      import os
      import threading
      import time
      from typing import Any

      import psycopg2
      import redis

      cache = redis.Redis(os.environ["ORRERY_NODES_CACHE"], socket_timeout=0.3, socket_connect_timeout=0.3)


      def connect(role: str) -> Any:
          host = os.environ[f"ORRERY_NODES_{role}"]
          connection = psycopg2.connect(host=host, user="postgres", sslmode="disable", connect_timeout=2)
          connection.autocommit = True
          return connection.cursor()


      def insert() -> None:
          database = connect("PRIMARY")
          for item in range(40):
              database.execute("INSERT INTO items VALUES (%s)", [item])
              if os.environ.get("DUAL_WRITES") == "1":
                  with contextlib.suppress(redis.RedisError):
                      cache.sadd("items", item)
              time.sleep(0.1)


      threading.Thread(target=insert, daemon=True).start()
      time.sleep(12)
      try:
          database = connect("PRIMARY")
      except psycopg2.OperationalError:
          database = connect("STANDBY")
          database.execute("SELECT pg_promote()")
      database.execute("SELECT item FROM items")
      stored, cached = {item for item, in database}, {int(item) for item in cache.smembers("items")}
      assert stored == cached, f"the cache lacks {sorted(stored - cached)}, and invents {sorted(cached - stored)}"

      """#)
}
