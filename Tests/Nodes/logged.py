"""Servers and test programs for the tests of the call log: `logged.py MODE ARGUMENTS`."""
import ctypes
import os
import signal
import socket
import sys
import threading
import time

from probing import attempt, call, libc

SET_TID_ADDRESS = 218


def holds():
    time.sleep(0.5)
    server, held = socket.create_server(("", 7000)), []
    while True:
        held.append(server.accept())


def leaks():
    """Logs its real thread ID, at the end of a long line; before that, libc uses the ID in harmless ways."""
    thread = threading.Thread(target=time.sleep, args=(0.01,))
    thread.start()
    time.clock_gettime(time.pthread_getcpuclockid(thread.ident))
    libc.pthread_setname_np(ctypes.c_ulong(thread.ident), b"worker")
    thread.join()
    print("x" * 300 + str(call(SET_TID_ADDRESS, 0)))
    holds()


def shows():
    attempt(open, "missing")
    socket.create_connection(("n1", 7000)).send(b"\x1b[1m\xff\n")
    call(400)
    if os.fork() == 0:
        os.execv("/bin/true", ["true"])
    os.wait()
    time.sleep(1)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.alarm(1)
    signal.pause()


def needs(number):
    assert call(int(number)) != "ENOSYS"


def fails():
    socket.create_connection(("n1", 7000))
    sys.exit(1)


globals()[sys.argv[1]](*sys.argv[2:])
