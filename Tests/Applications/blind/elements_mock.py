"""An API that adds the body of a request to its list, and answers a request without one with the list."""
import web

elements: list[bytes] = []


def answer(_: str, body: bytes) -> bytes:
    if not body:
        return b"".join(elements)
    elements.append(body + b"\n")
    return b"added\n"


web.serve(answer)
