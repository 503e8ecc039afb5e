"""A TCP relay that counts the round trips between a database and its clients."""

import contextlib
import selectors
import socket
import threading

CHUNK_BYTES = 1 << 16


class CountingRelay:
    """A context manager. A round trip is counted when the server responds after its client has sent something, so
    pipelined statements count once, and notifications do not count."""

    def __init__(self, address: str, port: int) -> None:
        self._server = address, port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address, self.port = self._listener.getsockname()
        self.round_trips = 0
        self._lock = threading.Lock()
        self._acceptor = threading.Thread(target=self._accept)

    def __enter__(self) -> "CountingRelay":
        self._acceptor.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)  # wakes up the acceptor
        self._acceptor.join()
        self._listener.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._forward, args=[self._listener.accept()[0]], daemon=True).start()

    def _forward(self, client: socket.socket) -> None:
        with (contextlib.suppress(ConnectionError), client, socket.create_connection(self._server) as server,
              selectors.PollSelector() as selector):
            for source, target in (client, server), (server, client):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                selector.register(source, selectors.EVENT_READ, (source, target))
            client_waits = False
            while True:
                for key, _ in selector.select():
                    source, target = key.data
                    if not (chunk := source.recv(CHUNK_BYTES)):
                        return
                    if source is server and client_waits:
                        with self._lock:
                            self.round_trips += 1
                    client_waits = source is client
                    target.sendall(chunk)
