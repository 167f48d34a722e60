// Written by scripts/embed-example.

extension ClusterTemplate {
  static let tutorialServerPy: SystemTemplate.File = SystemTemplate.File(
    path: "server.py",
    text: #"""
      """A key-value server with a write-ahead log: one JSON request on each line, and one reply."""
      import json
      import os
      import socketserver
      import sys
      import threading
      from typing import Any

      store: dict[int, int] = {}
      lock = threading.Lock()
      log = open("wal", "a+")


      def recover() -> None:
          log.seek(0)
          whole = log.read().rpartition("\n")[0]
          store.update(json.loads(line) for line in whole.splitlines())
          # A power loss may have cut the last record short.
          log.truncate(len(whole) + 1 if whole else 0)
          os.fsync(log.fileno())
          print(f"recovered {len(whole.splitlines())} records")


      def write(key: int, value: int) -> None:
          log.write(json.dumps([key, value]) + "\n")
          log.flush()
          if "--fsync" in sys.argv:
              os.fsync(log.fileno())
          store[key] = value


      def perform(request: dict[str, Any]) -> dict[str, Any]:
          key, kind = request["key"], request["type"]
          if kind != "write" and key not in store:
              return {"type": "error", "code": 20}
          if kind == "read":
              return {"type": "read_ok", "value": store[key]}
          if kind == "cas" and store[key] != request["from"]:
              return {"type": "error", "code": 22}
          write(key, request["to" if kind == "cas" else "value"])
          return {"type": f"{kind}_ok"}


      class Handler(socketserver.StreamRequestHandler):
          def handle(self) -> None:
              for line in self.rfile:
                  with lock:
                      reply = perform(json.loads(line))
                  self.wfile.write(json.dumps(reply).encode() + b"\n")


      recover()
      socketserver.ThreadingTCPServer.allow_reuse_address = True
      socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()

      """#)
}
