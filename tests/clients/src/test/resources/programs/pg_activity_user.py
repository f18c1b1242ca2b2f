"""Runs pg_activity in a terminal, and finds a blocked statement and its blocker on the three screens."""
import os
import pty
import signal
import subprocess
import sys
import termios

import psycopg

signal.alarm(120)  # Ends a run that hangs.

holder = psycopg.connect()
holder.execute("CREATE TABLE contended (n int)")
holder.commit()
holder.execute("LOCK contended /* holder */")
waiter = psycopg.connect(port=os.environ["OTHER_PORT"])
waiter.pgconn.send_query(b"INSERT INTO contended VALUES (1) /* waiter */")

terminal, device = pty.openpty()
termios.tcsetwinsize(device, (40, 300))
monitor = subprocess.Popen(
    [sys.argv[1], "-h", os.environ["PGHOST"], "-p", os.environ["PGPORT"], "-U", os.environ["PGUSER"],
     "-d", os.environ["PGDATABASE"]],
    stdin=device, stdout=device, env={**os.environ, "TERM": "xterm"})
os.close(device)


def expect(*texts):
    screen = b""
    for text in texts:
        while text not in screen:
            screen += os.read(terminal, 65536)
        screen = screen.split(text, 1)[1]


try:
    expect(b"RUNNING QUERIES", b"/* waiter */")
    os.write(terminal, b"2")
    expect(b"WAITING QUERIES", b"/* waiter */")
    os.write(terminal, b"3")
    expect(b"BLOCKING QUERIES", b"/* holder */")
    os.write(terminal, b"q")
    assert monitor.wait() == 0
finally:
    monitor.kill()
print("passed")
