"""An address that moves between nodes, as with keepalived."""
SERVER = """
import socket, threading
udp = socket.socket(type=socket.SOCK_DGRAM); udp.bind(("", 80))
name = socket.gethostname().encode()
def answer(link):
    while link.recv(9): link.send(name + b" " + link.getsockname()[0].encode())
threading.Thread(target=lambda: [udp.sendto(name, udp.recvfrom(9)[1]) for _ in range(99)]).start()
server = socket.create_server(("", 80))
while True: threading.Thread(target=answer, args=[server.accept()[0]]).start()
"""


def test_traffic_follows_the_address(lab, steer):
    lab.image()
    lab.write("serve.py", SERVER)
    steer("""
def ip(node, verb): return run(node, f"busybox ip address {verb} 10.0.0.100/16 dev eth0")
def ask(link): link.send(b"?"); return link.recv(99).decode()
def connect(): return socket.create_connection(("10.0.0.100", 80), 3)
equal([ip("n1", "add"), ip("n1", "add"), ip("n2", "del")], ["", 2, 2])
assert "10.0.0.100/16" in run("n1", "busybox ip address")
old = connect()
equal([ask(old), old.getpeername()[0]], ["n1 10.0.0.100", "10.0.0.100"])
ip("n1", "del"); ip("n2", "add")
equal(ask(connect()), "n2 10.0.0.100")
try: equal(ask(old), "a reset")
except ConnectionResetError: pass
udp = socket.socket(type=socket.SOCK_DGRAM); udp.sendto(b"?", ("10.0.0.100", 80))
equal(udp.recv(9), b"n2")
fault("partition", group=["n1"]); ip("n1", "add"); time.sleep(5)
equal(ask(connect()), "n2 10.0.0.100")
fault("crash", node="n2")
try: equal(connect(), "a timeout")
except TimeoutError: pass
heal(); time.sleep(3)
equal(ask(connect()), "n1 10.0.0.100")
equal(run("n1", "busybox ip address add 10.0.0.2/16 dev eth0"), 2)
""", web={"count": 2, "user": "root", "command": ["/usr/bin/python3", "-S", "serve.py"], "ready": {"port": 80}})


def test_a_raw_socket_reaches_a_group_and_a_large_datagram_needs_fragments(lab, steer):
    lab.write("beat.py", "import socket, time\nraw = socket.socket(type=socket.SOCK_RAW, proto=112)\n"
                         "while True: raw.sendto(b'beat', ('224.0.0.18', 0)); time.sleep(1)")
    steer("""
packet, (sender, _) = socket.socket(type=socket.SOCK_RAW, proto=112).recvfrom(99)
equal([sender, packet[9], packet[16:]], ["10.0.0.1", 112, socket.inet_aton("224.0.0.18") + b"beat"])
udp = socket.socket(type=socket.SOCK_DGRAM); udp.setsockopt(socket.IPPROTO_IP, 10, 2)
equal([udp.sendto(bytes(1472), ("n1", 9)), udp.sendto(bytes(9000), ("localhost", 9))], [1472, 9000])
try: equal(udp.sendto(bytes(1473), ("n1", 9)), "an error")
except OSError as error: equal(error.strerror, "Message too long")
""", web={"user": "root", "command": ["/usr/bin/python3", "-S", "beat.py"]}, client={"user": "root"})
