"""Volumes that several nodes mount, and how a test looks into a node."""
import pytest


def sharing(count=2, **keys):
    return {"count": count, "volumes": ["data:/data"], **keys}


def test_nodes_see_each_others_files_and_locks(steer):
    steer("""
run("n1", "mkdir /data/d; echo one >/data/d/t; mv /data/d/t /data/d/f")
equal(run("n2", "cat /data/d/f; echo two >>/data/d/f"), "one")
equal(run("reader", "cat /mnt/x/d/f"), "one\\ntwo")
equal(run("n1", "stat -c %i:%d /data/d/f"), run("reader", "stat -c %i:%d /mnt/x/d/f"))
equal(run("reader", "touch /mnt/x/d/f"), 1)
run("n1", "flock /data/lock sleep 5 >/dev/null 2>&1 & sleep 1")
equal(run("n2", "flock -n /data/lock true"), 1)
start = time.monotonic()
run("n2", "flock /data/lock true")
assert 3.9 < time.monotonic() - start < 4.02
run("n1", "flock /data/lock sleep 999 >/dev/null 2>&1 & sleep 1")
run("n2", "flock /data/lock touch /data/got >/dev/null 2>&1 &")
fault("crash", node="n1"); time.sleep(1)
equal(run("n2", "ls /data"), "d\\ngot\\nlock")
""", app=sharing(), reader={"volumes": ["data:/mnt/x:ro"]})


def test_a_power_loss_takes_only_what_no_other_node_has_seen(steer):
    steer("""
lost = 0
for lap in range(6):
    run("n1", f"cd /data; echo a >synced{lap}; sync synced{lap}; echo b >seen{lap}")
    run("n2", f"cd /data; cat seen{lap}; echo c >other{lap}")
    run("n1", f"echo d >/data/unseen{lap}")
    fault("power-loss", "1s", node="n1"); heal()
    equal(run("n2", f"cd /data; cat synced{lap} seen{lap} other{lap}"), "a\\nb\\nc")
    lost += run("n2", f"cat /data/unseen{lap}") != "d"
assert lost
run("n1", "echo e >/data/crashed"); fault("crash", "1s", node="n1"); heal()
equal(run("n2", "cat /data/crashed"), "e")
fault("full-disk", node="n1")
equal([run(node, "head -c 9000 /dev/zero >>/data/crashed") for node in ("n1", "n2")], [1, ""])
heal()
""", app=sharing())


def test_files_and_setup_fill_a_volume_once(lab, steer):
    lab.write("seed/a", "given")
    steer("""
equal(run("n1", "cat /data/a /data/made; echo new >/data/a; sync /data/a"), "givenn2")
fault("wipe", node="n1"); time.sleep(5)
equal(run("n2", "cat /data/a"), "new")
""", first=sharing(1, files={"/data": "seed"}), second=sharing(1, setup=["sh", "-c", "hostname >/data/made"]))


def test_a_unix_socket_in_a_volume_connects_two_nodes(lab, steer):
    lab.write("serve.py", "import socket\nserver = socket.socket(socket.AF_UNIX)\n"
                          "server.bind('/data/s'); server.listen()\n"
                          "print('up')\nfor line in (link := server.accept()[0]).makefile('rb'): link.send(line)\n"
                          "server.accept()")
    steer("""
link = socket.socket(socket.AF_UNIX); link.connect("/data/s"); start = time.monotonic()
for _ in range(20):
    link.send(b"x\\n"); equal(link.recv(9), b"x\\n")
assert time.monotonic() - start < 0.05
equal(link.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED), 0)
""", app=sharing(1, command=["/usr/bin/python3", "-S", "serve.py"], ready={"log": "up"}),
          client={"volumes": ["data:/data"]})


@pytest.mark.parametrize("server", [{}, {"store": {"exports": ["data"]}}])
@pytest.mark.slow
def test_a_snapshot_has_the_volume(steer, server):
    script = "exec 3>>/data/$ORRERY_NODE; flock 3; echo a >&3; echo up; sleep 1; echo b >&3; sync /data/n*; sleep 9999"
    output = steer("""
time.sleep(3)
equal(run("n1", "cat /data/n?; ! flock -n /data/n2 true; rm /data/n?; mkdir /data/n1"), "a\\nb\\na\\nb")
""", verb="fuzz --runs 4 --verify-every 1 --jobs 1 --seed 1", options={"runs_per_boot": 4},
                   app=sharing(command=["sh", "-ec", script], ready={"log": "up"}), **server)
    assert output.count("snapshot 0 restored") >= 3 and "without a snapshot" not in output, output


@pytest.mark.parametrize("path, test", [
    ("/data/f", 'fault("crash", node="store"); time.sleep(2); fault("crash", node="app"); time.sleep(2)'),
    ("/data/f", 'fault("crash", node="store"); time.sleep(2); run("app", "kill -9 $(cat id); sleep 2")'),
    ("p", 'time.sleep(2); equal(run("app", "kill -9 $(cat id); sleep 1; : | dd of=p oflag=nonblock"), 1)'),
], ids=["nfs-crash", "nfs-kill", "fifo"])
@pytest.mark.slow
def test_the_call_of_a_killed_thread_ends_in_a_branch(steer, path, test):
    script = f"mkfifo p; (sleep 1; read line <{path}) & echo $! >id; echo up; sleep 9999"
    output = steer(test, verb="fuzz --runs 2 --verify-every 1 --jobs 1 --seed 1", options={"runs_per_boot": 2},
                   app=sharing(1, command=["sh", "-c", script], ready={"log": "up"}), store={"exports": ["data"]})
    assert "snapshot 0 restored" in output and "without a snapshot" not in output, output


def test_a_test_reads_files_and_runs_commands(steer):
    steer("""
run("app", "mkdir -p 'a b/c'; printf '\\\\377' >'a b/f'; echo t >/tmp/t; echo l >/var/log/l")
equal(json.loads(call("/commands/n1", {"command": ["sh", "-c", "seq 500; echo e >&2; exit 3"]})),
      {"exit_code": 3, "output": "".join(f"{n + 1}\\n" for n in range(500)) + "e\\n"})
equal(json.loads(call("/commands/n1", {"command": ["absent"]}))["exit_code"], 127)
equal([call("/commands/n1", {"command": "ls"}), call("/commands/n9", {"command": ["ls"]})], [400, 404])
equal([call("/files/n1/tmp/t"), call("/files/n1/orrery/proc/uptime"), call("/files/n1/%zz")], [b"t\\n", 404, 400])
for _ in "up", "down":
    equal([call("/files/app/node/a%20b/f"), call("/files/n1/var/log/l"), call("/files/n1/absent")],
          [b"\\xff", b"l\\n", 404])
    equal(json.loads(call("/files/n1/node/a%20b")), ["c/", "f"])
    call("/faults", {"do": "crash", "node": "n1"})
heal()
""", app={})


@pytest.mark.parametrize("roles, complaint", [
    ({"app": {"volumes": ["/data"]}}, "a volume needs a name and a path"),
    ({"app": {"volumes": ["data:data"]}}, "needs an absolute path"),
    ({"app": sharing(1, disk=["/data/x"])}, "overlaps"),
    ({"app": sharing(1), "store": {"exports": ["date"]}}, "which no role mounts"),
    ({"app": sharing(1), "store": {"exports": ["data"], "count": 2}}, "exactly one server"),
    ({"app": {"network_of": "app"}}, "no role with a network of its own"),
    ({"app": {"read_only": ["/etc/absent"]}}, "not among the role's mounts"),
    ({"app": {"init": True}}, "init needs an image"),
])
def test_mistakes_are_named(steer, roles, complaint):
    assert complaint in steer("", code=65, **roles)
