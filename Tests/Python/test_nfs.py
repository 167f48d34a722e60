"""A volume that comes by NFS behaves as nfs(5) says. The test program is one client, and n1 the other."""


def over_nfs(steer, test, **export):
    return steer(test, app={"volumes": ["data:/data"]}, store={"exports": {"data": export}},
                 client={"volumes": ["data:/data"]})


def test_writes_reach_others_by_close_and_open(steer):
    over_nfs(steer, """
file = os.open("/data/f", os.O_RDWR | os.O_CREAT); os.write(file, b"one")
equal(run("n1", "cat /data/f"), "")
os.fsync(file); os.pwrite(file, b"two!", 0)
equal(run("n1", "cat /data/f"), "one")
os.close(file)
equal(run("n1", "cat /data/f"), "two!")
file = os.open("/data/f", os.O_RDONLY)
run("n1", "printf three >/data/f")
equal([os.pread(file, 9, 0), os.fstat(file).st_size], [b"two!", 4])
equal(open("/data/f").read(), "three")
run("n1", "rm /data/f"); time.sleep(61)
try: equal(os.pread(file, 9, 0), "an error")
except OSError as error: equal(error.strerror, "Stale file handle")
log = os.open("/data/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND); os.write(log, b"aa")
run("n1", "printf b >>/data/log"); os.close(log)
equal(len(open("/data/log").read()), 2)
equal(run("n1", "stat -f -c %T /data"), "nfs")
""")


def test_attributes_and_missing_names_are_cached(steer):
    test = """
run("n1", "printf a >/data/old")
seen = lambda: [os.path.exists("/data/new"), os.stat("/data/old").st_size]
equal(seen(), [False, 1])
run("n1", "touch /data/new; printf b >>/data/old")
equal(seen(), %s)
time.sleep(60)
equal(seen(), [True, 2])
"""
    over_nfs(steer, test % [False, 1])
    over_nfs(steer, test % [True, 2], actimeo="0s")


def test_calls_block_while_the_server_is_out_of_reach(steer):
    over_nfs(steer, """
for kind, keys in ("partition", {"group": ["n2"]}), ("crash", {"node": "store"}), ("power-loss", {"node": "store"}):
    with open("/data/f", "w") as file: file.write(kind)
    fault(kind, "20s", **keys); start = time.monotonic()
    equal(open("/data/f").read(), kind)
    assert 19 < time.monotonic() - start < 25, time.monotonic() - start
lost = 0
for lap in range(6):
    run("n1", f"echo a >/data/closed{lap}; (exec >/data/open{lap} 2>&1; echo b; exec sleep 999) & sleep 1")
    fault("power-loss", "1s", node="n1"); heal()
    equal(open(f"/data/closed{lap}").read(), "a\\n")
    lost += open(f"/data/open{lap}").read() == ""
assert lost
""")


def test_a_lock_is_lost_after_a_pause_beyond_the_lease(steer):
    over_nfs(steer, """
import fcntl
def is_free():
    try: fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError: return False
    return True
lock = open("/data/lock", "w")
run("n1", "flock /data/lock sh -c 'sleep 100; echo late >/data/f' >/dev/null 2>&1 & sleep 1")
time.sleep(30); assert not is_free()
fault("process-pause", "30s", node="n1"); time.sleep(29); assert not is_free()
time.sleep(2); fault("pause", "20s", node="n1"); time.sleep(5); assert not is_free()
start = time.monotonic(); fcntl.lockf(lock, fcntl.LOCK_EX)
assert 3 < time.monotonic() - start < 6, time.monotonic() - start
time.sleep(80)
equal(open("/data/f").read(), "late\\n")
equal(run("n1", "flock -n /data/lock true"), 1)
fcntl.lockf(lock, fcntl.LOCK_UN, 10)
equal(run("n1", "flock -n /data/lock true"), 1)
open("/data/lock").close()
run("n1", "flock /data/lock sleep 999 >/dev/null 2>&1 & sleep 1")
fault("power-loss", node="n1"); time.sleep(5); assert not is_free()
time.sleep(6); assert is_free()
heal()
""", lease="10s")


def test_a_story_tells_of_a_lost_lock_and_of_stale_answers(steer):
    story = steer("""
import fcntl
run("n1", "flock /data/lock sh -c 'sleep 5; echo late >/data/f; touch /data/g' >/dev/null 2>&1 & sleep 1")
fault("pause", "4s", node="n1")
with open("/data/lock", "w") as lock:
    fcntl.flock(lock, fcntl.LOCK_EX)
    with open("/data/f", "w") as file: file.write("mine")
    for _ in range(70):
        os.path.exists("/data/g"); time.sleep(0.1)
    equal(open("/data/f").read(), "mine")
""", verb="run", code=1, app={"volumes": ["data:/data"]}, store={"exports": {"data": {"lease": "2s"}}},
                  client={"volumes": ["data:/data"]})
    assert "loses its NFS lock on /data/lock" in story
    assert "locks /data/lock" in story.split("loses its NFS lock")[1] and "writes `late` to /data/f" in story
    assert "gets a stale answer about /data/g from its NFS cache" in story
