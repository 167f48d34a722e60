"""What the HTTP services in Python share."""
import http.server
from typing import Callable

from jobs import log


def handler(perform: Callable[[str], bytes | None]) -> type[http.server.BaseHTTPRequestHandler]:
    """Answers a POST with what `perform` returns for its path: 404 for None, and 500 after an exception."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            try:
                result: bytes | None = perform(self.path[1:])
                status, body = (404, b"") if result is None else (200, result)
            except Exception as error:
                log(f"{self.path} failed with {error!r}")
                status, body = 500, repr(error).encode()
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
    return Handler
