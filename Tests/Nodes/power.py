"""What a power loss leaves of short sequences of file calls.

Each sequence states the files that differ from the page cache on a real ext4 whose power fails right afterwards.
`scripts/checks/disk-against-ext4` checks these statements on an image, and a test checks them on the simulated disk.
As a server, node N repeats the Nth sequence at each start, and logs what the last power loss has left of it.
"""
import contextlib
import ctypes
import mmap
import os
import resource
import sys
import time

PAGE = 4096
libc = ctypes.CDLL(None)
libc.mmap.restype = libc.mremap.restype = ctypes.c_void_p
sequences = {}


def loses(**files):
    def register(function):
        sequences[function.__name__] = (function, files)
    return register


def put(name, data, sync=None, flags=os.O_TRUNC):
    file = os.open(name, os.O_WRONLY | os.O_CREAT | flags)
    os.write(file, data)
    if sync:
        sync(file)
    os.close(file)


def overwrite(name="log", page=0, flags=0):
    file = os.open(name, os.O_RDWR | flags)
    os.pwrite(file, b"n", page * PAGE)
    return file


def replace():
    put("tmp", b"n", os.fsync)
    os.rename("tmp", "cur")


def commit():
    put("other", b"x", os.fsync)


def mapped(name="log"):
    return mmap.mmap(os.open(name, os.O_RDWR), 0)


def address(protection, pages):
    return libc.mmap(None, pages * PAGE, protection, mmap.MAP_SHARED, os.open("log", os.O_RDWR), ctypes.c_long(0))


@loses(cur="o", tmp="n")
def rename_and_fdatasync_of_an_overwrite():
    replace()
    os.fdatasync(overwrite())


@loses()
def rename_and_fsync_of_an_overwrite():
    replace()
    os.fsync(overwrite())


@loses(cur="o", tmp="n")
def rename_and_fsync_of_an_unchanged_file():
    replace()
    os.fsync(os.open("log", os.O_RDONLY))


@loses()
def rename_and_fdatasync_of_an_append():
    replace()
    put("log", b"n", os.fdatasync, os.O_APPEND)


@loses()
def rename_and_fdatasync_of_a_filled_hole():
    replace()
    os.fdatasync(overwrite("sparse"))


@loses()
def rename_and_fsync_of_the_renamed_file():
    replace()
    os.fsync(os.open("cur", os.O_RDONLY))


@loses(cur="o", tmp="n")
def rename_and_fdatasync_of_the_renamed_file():
    replace()
    os.fdatasync(os.open("cur", os.O_RDONLY))


@loses(cur="o")
def unlink_and_synchronous_overwrite():
    os.unlink("cur")
    overwrite(flags=os.O_DSYNC)


@loses()
def new_file_and_its_fsync():
    put("new", b"n", os.fdatasync)


@loses(new="")
def new_file_and_a_commit():
    put("tmp", b"n")
    os.rename("tmp", "new")
    commit()


@loses()
def replacement_by_rename_and_a_commit():
    put("tmp", b"n")
    os.rename("tmp", "cur")
    commit()


@loses()
def replacement_by_truncation_and_a_commit():
    put("cur", b"n")
    commit()


@loses()
def failed_truncation_and_a_commit():
    libc.open(b"cur", os.O_WRONLY | os.O_TRUNC | os.O_DIRECTORY)
    commit()


@loses(cur="o")
def replacement_by_truncation():
    put("cur", b"n")


@loses(cur="")
def truncation_of_an_open_file_and_a_commit():
    os.write(os.open("cur", os.O_WRONLY | os.O_TRUNC), b"n")
    commit()


@loses(log="ooo..")
def overwrite_and_extension_and_a_commit():
    os.posix_fallocate(overwrite(), 0, 5 * PAGE)
    commit()


@loses(log="oo")
def overwrite_and_truncation_and_a_commit():
    os.ftruncate(overwrite(), 2 * PAGE)
    commit()


@loses(log="oon")
def overwrite_and_synchronous_overwrite():
    overwrite()
    os.pwritev(os.open("log", os.O_RDWR), [b"n"], 2 * PAGE, os.RWF_DSYNC)


@loses(cur="o", log="ooo")
def exchange():
    libc.renameat2(-100, b"cur", -100, b"log", 2)


@loses(log="ooo")
def stores():
    memory = mapped()
    memory[0] = memory[2 * PAGE] = ord("n")
    memory.close()


@loses(log="oon")
def stores_and_msync_of_one_page():
    memory = mapped()
    memory[0] = memory[2 * PAGE] = ord("n")
    memory.flush(2 * PAGE, PAGE)


@loses(log="noo")
def store_and_fsync_and_store():
    memory = mapped()
    memory[0] = ord("n")
    os.fsync(os.open("log", os.O_RDONLY))
    memory[PAGE] = ord("n")


@loses(log="noo")
def write_and_msync_and_store():
    memory = mapped()
    overwrite()
    memory.flush()
    memory[0] = ord("m")


@loses(log="ooo")
def store_after_mprotect():
    start = address(mmap.PROT_READ, 3)
    libc.mprotect(ctypes.c_void_p(start + PAGE), PAGE, mmap.PROT_READ | mmap.PROT_WRITE)
    ctypes.memmove(start + PAGE, b"n", 1)


@loses(log="ooo")
def store_after_mremap_and_asynchronous_msync():
    start = libc.mremap(ctypes.c_void_p(address(mmap.PROT_READ | mmap.PROT_WRITE, 1)), PAGE, 3 * PAGE, 1)
    ctypes.memmove(start + 2 * PAGE, b"n", 1)
    libc.msync(ctypes.c_void_p(start), 3 * PAGE, 1)


@loses()
def refused_and_short_changes():
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (2 * PAGE, limits[1]))
    put("short", b"n" * 4 * PAGE, os.fsync)
    for name in ("short", "cur"):
        with contextlib.suppress(OSError):
            os.truncate(name, 5 * PAGE)
        with contextlib.suppress(OSError):
            overwrite(name, page=6)
    resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    commit()


@loses(twin="ooo")
def truncation_of_a_file_that_has_lost_a_name():
    put("first", b"o" * 3 * PAGE)
    file = os.open("first", os.O_RDONLY)
    os.link("first", "twin")
    os.unlink("first")
    os.sync()
    os.truncate(f"/proc/self/fd/{file}", PAGE)


@loses(log="noo")
def direct_and_buffered_overwrites_and_fdatasync_of_another_file():
    page = mmap.mmap(-1, PAGE)
    page[0] = ord("n")
    os.pwrite(os.open("log", os.O_RDWR | os.O_DIRECT), page, 0)
    overwrite(page=1)
    os.fdatasync(overwrite("cur"))


def files():
    """The first byte of each page of each file."""
    names = set(os.listdir()) - {"lost+found"}
    return {name: open(name, "rb").read()[::PAGE].replace(b"\0", b".").decode() for name in names}


def show(word, name, state):
    print(word, name, *(f"{file}={pages}" for file, pages in sorted(state.items())), flush=True)


def perform(name):
    for file in files():
        os.unlink(file)
    put("cur", b"o")
    put("log", b"o" * 3 * PAGE)
    put("sparse", b"")
    os.truncate("sparse", PAGE)
    os.sync()
    # The clock of file times must have moved, or a write would not change the inode.
    time.sleep(0.02)
    function, lost = sequences[name]
    function()
    cached = files()
    show("cached", name, cached)
    show("ext4", name, cached | lost)


if sys.argv[1] == "names":
    print(*sequences)
elif sys.argv[1] == "perform":
    perform(sys.argv[2])
    # An exit would close the files.
    os.system(sys.argv[3])
elif sys.argv[1] == "look":
    show("ext4", sys.argv[2], files())
else:
    own = list(sequences)[int(os.environ["ORRERY_INDEX"]) - 1]
    if os.path.exists("log"):
        show("left", own, files())
    perform(own)
    time.sleep(1e6)
