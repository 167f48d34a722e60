// Written by scripts/embed-example.

extension ClusterTemplate {
  static let tutorialDriverPy: SystemTemplate.File = SystemTemplate.File(
    path: "driver.py",
    text: #"""
      """Performs the requests of the workload lin-kv on server.py, with a new connection for each."""
      import json
      import os
      import socket
      import sys
      from typing import Any


      def answer(request: dict[str, Any]) -> Any:
          if request["type"] == "init":
              return {"type": "init_ok"}
          # 11 says that the request has certainly failed, and 13 that it may still take effect.
          code = 11
          try:
              with socket.create_connection((os.environ["ORRERY_SERVER"], 7000), timeout=1) as server:
                  code = 13
                  server.sendall(json.dumps(request).encode() + b"\n")
                  return json.loads(server.makefile().readline())
          except (OSError, ValueError) as error:
              return {"type": "error", "code": code, "text": str(error)}


      for line in sys.stdin:
          message = json.loads(line)
          body = answer(message["body"]) | {"in_reply_to": message["body"]["msg_id"]}
          print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)

      """#)
}
