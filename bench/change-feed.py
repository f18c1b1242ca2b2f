"""The consumer of bench/change-feed.sh: change-feed.py PORT COUNT_FILE

Streams the slot `bench` until it has as many transactions as COUNT_FILE says, once that exists. Prints for each the
milliseconds since its start, which pgbench stores in pgbench_history.mtime.
"""
import datetime
import os
import re
import socket
import struct
import sys
import time

PATIENCE_SECONDS = 30
TIMESTAMP = re.compile(rb"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)?")


def send(connection: socket.socket, kind: bytes, body: bytes) -> None:
    connection.sendall(kind + struct.pack("!i", len(body) + 4) + body)


def main(port: int, count_file: str) -> None:
    connection = socket.create_connection(("127.0.0.1", port))
    send(connection, b"", struct.pack("!i", 3 << 16) + b"user\0quorate\0replication\0database\0\0")
    send(connection, b"Q", b"START_REPLICATION SLOT bench LOGICAL 0/0 (proto_version '1', publication_names 'bench')\0")
    # The last change of each transaction, with the time of its arrival.
    arrivals: list[tuple[float, bytes]] = []
    data = change = b""
    position = bytes(8)
    confirmed_at = changed_at = time.time()
    while not os.path.exists(count_file) or len(arrivals) != int(open(count_file).read()):
        received = connection.recv(1 << 20)
        now = time.time()
        if not received or now - changed_at > PATIENCE_SECONDS:
            sys.exit(f"the stream ended after {len(arrivals)} transactions")
        data += received
        at = 0
        while at + 5 <= len(data) and (end := at + 1 + int.from_bytes(data[at + 1 : at + 5], "big")) <= len(data):
            if data[at] == ord("E"):
                sys.exit(data[at:end].decode(errors="replace"))
            if data[at] == ord("d") and data[at + 5] == ord("w"):
                if data[at + 30] == ord("C"):
                    arrivals.append((now, change))
                    position, changed_at = data[at + 6 : at + 14], now
                else:
                    change = data[at + 30 : end]
            at = end
        data = data[at:]
        if now - confirmed_at > 1:
            send(connection, b"d", b"r" + position * 3 + bytes(9))
            confirmed_at = now
    # The slot is free once the server has closed the connection.
    send(connection, b"c", b"")
    send(connection, b"X", b"")
    while connection.recv(1 << 20):
        pass
    for arrived, insert in arrivals:
        text = TIMESTAMP.search(insert).group().decode()
        began = datetime.datetime.strptime(text if "." in text else text + ".0", "%Y-%m-%d %H:%M:%S.%f")
        print(1000 * (arrived - began.replace(tzinfo=datetime.timezone.utc).timestamp()))


main(int(sys.argv[1]), sys.argv[2])
