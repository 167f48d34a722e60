#!/usr/bin/env python3
"""An echo node that calls the function named by its argument before each reply, and sends what that returns.

Some of the functions misbehave. The others use the operating system, and assert what they should see of it.
"""
import json
import os
import select
import signal
import sys
import threading
import time


def silent():
    time.sleep(1e6)


def garbage():
    print("hello \x1b[2J", flush=True)


def stranger():
    print(json.dumps({"src": "n0", "dest": "n99", "body": {}}), flush=True)


def exits():
    os._exit(3)


def aborts():
    os.abort()


def spins():
    while True:
        pass


def spins_with_calls():
    while True:
        sum(range(1000000))
        os.getpid()


def floods():
    while True:
        print("again", file=sys.stderr)


def floods_one_line():
    while True:
        os.write(1, b"x" * 65536)


def grows():
    hoard = []
    while True:
        hoard.append(b"x" * 1000000)


def blocks():
    import fcntl
    files = [open("lock", "w") for _ in range(2)]
    for file in files:
        fcntl.fcntl(file, fcntl.F_OFD_SETLKW, bytes([fcntl.F_WRLCK]) + bytes(31))


def needs_ring():
    import ctypes
    sys.exit(ctypes.CDLL(None).syscall(425, 4, bytes(120)))


def birth(started=time.time_ns()):
    return started


def leaks():
    return int(os.readlink("/proc/self"))


def lingers():
    if os.fork() == 0:
        time.sleep(1e6)
    while True:
        time.sleep(0.001)


def randomness():
    with open("/dev/urandom", "rb") as device:
        vector = bytearray(8)
        os.readv(device.fileno(), [vector])
        return [vector.hex(), os.urandom(8).hex(), device.read(8).hex(), hash("text"), id(object()), os.getpid()]


def clocks():
    before = time.monotonic()
    time.sleep(2)
    assert 2 <= time.monotonic() - before < 2.01
    while time.monotonic() < before + 2.5:
        pass
    while time.monotonic() < before + 3:
        select.select([], [], [], 0)
    return [time.time(), time.process_time()]


def threads():
    order, start = [], threading.Barrier(4)

    def work(number):
        start.wait()
        for _ in range(25):
            order.append(number)
            time.sleep(0)

    workers = [threading.Thread(target=work, args=(number,)) for number in range(4)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert len(order) == 100 and not threading.Event().wait(0.5)
    return order


def children():
    import subprocess
    data = b"0123456789\n" * 30000
    assert subprocess.run("cat | cat; sleep 1 & wait", shell=True, input=data, capture_output=True).stdout == data
    for command, number in ((["sleep", "1000"], signal.SIGKILL), (["yes"], signal.SIGTERM)):
        child = subprocess.Popen(command, stdout=subprocess.PIPE)
        time.sleep(0.1)
        child.send_signal(number)
        assert child.wait() == -number
    return time.monotonic()


def groups():
    import subprocess
    child = subprocess.Popen(["sleep", "1000"], start_new_session=True)
    os.killpg(child.pid, signal.SIGTERM)
    assert child.wait() == -signal.SIGTERM


def cancels():
    import ctypes
    libc, thread = ctypes.CDLL(None), ctypes.c_ulong()
    assert libc.pthread_create(ctypes.byref(thread), None, libc.pause, None) == 0
    time.sleep(0.1)
    assert libc.pthread_cancel(thread) == 0 and libc.pthread_join(thread, None) == 0


def shared_memory():
    import multiprocessing
    with multiprocessing.get_context("fork").Pool(2) as pool:
        assert pool.map(abs, [-1, -2]) == [1, 2]
    return time.monotonic()


def packets():
    import socket
    near, far = socket.socketpair(type=socket.SOCK_SEQPACKET)
    near.send(b"x" * 10000)
    assert len(far.recv(20000)) == 10000


def alarms():
    rings, before = [], time.monotonic()
    for _ in range(3):
        threading.Thread(target=time.sleep, args=(9,)).start()
    signal.signal(signal.SIGALRM, lambda *_: rings.append(time.monotonic() - before))
    signal.setitimer(signal.ITIMER_REAL, 0.25, 0.5)
    time.sleep(1)
    signal.pause()
    signal.alarm(0)
    assert [round(ring, 2) for ring in rings] == [0.25, 0.75, 1.25], rings
    return rings


def event_loop():
    import asyncio

    async def main():
        await asyncio.gather(asyncio.sleep(1), asyncio.to_thread(time.sleep, 1))
        return time.monotonic()

    return asyncio.run(main())


def isolation():
    import socket
    for attempt, refusal in ((socket.socket, PermissionError), (lambda: os.kill(1, 0), ProcessLookupError)):
        try:
            attempt()
        except refusal:
            continue
        raise AssertionError(attempt)


def timestamps():
    stamps = []
    for number in (1, 2):
        print(json.dumps({"src": "n0", "dest": "lin-tso", "body": {"type": "ts", "msg_id": number}}), flush=True)
        stamps.append(json.loads(sys.stdin.readline())["body"]["ts"])
    assert stamps[1] == stamps[0] + 1


def refuses():
    return {"type": "error", "code": int(sys.argv[2])}


def wall_clock():
    print(f"wall {time.time() - time.monotonic():.1f}", file=sys.stderr)


act = globals()[sys.argv[1]] if sys.argv[1] != "malformed" else None
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if act and (body["type"] == "echo" or act is silent):
        print("about to act", file=sys.stderr, flush=True)
        reply.update(echo="wrong" if act is leaks else body.get("echo"), extra=act())
        reply.update(reply["extra"] if act is refuses else {})
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
