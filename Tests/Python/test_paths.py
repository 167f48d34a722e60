"""A `stat` that the supervisor answers from the folders that it knows equals one that the real kernel executes."""
import pytest

# The real kernel executes each `stat` of a relative path.
PROGRAM = """
import ctypes, os, sys
root = os.open("/", os.O_PATH)
top = os.path.abspath(sys.argv[1])
os.mkdir(top)
os.chdir(top)
PATHS = ["a/b/file", "a//b/./file", "a/b/../b/file", "link/file", "link/../b/file", "far/file", "a/b/last", "a/b/loose",
         "a/b/none", "none/file", "none/../a", "a/b/file/x", "a/b/file/", "loop/file", "gone/file", "a/b/" + "x" * 300,
         "self/" * 5 + "a", "self/" * 41 + "a", "\\u00e9/file", "e\\u0301/file", "c/b/file"]

def look(path, **options):
    try:
        found = os.stat(path, **options)
        return tuple(found), found.st_mtime_ns, found.st_ctime_ns, found.st_blocks
    except OSError as error:
        return error.errno

def compare(top=top):
    for path in PATHS:
        for follows in (True, False):
            answered = look(f"{top}/{path}", follow_symlinks=follows)
            executed = look(f".{top}/{path}", dir_fd=root, follow_symlinks=follows)
            assert answered == executed, (path, follows, answered, executed)

compare()
for folder in ("a/b", "other/b", "\\u00e9"):
    os.makedirs(folder)
    with open(folder + "/file", "w") as file:
        file.write(folder)
for name, target in {"link": "a/b", "far": top + "/link", "a/b/last": "file", "a/b/loose": "none", "loop": "loop",
                     "gone": "none", "self": "."}.items():
    os.symlink(target, name)
compare()
with open("a/b/file") as file:
    assert look(file.fileno()) == look("a/b/file")
    assert look("", dir_fd=file.fileno()) == 2
assert look(999) == 9
for change in (lambda: os.rename("a", "c"), lambda: os.symlink("other", "a"), lambda: os.unlink("link"),
               lambda: os.symlink("c/b", "link"), lambda: os.symlink("c", "new"), lambda: os.rename("new", "a")):
    change()
    compare()

# Without capabilities, a closed folder stops root too.
libc = ctypes.CDLL(None)
if (child := os.fork()) == 0:
    assert libc.unshare(0x10000000) == 0
    os.chmod("c", 0o600)
    compare()
    assert look(top + "/c/b/file") == 13
    os.chmod("c", 0o700)
    os._exit(0)
assert os.waitpid(child, 0)[1] == 0
"""


@pytest.mark.parametrize("folder", ["made", "/tmp/made"])
def test_known_folders_follow_every_change(lab, folder):
    lab.write("suite.py", PROGRAM)
    lab.orrery(f"test --jobs 1 --runs 1 --seed 1 --control off -- python3 suite.py {folder}", 0, PATH="/usr/bin:/bin")


def test_the_limit_of_descriptors_is_named_although_most_results_are_not_seen(lab):
    lab.write("suite.py", "kept = [open('suite.py') for _ in range(700)]")
    text = lab.orrery("test --jobs 1 --runs 1 --seed 1 --limit descriptors=600 -- python3 suite.py", 2,
                      PATH="/usr/bin:/bin")
    assert "--limit descriptors=" in text
