"""What the generators of the manual share: the program's JSON, and Markdown tables."""
import json
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
Node = dict[str, Any]
Row = tuple[str, ...]


def printed(orrery: str, *words: str) -> Any:
    return json.loads(subprocess.run([orrery, *words], check=True, stdout=subprocess.PIPE).stdout)


def table(head: Row, rows: Iterable[Row]) -> str:
    lines = [head, *rows]
    texts = ["| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |" for row in lines]
    return "\n".join([texts[0], "|" + "---|" * len(head), *texts[1:]])


def of_protocol(schema: Node, name: str) -> tuple[Node, Node]:
    """The options and the clients of a protocol."""
    own = next(rule["then"]["properties"] for rule in schema["allOf"] if "if" in rule
               and rule["if"]["properties"]["system"]["properties"]["protocol"]["const"] == name)
    return own["system"]["properties"]["options"], own["clients"]
