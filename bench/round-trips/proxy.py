"""A TCP proxy on loopback that adds latency and does not limit throughput.

    proxy.py ROUND_TRIP_MS PORT:TARGET...    forwards the ports until it is killed
"""

import signal
import socket
import sys
import time
from contextlib import suppress
from queue import SimpleQueue
from threading import Thread

HOST = "127.0.0.1"

Chunks = SimpleQueue[tuple[float, bytes]]  # each with the time at which it is due; an empty one ends the stream


class DelayingProxy:
    """Forwards ports until the process ends. The delay may change at any time; bytes keep their order."""

    def __init__(self, targets_by_port: dict[int, int]) -> None:
        self.round_trip_seconds = 0.0
        for port, target in targets_by_port.items():
            Thread(target=self._accept, args=(socket.create_server((HOST, port)), target), daemon=True).start()

    def _accept(self, listener: socket.socket, target: int) -> None:
        while True:
            caller, _ = listener.accept()
            try:
                callee = socket.create_connection((HOST, target))
            except ConnectionRefusedError:  # The node is still starting, and its peer tries again.
                caller.close()
                continue
            for source, sink in (caller, callee), (callee, caller):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                chunks: Chunks = SimpleQueue()
                Thread(target=self._receive, args=(source, chunks), daemon=True).start()
                Thread(target=self._send, args=(chunks, sink), daemon=True).start()

    def _receive(self, source: socket.socket, chunks: Chunks) -> None:
        with suppress(ConnectionError):
            while data := source.recv(1 << 16):
                chunks.put((time.monotonic() + self.round_trip_seconds / 2, data))
        chunks.put((0, b""))

    @staticmethod
    def _send(chunks: Chunks, sink: socket.socket) -> None:
        with suppress(OSError):  # The other end has closed, which the opposite direction passes on.
            for due, data in iter(chunks.get, (0, b"")):
                if (early := due - time.monotonic()) > 0:
                    time.sleep(early)
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


if __name__ == "__main__":
    proxy = DelayingProxy({int(port): int(target) for port, target in (pair.split(":") for pair in sys.argv[2:])})
    proxy.round_trip_seconds = int(sys.argv[1]) / 1000
    signal.pause()
