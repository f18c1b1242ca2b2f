"""A TCP proxy on loopback that adds latency and does not limit throughput."""

import socket
import time
from contextlib import suppress
from queue import SimpleQueue
from threading import Thread

from .processes import HOST

Chunks = SimpleQueue[tuple[float, bytes]]  # each with the time at which it is due; an empty one ends the stream


def forward(port: int, target: int, round_trip_seconds: float) -> None:
    """Forwards a port until the process ends."""
    Thread(target=_accept, args=(socket.create_server((HOST, port)), target, round_trip_seconds / 2), daemon=True).start()


def _accept(listener: socket.socket, target: int, delay_seconds: float) -> None:
    while True:
        caller, _ = listener.accept()
        try:
            callee = socket.create_connection((HOST, target))
        except ConnectionRefusedError:  # the node is still starting, and its peer tries again
            caller.close()
            continue
        for source, sink in (caller, callee), (callee, caller):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            chunks: Chunks = SimpleQueue()
            Thread(target=_receive, args=(source, chunks, delay_seconds), daemon=True).start()
            Thread(target=_send, args=(chunks, sink), daemon=True).start()


def _receive(source: socket.socket, chunks: Chunks, delay_seconds: float) -> None:
    with suppress(ConnectionError):
        while data := source.recv(1 << 16):
            chunks.put((time.monotonic() + delay_seconds, data))
    chunks.put((0, b""))


def _send(chunks: Chunks, sink: socket.socket) -> None:
    with suppress(OSError):  # the other end has closed, which the opposite direction passes on
        for due, data in iter(chunks.get, (0, b"")):
            if (early := due - time.monotonic()) > 0:
                time.sleep(early)
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)
