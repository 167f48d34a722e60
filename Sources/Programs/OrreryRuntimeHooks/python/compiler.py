"""Compiles modules for a node, outside of the simulation, with the node's own interpreter.

The arguments are the end of the names of the .pyc files, and folders in which to find pytest. A request is a line with
two sizes, a path and a source; an answer is a size in eight bytes and a .pyc without times, or nothing for an error.
In place of the times, the ninth byte is 1 if the compilation has warned.
"""
import marshal
import posix
import sys

suffix: str = sys.argv[1]
# The first entry is the working directory.
sys.path[:] = sys.path[1:] + sys.argv[2:]
is_for_pytest: bool = "-pytest-" in suffix
if is_for_pytest:
    import ast

    from _pytest.assertion import rewrite
    assert suffix == rewrite.PYC_TAIL
assert suffix.replace("-pytest-", ".").startswith(f".{sys.implementation.cache_tag}.")


def compiled(path: str, source: bytes) -> bytes:
    if is_for_pytest:
        tree = ast.parse(source, path)
        rewrite.rewrite_asserts(tree, source, path)
    level: int = int(suffix[-5]) if ".opt-" in suffix else 0
    code = compile(tree if is_for_pytest else source, path, "exec", dont_inherit=True, optimize=level)
    magic: bytes = sys.modules["_frozen_importlib_external"].MAGIC_NUMBER
    return magic + bytes(12) + marshal.dumps(code)


def checked(path: str, source: bytes) -> bytes:
    """Compiles a module, and marks the result if there is a warning."""
    # Importing `warnings` would change what marshal writes.
    filters = sys.modules.get("warnings", sys.modules["_warnings"]).filters
    filters[:] = [("error", None, Warning, None, 0)]
    try:
        return compiled(path, source)
    except (SyntaxError, Warning):
        filters[:] = [("ignore", None, Warning, None, 0)]
    answer: bytes = compiled(path, source)
    return answer[:8] + b"\1" + answer[9:]


def serve() -> None:
    sizes = [int(word) for word in sys.stdin.buffer.readline().split()]
    path, source = (sys.stdin.buffer.read(size) for size in sizes)
    try:
        answer: bytes = checked(path.decode("utf-8", "surrogateescape"), source)
    except (SyntaxError, ValueError, RecursionError):
        answer = b""
    sys.stdout.buffer.write(len(answer).to_bytes(8, "little") + answer)
    sys.stdout.buffer.flush()
    posix._exit(0)


# What marshal writes depends on all that the process has done before, so each module gets a fresh one.
while posix.fork():
    if posix.wait()[1]:
        sys.exit(1)
serve()
