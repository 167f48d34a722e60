"""Keeps a set in a file on NFS, under a lock: POST /ELEMENT adds to it, and GET / reads it."""
import fcntl
import os
import pathlib
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

FENCING = os.environ["FENCING"] == "on"
FOLDER = pathlib.Path("/shared")


def version(token: int) -> pathlib.Path:
    return FOLDER / f"set.{token}"


def take_token() -> int:
    """Gives the newest version the next name, which is the one that the previous holder would write to.

    The NFS server creates each name once, however stale the listing is. So no name may ever be removed.
    """
    token = max(int(path.suffix[1:]) for path in FOLDER.glob("set.*"))
    while True:
        token += 1
        try:
            os.link(version(token - 1), version(token))
            return token
        except FileExistsError:
            pass


def store(elements: str, token: int) -> None:
    draft = FOLDER / f"draft.{os.urandom(8).hex()}"
    with draft.open("w") as file:
        file.write(elements)
        file.flush()
        os.fsync(file.fileno())
    if not FENCING:
        draft.replace(version(token))
        return
    try:
        # This fails once another worker has taken a token.
        os.link(draft, version(token + 1))
    finally:
        draft.unlink()


def update(element: str | None) -> str:
    with (FOLDER / "lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        token = take_token() if FENCING else 0
        elements = version(token).read_text()
        if element is not None:
            time.sleep(0.1)  # the work
            store(f"{elements}{element}\n", token)
        return elements


class Handler(BaseHTTPRequestHandler):
    def answer(self) -> None:
        try:
            status, body = 200, update(self.path[1:] if self.command == "POST" else None)
        except OSError as error:
            self.log_error("error: %s", error)
            status, body = 500, str(error)
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    do_GET = do_POST = answer


version(0).touch()
HTTPServer(("", 8000), Handler).serve_forever()
