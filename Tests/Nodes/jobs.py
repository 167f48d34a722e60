"""A job queue with one worker, and its driver: `jobs.py server FLAW` and `jobs.py driver`."""
import json
import os
import socket
import sys
import threading
import time


def report(line):
    with open(os.environ["ORRERY_JOBS"], "a") as file:
        file.write(line + "\n")


def run(job, flaw):
    report(f"start {job['job']}")
    time.sleep(job["work_ms"] / 1000)
    if flaw != "silent":
        report(f"{'finished' if flaw == 'garbles' and job['job'] == 2 else 'done'} {job['job']}")
    if job["job"] == 2 and flaw in ("twice", "invents"):
        report("done 2" if flaw == "twice" else "done 900")


def work(flaw, has_restarted):
    if flaw == "backs-off" and has_restarted:
        time.sleep(40)
    while not (flaw == "stalls" and has_restarted):
        time.sleep(3 if flaw == "polls" and has_restarted else 0.1)
        for number in sorted(int(name) for name in os.listdir("queue")):
            with open(f"queue/{number}") as file:
                job = json.load(file)
            if job["due"] > time.time():
                continue
            if flaw == "acks-early":
                os.remove(f"queue/{number}")
            run(job, flaw)
            if flaw != "acks-early":
                os.remove(f"queue/{number}")


def serve(flaw):
    has_restarted = os.path.exists("queue")
    os.makedirs("queue", exist_ok=True)
    threading.Thread(target=work, args=(flaw, has_restarted)).start()
    listener = socket.create_server(("", 7000))
    while True:
        with listener.accept()[0] as client:
            job = json.loads(client.makefile().readline())
            with open("new", "w") as file:
                json.dump(job | {"due": time.time() + job["delay_ms"] / 1000}, file)
            os.rename("new", f"queue/{job['job']}")
            client.sendall(b"no\n" if flaw == "refuses" and job["job"] == 2 else b"ok\n")


def submit(request):
    try:
        with socket.create_connection((os.environ["ORRERY_SERVER"], 7000), timeout=1) as server:
            server.sendall(json.dumps(request).encode() + b"\n")
            answer = server.makefile().readline()
    except OSError:
        answer = ""
    return {"type": "submit_ok"} if answer == "ok\n" else {"type": "error", "code": 11 if answer else 13}


if sys.argv[1] == "server":
    serve(sys.argv[2])
for line in sys.stdin:
    request = json.loads(line)["body"]
    reply = {"type": "init_ok"} if request["type"] == "init" else submit(request)
    print(json.dumps({"body": reply | {"in_reply_to": request["msg_id"]}}), flush=True)
