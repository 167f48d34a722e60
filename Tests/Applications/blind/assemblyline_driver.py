"""A driver for `set` that uploads each element as a file."""
import functools
import io
from typing import Any

import assemblyline_client

from driver import Body, serve
from jobs import log


@functools.cache
def client() -> Any:
    return assemblyline_client.get_client("https://api.example.com")


def perform(request: Body) -> Body:
    if request["type"] == "add":
        client().ingest(fh=io.BytesIO(b"%d" % request["element"]), fname="element")
    if request["type"] == "read":
        files: list[str] = client().submission.list()["items"]
        if "" in files:
            log("an empty file was uploaded")
        # No element is negative, so the checker sees a damaged file as one that nobody added.
        return {"value": [int(text) if text.isdigit() else -1 for text in files]}
    return {}


serve(perform)
