"""What the HTTP services and mocks share."""
import http.server
from typing import Callable


def serve(answer: Callable[[str, bytes], bytes | None]) -> None:
    """Serves port 8000 with what `answer` returns for the path and body of each whole request; None is a 404."""
    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            length: int = int(self.headers.get("Content-Length", 0))
            body: bytes = self.rfile.read(length)
            if len(body) == length:
                result: bytes | None = answer(self.path, body)
                self.send_response_only(404 if result is None else 200)
                self.send_header("Content-Length", str(len(result or b"")))
                self.end_headers()
                self.wfile.write(result or b"")

        do_POST = do_GET
    http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
