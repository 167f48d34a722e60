"""The routes of Assemblyline that the driver needs. It takes any file, and lists submissions by their content."""
import json
import re

import web

files: dict[str, None] = {}


def answer(path: str, body: bytes) -> bytes | None:
    result: object
    if path == "/api/":
        result = ["v4"]
    elif path.startswith("/api/v4/auth/login"):
        result = {"session_duration": 3600}
    elif path.startswith("/api/v4/submission/list"):
        result = {"items": list(files)}
    elif upload := re.search(rb'name="bin".*?\r\n\r\n(.*?)\r\n--', body, re.DOTALL):
        files[upload[1].decode()] = None
        result = {"ingest_id": len(files)}
    else:
        return None
    return json.dumps({"api_response": result}).encode()


web.serve(answer)
