extension Terminator {
  /// It knows no HTTP and has no timeout, so bytes, delays, an end of file and a reset pass as they come.
  ///
  /// It may import only what `MockAuthority` copies for images.
  static let source: String = #"""
    import sys
    sys.path = [folder for folder in sys.path if folder]
    import select, socket, ssl, struct, time

    CHUNK = 1 << 16
    certificate, mock_port, public_address, own_address, *origins = sys.argv[1:]

    class End:
        def __init__(self, connection: socket.socket) -> None:
            connection.setblocking(False)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.socket, self.unsent = connection, b""
            self.has_ended = self.is_shut = False

        def events(self, may_read: bool) -> int:
            return (select.POLLIN if may_read and not self.has_ended else 0) | (select.POLLOUT if self.unsent else 0)

        def read(self) -> bytes:
            data = self.socket.recv(CHUNK)
            self.has_ended = not data
            return data

        def flush(self, is_last: bool) -> None:
            try:
                if self.unsent:
                    self.unsent = self.unsent[self.socket.send(self.unsent):]
            except BlockingIOError:
                pass
            if is_last and not self.unsent and not self.is_shut:
                self.socket.shutdown(socket.SHUT_WR)
                self.is_shut = True

    def connect(peer: tuple) -> End:
        '''The source names the client, for faults and stories. The mock may listen on any of the node's addresses.'''
        source = ("127.1." + peer[0].split(".", 2)[2]).encode()
        for address in (b"127.0.0.1", own_address.encode(), b"::1"):
            end = End(socket.socket(socket.AF_INET6 if b":" in address else socket.AF_INET))
            end.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                if b":" not in address:
                    end.socket.bind((source, peer[1]))
            except OSError:
                end.socket.bind((source, 0))
            end.socket.connect_ex((address, int(mock_port)))
            # On loopback a refusal comes at once.
            if not end.socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
                return end
            end.socket.close()
        raise ConnectionRefusedError

    class Relay:
        def __init__(self, connection: socket.socket, peer: tuple, has_tls: bool) -> None:
            self.client, self.mock, self.peer = End(connection), None, peer
            self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            self.tls = context.wrap_bio(self.incoming, self.outgoing, server_side=True) if has_tls else None
            self.is_mock_reset = False

        def wishes(self) -> list:
            '''An end is read only when the other has taken everything, so a slow reader slows the writer.'''
            if not self.mock:
                return [(self.client, self.client.events(True))]
            return [(self.client, self.client.events(not self.mock.unsent and not self.is_mock_reset)),
                    (self.mock, self.mock.events(not self.client.unsent))]

        def decrypt(self, data: bytes) -> bytes:
            self.incoming.write(data)
            plain = b""
            try:
                while part := self.tls.read(CHUNK):
                    plain += part
                self.client.has_ended = True
            except ssl.SSLZeroReturnError:
                self.client.has_ended = True
            except ssl.SSLWantReadError:
                pass
            finally:
                # The handshake, or an alert.
                self.client.unsent += self.outgoing.read()
                self.client.flush(False)
            return plain

        def encrypt(self, data: bytes) -> bytes:
            try:
                self.tls.write(data) if data else self.tls.unwrap()
            except ssl.SSLWantReadError:
                pass
            return self.outgoing.read()

        def advance(self, readable: object) -> bool:
            '''Returns whether the connection goes on.'''
            if readable is self.client:
                data = self.decrypt(self.client.read()) if self.tls else self.client.read()
                if data:
                    self.mock = self.mock or connect(self.peer)
                    self.mock.unsent += data
            elif readable:
                data = self.mock.read()
                if self.is_mock_reset and not data:
                    raise ConnectionResetError
                self.client.unsent += self.encrypt(data) if self.tls else data
            if not self.mock:
                self.client.flush(False)
                return not self.client.has_ended
            self.client.flush(self.mock.has_ended)
            try:
                self.mock.flush(self.client.has_ended)
            except OSError:
                # What the mock has answered before its reset is still to be read.
                self.is_mock_reset, self.mock.unsent, self.mock.has_ended = True, b"", False
            return not (self.client.is_shut and self.mock.is_shut)

        def attend(self, readable: object) -> None:
            ends_with_reset = False
            try:
                if self.advance(readable):
                    return
            except BlockingIOError:
                return
            except OSError:
                ends_with_reset = True
            relays.remove(self)
            for end in filter(None, (self.client, self.mock)):
                if ends_with_reset:
                    end.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                end.socket.close()

    def listen(origin: str) -> tuple:
        scheme, port = origin.split(":")
        listener = socket.socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            listener.bind((public_address.encode(), int(port)))
        except OSError as error:
            sys.exit(f"port {port}: {error.strerror}; the mock must leave that port to Orrery")
        listener.listen(4096)
        listener.setblocking(False)
        return listener, scheme == "https"

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    context.set_alpn_protocols(["http/1.1"])
    context.num_tickets = 0
    listeners, relays = [listen(origin) for origin in origins], []
    print("listening", flush=True)
    while True:
        poll = select.poll()
        for listener, _ in listeners:
            poll.register(listener, select.POLLIN)
        wishes = [(relay, end, events) for relay in relays for end, events in relay.wishes() if events]
        for _, end, events in wishes:
            poll.register(end.socket, events)
        ready = dict(poll.poll())
        for relay, end, events in wishes:
            if happened := ready.get(end.socket.fileno()):
                relay.attend(end if events & select.POLLIN and happened != select.POLLOUT else None)
        for listener, has_tls in listeners:
            try:
                if listener.fileno() in ready:
                    relays.append(Relay(*listener.accept(), has_tls))
            except OSError:
                time.sleep(0.1)
    """#
}
